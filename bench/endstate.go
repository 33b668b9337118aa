package bench

import (
	"context"
	"errors"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
)

// rejoining is the phase in which described servers get their time to settle after the faults.
const rejoining Phase = "waiting for the nodes to rejoin and settle"

// watchEnd waits until a system knows in which state the schedule has left its nodes. Election trials have no use for that.
func (r *runner) watchEnd(ctx context.Context, end *ending) error {
	watcher, ok := r.system.(cluster.EndWatcher)
	isWanted := len(r.schedule) > 0 && r.options.Failovers == nil && !end.interrupted
	if r.backend.Has(capability.Drills) { // The user may have caused faults. One address does not show the nodes.
		isWanted = r.cfg.Nodes > 1
	}
	if !ok || !isWanted {
		return nil
	}
	left, done := watcher.WatchEnd()
	for !done {
		_, err := r.await(ctx, rejoining, max(left, step), func() bool {
			left, done = watcher.WatchEnd()
			return done
		})
		if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
			end.interrupted = true
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}
