package servers

import (
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/workload"
)

// staleInterval is the pause between two writes on a kept connection.
const staleInterval = 100 * time.Millisecond

// watchesStaleConnections reports whether the application may keep writing to a demoted server; see [hangLog].
func (c *Running) watchesStaleConnections() bool {
	return len(c.nodes) == 1 && c.options.Sentinels == nil && c.Opts.Clients.Mix.HasWrites()
}

// watchStale writes on a kept connection in the background, until that succeeds or the connection ends. It closes the
// connection at once if another one is being watched.
func (c *Running) watchStale(s *session, kept *described.KeptConnection) {
	if !c.hangs.beginStale(c.Now()) {
		kept.Close()
		return
	}
	s.running.Go(func() {
		defer kept.Close()
		for async.Sleep(s.ctx, staleInterval) {
			if !c.protection.admitWrite() {
				continue
			}
			var deadline time.Time
			if timeout := c.statedTimeout(); timeout > 0 {
				deadline = time.Now().Add(timeout)
			}
			a := kept.Write(s.ctx, deadline)
			c.protection.refundWrite() // It overwrites a key of the trial, and succeeds at most once.
			if s.ctx.Err() == nil && (a.Outcome == described.Done || a.IsSilent()) {
				c.hangs.endStale(c.Now())
				return
			}
		}
	})
}

// reportStaleConnections adds to a result what depends on whether the application's driver reconnects after an error reply.
func (c *Running) reportStaleConnections(o *cluster.Outcome, facts *result.Running) {
	stale := c.hangs.staleSummary(c.Now())
	if stale == nil {
		return
	}
	facts.StaleConnections = stale
	effect := "may never recover"
	if !stale.StillOpen {
		effect = "may fail for up to " + workload.FormatDuration(time.Duration(stale.Excess).Round(100*time.Millisecond)) + " longer"
	}
	o.Warn(result.WarnStaleConnections, "the outage ended only because consbench closed connections that stayed open and "+
		"refused writes, and a driver that keeps them "+effect+"; let the proxy close its sessions to a demoted server, "+
		"or make sure that the driver reconnects on that error")
}
