package dragonboat

import (
	"context"
	"errors"
	"time"

	"github.com/lni/dragonboat/v4"
)

// errNoReadIndex means that the library dropped a read request or gave up on it. A leader drops
// requests until it has committed an entry of its term.
var errNoReadIndex = errors.New("dragonboat: no read index")

// AwaitReadable implements [smr.ReadBarrier] with the library's ReadIndex, which completes when this
// replica has applied the read index.
func (r *replica) AwaitReadable(ctx context.Context) error {
	timeout := patience
	if deadline, ok := ctx.Deadline(); ok {
		timeout = time.Until(deadline)
	}
	var request *dragonboat.RequestState
	err := dragonboat.ErrClosed
	r.mu.Lock()
	changed := r.changed
	if !r.closed {
		request, err = r.host.ReadIndex(r.shard, timeout)
	}
	r.mu.Unlock()
	if err != nil {
		return err
	}
	select {
	case result := <-request.ResultC():
		request.Release()
		if !result.Completed() {
			return errNoReadIndex
		}
		return nil
	case <-changed: // the library does not report a request that a former leader has lost
		return errNoReadIndex
	case <-ctx.Done():
		return ctx.Err()
	}
}
