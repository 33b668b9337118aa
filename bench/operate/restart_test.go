package operate

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// processes is a [fake] whose replicas get signals. Each has applied 10 entries, and none after a restart.
type processes struct {
	*fake
	exitsAfter smr.Time
	exitsAt    smr.Time
	started    []smr.NodeID
}

func (p *processes) Terminate(smr.NodeID)        { p.exitsAt = p.clock.now + p.exitsAfter }
func (p *processes) Terminating(smr.NodeID) bool { return p.clock.now < p.exitsAt }

func newProcesses(t *testing.T, schedule string, exitsAfter smr.Time) *processes {
	faults, err := fault.Parse(schedule)
	if err != nil {
		t.Fatal(err)
	}
	p := &processes{fake: newFake(t, faults...), exitsAfter: exitsAfter}
	for i := range 3 {
		p.replicas[i].View.Applied = 10
	}
	p.targets.System = p
	p.opts.Restarts = RestartOptions{View: cluster.Targets{System: p}, ShutdownLimit: 100 * ms, Cycle: func(id smr.NodeID) error {
		p.started = append(p.started, id)
		p.replicas[id-1].Starting, p.replicas[id-1].View.Applied = true, 0
		return nil
	}}
	return p
}

func (p *processes) wantStarted(t *testing.T, want ...smr.NodeID) {
	t.Helper()
	if !slices.Equal(p.started, want) {
		t.Fatalf("by %v, the replicas %v were restarted, want %v", p.clock.now, p.started, want)
	}
}

func TestRestartInTurnFollowsTheCluster(t *testing.T) {
	p := newProcesses(t, "restart all in turn at 0s", 20*ms)
	p.pass(500 * ms)
	p.replicas[1].Starting = false
	p.pass(500 * ms)
	p.wantStarted(t, 2) // It answers, but is behind.
	p.replicas[1].View.Applied = 10
	p.pass(50 * ms)
	p.wantStarted(t, 2, 3)
	first := p.expect(t, "done", "unfinished: n3 did not answer", "not started")[0]
	if first.Restart.Shutdown != int64(20*ms) || first.Restart.Killed || first.CatchUp.Time != int64(981*ms) {
		t.Errorf("got the restart %+v and the catch-up %+v", first.Restart, first.CatchUp)
	}
}

func TestRestartWithUnknownLagWaitsForAnAnswer(t *testing.T) {
	p := newProcesses(t, "restart node 2 at 0s", ms)
	p.replicas[2].View.Applied = 0
	p.pass(500 * ms)
	p.replicas[1].Starting = false
	p.pass(ms)
	if op := p.expect(t, "done")[0]; !op.LagUnknown || op.CatchUp != nil || *op.Until < int64(500*ms) {
		t.Errorf("got %+v", op)
	}
}

func TestReplicaThatDoesNotExitIsKilled(t *testing.T) {
	p := newProcesses(t, "restart node 2 at 0s", smr.Never/2)
	p.pass(50 * ms)
	op := p.expect(t, "unfinished: still shutting down")[0]
	for !p.FinishShutdown() { // The end of the measured period does not shorten its time.
		p.clock.now += ms
	}
	p.wantStarted(t, 2)
	if !op.Restart.Killed || op.Restart.Shutdown != int64(100*ms) {
		t.Errorf("got %+v", op.Restart)
	}
}

func TestRestartKeepsAQuorumUnlessForced(t *testing.T) {
	p := newProcesses(t, "restart {1,2} in turn at 0s; restart node 2 at 1s force", ms)
	p.replicas[2].Live = false
	p.pass(900 * ms)
	p.wantStarted(t)
	p.pass(200 * ms)
	p.wantStarted(t, 2)
	p.expect(t, "refused: too few other voters", "not started: the restart of n2 did not complete", "unfinished")
}
