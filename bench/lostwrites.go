package bench

import (
	"context"
	"errors"

	"github.com/consbench/consbench/bench/cluster"
)

// countLostWrites reads the acknowledged keys back for as long as that makes progress. It follows the wait for the end
// state, so that a former leader has had its time to step down.
func (r *runner) countLostWrites(ctx context.Context, end *ending) error {
	counter, ok := r.system.(cluster.LossCounter)
	if !ok || !r.cfg.AllowLostWrites {
		return nil
	}
	done, err := r.awaitProgress(ctx, counter.CountLostWrites)
	if !done && ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		end.interrupted = true
		return nil
	}
	return err
}
