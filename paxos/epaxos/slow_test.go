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

func TestOneOutageIsNoRelapse(t *testing.T) {
	l := newLab(t, 3)
	l.nodes[3].down = true
	for range 2 * maxRelapses { // Each time n2 fails too, n1 needs n3 and stops finding it slow.
		l.run(4 * l.cfg.ElectionMin)
		l.nodes[2].down = !l.nodes[2].down
	}
	if got := l.nodes[1].peers[2].relapses; got != 0 {
		t.Fatalf("n1 counts %d relapses of n3, which has never caught up", got)
	}
}

func TestAHighLimitKeepsAReplicaOutForABoundedTime(t *testing.T) {
	l := newLab(t, 3)
	l.nodes[3].down = true
	l.run(20 * l.cfg.ElectionMax)
	for _, n := range l.nodes[1:3] { // The majority lags too, just before n3 returns.
		n.peers[2].relapses = maxRelapses
		n.judge(&n.peers[2], 10*l.cfg.ElectionMax)
		n.forgive()
	}
	l.nodes[3].down = false
	l.runUntil(true)
	l.run(maxProbation*l.cfg.ElectionMax + l.cfg.ElectionMin)
	if l.nodes[3].refuses() {
		t.Fatal("n3 still refuses proposals")
	}
}
