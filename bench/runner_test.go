package bench

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/smr"
)

// fullDisk is a system in which replica 2 has stopped, for its device is full.
type fullDisk struct{ cluster.System }

var errNoSpace = errors.New("no space left on device")

func (fullDisk) Replicas() []cluster.ReplicaStatus {
	return []cluster.ReplicaStatus{{ID: 1, Up: true}, {ID: 2, Failed: errNoSpace}}
}

// TestStoppedReplicaEndsTheWait: before the measured period no fault is in force, so a log
// that fails ends the run at once, with the reason.
func TestStoppedReplicaEndsTheWait(t *testing.T) {
	for _, phase := range []Phase{Electing, WarmingUp, Draining} {
		r := &runner{system: fullDisk{}, clients: cluster.Idle(), report: reporter{progress: func(Update) {}}}
		_, err := r.await(context.Background(), phase, 100*step, func() bool { return false })
		early := phase != Draining
		if errors.Is(err, errNoSpace) != early || early && !strings.Contains(err.Error(), "n2") {
			t.Errorf("%s: %v", phase, err)
		}
		if waited := r.clients.Now(); early != (waited < 100*step) {
			t.Errorf("%s: waited for %v", phase, waited)
		}
	}
}

// brieflyReady is a system that is ready only when it is first asked.
type brieflyReady struct {
	cluster.System
	calls int
}

func (*brieflyReady) Replicas() []cluster.ReplicaStatus { return nil }

func (s *brieflyReady) Ready() bool {
	s.calls++
	return s.calls == 1
}

func TestBriefReadinessIsNotAStall(t *testing.T) {
	r := &runner{cfg: plan.Of(new(Config)), system: new(brieflyReady), clients: cluster.Idle(), report: reporter{progress: func(Update) {}}}
	if err := r.elect(t.Context()); err != nil {
		t.Error(err)
	}
}

// TestStuck: nobody waits for a cluster that cannot come to rest, unless a fault that is over
// is to be followed by a restart.
func TestStuck(t *testing.T) {
	for _, due := range []bool{false, true} {
		if got := stuck(fullDisk{}.Replicas(), func(smr.NodeID) bool { return due }); got == due {
			t.Errorf("a restart is due: %v; stuck: %v", due, got)
		}
	}
}

// TestStopwatch: a program that is stopped, or whose clock steps, loses no patience.
func TestStopwatch(t *testing.T) {
	w := stopwatch{last: 7 * step}
	for _, look := range []struct{ now, want smr.Time }{
		{8 * step, step},
		{9 * step, 2 * step},
		{900 * step, 4 * step}, // stopped, or the clock was set forward
		{901 * step, 5 * step},
		{1 * step, 5 * step}, // set back
		{2 * step, 6 * step},
	} {
		if got := w.at(look.now); got != look.want {
			t.Errorf("at %v: %v, want %v", look.now, got, look.want)
		}
	}
}
