package multi

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// A promise omits a slot only if the candidate holds it under an equal or higher ballot. Under a
// lower ballot, the candidate's value may differ from the chosen one (rule P2c).
func TestPromiseReportsWhatIsNumberedHigher(t *testing.T) {
	m := newReplica(t, 2)
	held := roles.NewBallot(5, 1)
	if m.put(0, &window.Encoded{Ballot: uint64(held), Index: 1, Sum: sum("x"), Data: []byte("x")}) == nil {
		t.Fatal("no room")
	}
	for _, c := range []struct {
		theirs roles.Ballot
		want   bool
	}{{roles.NewBallot(4, 3), true}, {held, false}, {roles.NewBallot(5, 3), false}} {
		pl := promiseReply{n: 1}
		pl.have[0] = span{1, 1, c.theirs}
		if got := m.mustReport(&pl, 1); got != c.want {
			t.Errorf("accepted in %v, the candidate's is of %v: reported %v", held, c.theirs, got)
		}
	}
}

// A replica that has lost its WAL does not know what it accepted, so it neither promises nor
// rejects.
func TestNonVoterPromisesNothing(t *testing.T) {
	for _, lost := range []bool{false, true} {
		m := newReplica(t, 2)
		m.cfg.NonVoter = lost
		b := roles.NewBallot(5, 1)
		m.stepPrepare(0, 0, &message{typ: msgPrepare, ballot: b, slot: 1})
		var rd smr.Ready
		m.Ready(0, &rd)
		if lost && (m.promised == b || m.promiseReply.due || m.peers[0].rejected != 0) || !lost && m.promised != b {
			t.Errorf("non-voter %v: promised %v", lost, m.promised)
		}
	}
}

// The next ballot is above the one named in a rejection, even if the rejected ballot is not the
// current one.
func TestRejectionRaisesTheNextBallot(t *testing.T) {
	m := newReplica(t, 2)
	m.stepReject(0, 0, &message{typ: msgReject, ballot: roles.NewBallot(1, 2), other: uint64(roles.NewBallot(9, 3))})
	if b := m.nextBallot(); b <= roles.NewBallot(9, 3) {
		t.Errorf("after a rejection that names 9.n3 the next ballot is %v", b)
	}
}

// The pages of a promise may be too slow for the candidate's timeout. If each of its ballots got as many, it would
// never receive those of its current one.
func TestPromiseShrinksAfterFailedCampaigns(t *testing.T) {
	w := newGroup(t, smallConfig(3))
	w.before = func(from int, f *smr.Frame) bool { return f.To != 3 && from != 2 }
	w.lead(t, 60, 500) // n3 (core 2) receives nothing
	n2, n3 := w.cores[1], w.cores[2]
	sent, arrives := 0, false
	w.before = func(from int, f *smr.Frame) bool {
		isPromise := from == 1 && f.To == 3
		if isPromise {
			sent += len(f.Body)
		}
		return from != 0 && f.To != 1 && (arrives || !isPromise)
	}
	var bursts []int
	for range 3 {
		sent = 0
		n3.campaign(w.now)
		w.settle()
		bursts = append(bursts, sent)
	}
	if bursts[1] > bursts[0]/2 || bursts[2] > 2*leastBurst || bursts[2] == 0 {
		t.Errorf("the promises to three ballots began with %v bytes", bursts)
	}
	arrives = true
	n3.campaign(w.now)
	w.settle()
	if n3.role != smr.Leader || n2.peers[2].retryBurst != 0 {
		t.Errorf("n3 is a %v, and the limit of its next promise is %d", n3.role, n2.peers[2].retryBurst)
	}
}
