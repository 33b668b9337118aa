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
	p.opts.Restarts = RestartOptions{View: cluster.Targets{System: p}, ShutdownLimit: 100 * ms, Allowance: 60 * ms}
	p.opts.Restarts.Stop = func(id smr.NodeID) error {
		p.replicas[id-1].Live, p.replicas[id-1].View.Applied = false, 0
		return nil
	}
	p.opts.Restarts.Start = func(id smr.NodeID) {
		p.started = append(p.started, id)
		p.replicas[id-1].Live, p.replicas[id-1].Starting = true, true
	}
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

func TestTimeDownBeginsAfterTheShutdown(t *testing.T) {
	p := newProcesses(t, "restart {2,3} in turn at 0s for 1s", 20*ms)
	p.pass(1020 * ms)
	p.wantStarted(t)
	p.pass(ms)
	p.wantStarted(t, 2)
	p.replicas[1].Starting, p.replicas[1].View.Applied = false, 10
	p.pass(500 * ms)
	ops := p.expect(t, "done", "unfinished: n3 was still down")
	if !p.FinishShutdown() {
		t.Error("n3 stays down after the measured period")
	}
	p.wantStarted(t, 2, 3)
	if first, second := ops[0].Restart, ops[1].Restart; first.Down != int64(1000*ms) || second.Down != int64(480*ms) {
		t.Errorf("got %+v and %+v", first, second)
	}
}

// In each case, n1 and n2 apply ten entries per millisecond, and n3 begins 10,000 entries behind them.
func TestRestartNeedsCurrentVoters(t *testing.T) {
	steady := func(entries uint64) func(smr.Time) uint64 { return func(smr.Time) uint64 { return entries } }
	snapshot := func(now smr.Time) uint64 { // It is still further behind afterwards than it was before.
		if now < 5000*ms {
			return 0
		}
		return 20
	}
	for name, c := range map[string]struct {
		clause  string
		applies func(now smr.Time) uint64 // what n3 applies in a millisecond
		after   smr.Time                  // when the restart begins or is refused, to within 100 ms
		want    string
	}{
		"catches up":    {"", steady(11), 9400 * ms, "unfinished: n2 was starting"},
		"snapshot":      {"", snapshot, 10940 * ms, "unfinished: n2 was starting"},
		"stays behind":  {"", steady(10), 3000 * ms, "refused: n3 stayed behind for over 3s"},
		"falls behind":  {"", steady(6), 3000 * ms, "refused: no quorum of current voters would remain without n2"},
		"does not move": {"", steady(0), 8150 * ms, "refused: n3 stayed behind"},
		"forced":        {" force", steady(6), 0, "unfinished: n2 was starting"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProcesses(t, "restart node 2 at 0s"+c.clause, 0)
			p.opts.Grace = 4000 * ms // as for servers, whose timeouts are unknown
			p.replicas[0].View.Applied, p.replicas[1].View.Applied = 10_010, 10_010
			for len(p.started)+len(p.Records()) == 0 && p.clock.now < 20_000*ms {
				p.replicas[0].View.Applied += 10
				p.replicas[1].View.Applied += 10
				p.replicas[2].View.Applied += c.applies(p.clock.now)
				p.pass(ms)
			}
			if now := p.clock.now; now < c.after-100*ms || now > c.after+100*ms {
				t.Errorf("the wait ended at %v, want %v", now, c.after)
			}
			p.expect(t, c.want)
		})
	}
}
