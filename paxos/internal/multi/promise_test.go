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
