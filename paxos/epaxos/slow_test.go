package epaxos

import (
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// delayThird delays the messages from and to replica 3.
func (l *lab) delayThird(d smr.Time) {
	l.delay = func(from, to int) smr.Time {
		if from == 3 || to == 3 {
			return d
		}
		return 0
	}
}

// runUntil runs until replica 3 refuses proposals or accepts them, and returns how long that took.
func (l *lab) runUntil(refuses bool) smr.Time {
	l.t.Helper()
	start := l.now
	for l.nodes[3].refuses() != refuses {
		if l.run(l.cfg.Heartbeat); l.now-start > 100*l.cfg.ElectionMax {
			l.t.Fatalf("refuses() of n3 is still %t", !refuses)
		}
	}
	return l.now - start
}

func TestSlowReplicaRefusesUntilItIsNeeded(t *testing.T) {
	l := newLab(t, 3)
	l.delayThird(2 * l.cfg.ElectionMin)
	l.runUntil(true)
	for range 100 {
		l.run(l.cfg.Heartbeat)
		if err := l.nodes[3].Propose(l.now, 1, []byte("wkx")); !errors.Is(err, smr.ErrNotLeader) {
			t.Fatalf("the slow replica returned %v for a proposal", err)
		}
	}
	l.nodes[2].down = true
	l.runUntil(false)
	l.propose(3, "wkx")
	l.run(10 * l.cfg.ElectionMin)
	l.wantState(1, "wkx")
}

func TestUniformDelayMakesNoReplicaSlow(t *testing.T) {
	l := newLab(t, 5)
	l.delay = func(int, int) smr.Time { return 2 * l.cfg.ElectionMin }
	for range 100 {
		l.run(l.cfg.Heartbeat)
		for i, n := range l.nodes[1:] {
			if n.refuses() {
				t.Fatalf("n%d refuses proposals at %v", i+1, l.now)
			}
		}
	}
}

func TestRelapsesKeepAReplicaOutForLonger(t *testing.T) {
	l := newLab(t, 3)
	var previous smr.Time
	for range 4 {
		l.delayThird(2 * l.cfg.ElectionMin)
		l.runUntil(true)
		l.delayThird(0)
		took := l.runUntil(false)
		if took < previous+l.cfg.ElectionMin {
			t.Fatalf("n3 returned after %v, and the time before after %v", took, previous)
		}
		previous = took
	}
}

func TestNoEntryWaitsForANewEntryOfASlowOwner(t *testing.T) {
	l := newLab(t, 3)
	delay := 4 * l.cfg.ElectionMin
	l.delayThird(delay)
	l.run(l.cfg.Heartbeat)
	l.propose(3, "wkx")
	l.run(delay)
	l.propose(1, "wky")
	l.run(0)
	l.wantState(1, "wky")
}
