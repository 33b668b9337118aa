//go:build long

package remote_test

import (
	"context"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/epaxos"
)

// TestIntegrationDecisionsOutliveTheirProcesses checks that what replicas have reported is kept after a crash.
func TestIntegrationDecisionsOutliveTheirProcesses(t *testing.T) {
	o := options(epaxos.Protocol)
	o.Clients.Routing = smr.ToNearest
	r := start(t, o)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	r.Load(r.Now(), smr.Never)
	for _, done := range []func() bool{
		func() bool { return r.Acknowledged() > 200 },
		func() bool { r.Unload(); return r.Open() == 0 && r.Settled() },
	} {
		if _, err := r.Await(ctx, smr.Never, done); err != nil {
			t.Fatalf("%v: %s", err, cluster.Describe(r.Replicas()))
		}
	}
	acknowledged := r.Acknowledged()
	r.Totals() // Every replica sends a full report.
	r.Crash(3)
	out := r.Stop()
	c, h := out.Recorded.Counters, out.Recorded.Histograms
	decided, committed, executed := c[measure.DecidedCommands], h[measure.CommitLatency].Count(), h[measure.ExecutionLatency].Count()
	if decided != committed || c[measure.FastCommands]+c[measure.SlowCommands] != decided || executed < acknowledged || executed > decided {
		t.Errorf("%d commands were acknowledged, %d committed and %d executed, and the counters are %v", acknowledged, committed, executed, c)
	}
}
