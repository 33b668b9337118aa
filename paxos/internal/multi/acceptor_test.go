package multi

import (
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Each test in this file fails if one rule of the acceptor or the learner is removed. PMS stands
// for Paxos Made Simple.

// Promises, rejections and pre-vote replies all reveal the current promise, so they must wait until
// it is durable (PMS 2.5).
func TestAnswersWaitForThePromise(t *testing.T) {
	s := newSingle(t, nil)
	s.step(2, message{typ: msgPrepare, ballot: roles.NewBallot(5, 2), slot: 1})
	s.step(3, message{typ: msgPrepare, ballot: roles.NewBallot(4, 3), slot: 1})
	s.step(3, message{typ: msgPreVote, ballot: roles.NewBallot(6, 3)})
	if frames := s.ready(); len(frames) != 0 {
		t.Fatalf("before the promise is durable: %q", frames)
	}
	s.syncDisk()
	frames := s.ready()
	for _, text := range []string{"n2 promise 5.n2", "n3 reject 4.n3: promised 5.n2", "n3 pre-vote-reply 6.n3"} {
		s.wantMessage("when it is", frames, text, true)
	}
}

// If an acceptor accepts a higher ballot before it has replied to a prepare, it must not send the
// promise for the lower ballot (PMS, P1a).
func TestPromiseIsOfTheHighestBallot(t *testing.T) {
	s := newSingle(t, nil)
	s.step(2, message{typ: msgPrepare, ballot: roles.NewBallot(5, 2), slot: 1})
	s.accept(roles.NewBallot(6, 3), 0, 0, 1, "x")
	s.wantMessage("after an accept of 6.n3", s.drain(), "promise", false)
}

// A repeated prepare restarts the acceptor's election timer only if it starts at a later slot,
// which shows that the candidate is making progress.
func TestSamePrepareIsNoProgress(t *testing.T) {
	s := newSingle(t, nil)
	p := message{typ: msgPrepare, ballot: roles.NewBallot(5, 2), slot: 1}
	s.step(2, p)
	s.drain()
	before := s.timer.Deadline()
	s.now += s.cfg.ElectionMin / 2
	if s.step(2, p); s.timer.Deadline() != before {
		t.Error("the same prepare again has restarted the timer")
	}
	p.slot = 9
	if s.step(2, p); s.timer.Deadline() == before {
		t.Error("a prepare from a later slot on has not restarted it")
	}
}

// A ballot proposes one value per slot (PMS 2.2), and all ballots above a chosen proposal have its
// value (P2b). Messages that contradict this are rejected as malformed.
func TestOneValuePerBallot(t *testing.T) {
	b := roles.NewBallot(5, 2)
	s := newSingle(t, nil)
	s.accept(b, 0, 0, 2, "x")
	s.drain()
	s.wantRejected("an accept with another value", 2, message{typ: msgAccept, ballot: b, last: 2, other: 9}, encoded(2, b, "y"))
	s.wantRejected("a learn with another value", 2, message{typ: msgLearn, ballot: b, slot: 2, last: 2}, encoded(2, b, "y"))
	s.wantRejected("an older chosen one with another value", 2, message{typ: msgLearn, ballot: b, slot: 2, last: 2}, encoded(2, roles.NewBallot(4, 3), "y"))
	s.expireTimer()
	s.drain()
	s.wantRejected("a promise with another value", 2, message{typ: msgPromise, ballot: s.proposer.Ballot, slot: 1, last: 2}, encoded(2, b, "y"))
	for _, typ := range []messageType{msgPreVote, msgPrepare, msgAccept} { // PMS 2.5: each proposer has its own ballots
		s.wantRejected("a ballot of another", 3, message{typ: typ, ballot: roles.NewBallot(99, 2), slot: 1, last: 1})
	}
}

// A slot that is known to be chosen is acknowledged under a new ballot without being written again.
func TestChosenIsNotAcceptedAgain(t *testing.T) {
	s := newSingle(t, nil)
	b, c := roles.NewBallot(5, 2), roles.NewBallot(6, 3)
	s.accept(b, 0, 1, 1, "x")
	s.drain()
	s.accept(c, 0, 0, 1, "x")
	s.wantMessage("the acknowledgement", s.drain(), "n3 accepted 6.n3 up to 1", true)
	if a := s.at(1); s.commit != 1 || a.Accepted != b {
		t.Errorf("commit %d, accepted %v", s.commit, a.Accepted)
	}
}

// A repeated accept gets another reply, because the first may have been lost.
func TestRepeatedAcceptIsAnswered(t *testing.T) {
	s := newSingle(t, nil)
	b := roles.NewBallot(5, 2)
	for _, kind := range []smr.Kind{smr.Replication, smr.CatchUp, smr.CatchUp} {
		s.accept(b, 0, 0, 1, "x")
		s.wantMessage("the answer", s.drain(), "n2 accepted 5.n2 up to 1", true)
		if s.kind != kind {
			t.Errorf("an answer of kind %v, want %v", s.kind, kind)
		}
	}
}

// Above a gap, an acceptor acknowledges only durable slots that it accepted in the leader's ballot.
// Acceptances of other ballots do not count for the leader's proposals (PMS 2.3).
func TestSpansAreOfTheLeadersBallot(t *testing.T) {
	s := newSingle(t, nil)
	s.accept(roles.NewBallot(4, 3), 0, 0, 3, "old")
	s.drain()
	b := roles.NewBallot(5, 2)
	s.accept(b, 0, 0, 2, "x")
	s.wantMessage("with slot 2 of 5.n2 and slot 3 of 4.n3", s.drain(), "n2 accepted 5.n2 up to 0, missing 1, 2..2 of 5.n2", true)
	s.accept(b, 0, 0, 4, "y")
	s.ready()
	s.accept(b, 0, 0, 5, "z") // slot 4 becomes durable before this one
	number := s.number
	s.ready()
	s.Persisted(s.now, number)
	frames := s.ready()
	s.wantMessage("slot 4 is durable", frames, "4..4 of 5.n2", true)
	s.wantMessage("slot 5 is not", frames, "..5 of", false)
}

// A pre-vote is refused by a non-voter, and by a replica that has promised that ballot or a higher
// one.
func TestPreVoteIsRefused(t *testing.T) {
	for _, c := range []struct {
		lost    bool
		ballot  roles.Ballot
		granted bool
	}{{false, roles.NewBallot(6, 3), true}, {false, roles.NewBallot(5, 2), false}, {false, roles.NewBallot(4, 3), false}, {true, roles.NewBallot(6, 3), false}} {
		s := newSingle(t, func(cfg *smr.Config) { cfg.NonVoter = c.lost })
		s.accept(roles.NewBallot(5, 2), 0, 0, 0, "")
		s.drain()
		s.now = s.cfg.ElectionMin
		s.step(c.ballot.Node(), message{typ: msgPreVote, ballot: c.ballot})
		s.wantMessage(c.ballot.String(), s.drain(), "granted", c.granted)
	}
}

// A candidate that needed a snapshot is no longer sent one after it has become leader.
func TestNewLeaderNeedsNoSnapshot(t *testing.T) {
	s := newSingle(t, nil)
	s.Installed(0, 10, s.Meta(10, nil))
	s.drain()
	b := roles.NewBallot(5, 2)
	s.step(2, message{typ: msgPrepare, ballot: b, slot: 3})
	s.wantMessage("asked from slot 3 on", s.drain(), "promise 5.n2: slot 3 is below 11", true)
	if len(s.rd.SnapshotTo) != 1 || s.rd.SnapshotTo[0] != 2 {
		t.Errorf("snapshots to %v", s.rd.SnapshotTo)
	}
	s.accept(b, 10, 10, 0, "")
	if s.drain(); len(s.rd.SnapshotTo) != 0 {
		t.Errorf("a snapshot is still requested for the new leader: %v", s.rd.SnapshotTo)
	}
}

// A span in a learn message confirms only entries held under exactly its ballot (PMS 2.3; see
// roles.Confirms).
func TestLearnConfirmsByBallot(t *testing.T) {
	s := newSingle(t, nil)
	held := roles.NewBallot(4, 3)
	s.accept(held, 0, 0, 1, "mine")
	s.accept(held, 0, 0, 2, "mine too")
	s.drain()
	b := roles.NewBallot(5, 2)
	s.accept(b, 2, 2, 0, "")
	s.drain()
	learn := message{typ: msgLearn, ballot: b, slot: 1, last: 2}
	if err := s.Step(s.now, 2, frame(learn, []span{{1, 1, held}, {2, 2, roles.NewBallot(3, 2)}})); err != nil {
		t.Fatal(err)
	}
	if s.commit != 1 {
		t.Errorf("commit %d: slot 1 is confirmed, slot 2 is another proposal", s.commit)
	}
	s.step(2, learn, encoded(1, held, "mine"), encoded(2, roles.NewBallot(3, 2), "mine too"))
	if s.commit != 2 { // a slot that is already chosen does not stop the rest from being learned
		t.Errorf("commit %d", s.commit)
	}
}

// Learned entries for slots that were already released are skipped.
func TestLearnedBelowTheWindow(t *testing.T) {
	s := newSingle(t, nil)
	s.Installed(0, 10, s.Meta(10, nil))
	b := roles.NewBallot(5, 2)
	s.accept(b, 12, 12, 0, "")
	s.drain()
	s.step(2, message{typ: msgLearn, ballot: b, slot: 10, last: 12}, encoded(10, 3<<16|3, "x"), encoded(11, 3<<16|3, "y"), encoded(12, 3<<16|3, "z"))
	if s.commit != 12 {
		t.Errorf("commit %d", s.commit)
	}
}

// A slot that was learned from the previous leader, under another ballot, does not block a notice
// for later slots.
func TestNoticePassesWhatIsLearned(t *testing.T) {
	s := newSingle(t, nil)
	b := roles.NewBallot(5, 2)
	s.accept(b, 0, 0, 1, "one")
	s.step(3, message{typ: msgLearn, ballot: roles.NewBallot(4, 3), slot: 2, last: 2}, encoded(2, roles.NewBallot(4, 3), "two"))
	s.accept(b, 0, 0, 3, "three")
	if s.accept(b, 0, 3, 0, ""); s.commit != 3 {
		t.Errorf("commit %d", s.commit)
	}
}

// Status.Durable decreases when a durable slot is overwritten.
func TestDurableFallsWhenOverwritten(t *testing.T) {
	s := newSingle(t, nil)
	durable := func() uint64 { var st smr.Status; s.Status(&st); return st.Durable }
	s.accept(roles.NewBallot(4, 3), 0, 0, 1, "old")
	if s.drain(); durable() != 1 {
		t.Fatalf("durable %d", durable())
	}
	s.accept(roles.NewBallot(5, 2), 0, 0, 1, "new")
	if s.ready(); durable() != 0 {
		t.Errorf("durable %d, and the new value is not", durable())
	}
	if s.syncDisk(); durable() != 1 {
		t.Errorf("durable %d", durable())
	}
}

// Replay rejects records that this core cannot have written.
func TestReplayRefuses(t *testing.T) {
	b := roles.NewBallot(5, 2)
	write := func(typ byte, promised roles.Ballot, commit uint64, run []byte) []byte {
		m := newReplica(t, 1)
		m.promised = promised
		var rd smr.Ready
		m.record(&rd, typ, commit, run)
		return append(rd.Records[0].Head, run...)
	}
	for what, record := range map[string][]byte{
		"an entry above the promise":   write(recordEntries, b, 0, encoded(1, roles.NewBallot(6, 2), "x")),
		"a mark beyond the entries":    write(recordEntries, b, 2, encoded(1, b, "x")),
		"a baseline without snapshot":  write(recordBaseline, b, 3, nil),
		"a baseline with entries":      write(recordBaseline, b, 0, encoded(1, b, "x")),
		"a promise that is no ballot":  write(recordEntries, 7, 0, nil),
		"a slot that is out of bounds": write(recordEntries, b, 0, encoded(codec.MaxSlot+1, b, "x")),
	} {
		if err := newReplica(t, 1).Replay(record); !errors.Is(err, smr.ErrMalformed) {
			t.Errorf("%s: %v", what, err)
		}
	}
	m := newReplica(t, 1)
	if err := m.Replay(write(recordEntries, b, 1, encoded(1, b, "x"))); err != nil || m.commit != 1 || m.nextBallot() <= b {
		t.Errorf("commit %d, next ballot %v: %v", m.commit, m.nextBallot(), err)
	}
}
