package raft

import (
	"errors"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// These tests cover rules whose absence a short run of a whole cluster would not reveal.
// Each test fails without its rule. Section numbers refer to the paper unless stated
// otherwise.

// refuses delivers a message that no correct server sends, and checks that no state
// changes.
func (l *lone) refuses(why string, from smr.NodeID, frame []byte) {
	l.t.Helper()
	before, terms := l.status(), l.terms()
	if err := l.core.Step(l.now, from, frame); !errors.Is(err, smr.ErrMalformed) {
		l.t.Errorf("%s: %v", why, err)
	}
	if after := l.status(); after != before || !slices.Equal(l.terms(), terms) {
		l.t.Errorf("%s: %+v %v, before %+v %v", why, after, l.terms(), before, terms)
	}
}

// Election Safety and Leader Append-Only (Figure 3): a term has one leader, which
// contradicts neither its own earlier appends nor committed entries.
func TestLiesAreRefused_Figure3(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 1, 4, 5, 5)
	appendOf := func(term, prev, prevTerm uint64, terms ...uint64) []byte {
		m := appendEntries{term: term, seq: 2, prevIndex: prev, prevTerm: prevTerm}
		return append(m.encode(nil), encodeEntries(prev, terms...)...)
	}
	l.refuses("a second leader of the term", 3, appendOf(5, 0, 0))
	l.refuses("another entry where it sent one", 2, appendOf(5, 1, 4, 4))
	l.refuses("another entry before those", 2, appendOf(5, 2, 4))
	l.refuses("another entry where one is committed", 3, appendOf(6, 0, 0, 3))
	l.refuses("another term of a committed entry", 3, appendOf(6, 1, 3))
	l = newLone(t, plain(3))
	l.campaign()
	l.win()
	l.refuses("a second leader of the own term", 2, appendOf(l.core.term, 0, 0))
	for why, m := range map[string]appendReply{
		"a match beyond the log":           {match: 2},
		"a log that is longer":             {last: 2},
		"an answer to what was never sent": {seq: 99},
	} {
		m.term = l.core.term
		l.refuses(why, 2, m.encode(nil))
	}
}

// 5.3: appends may be reordered. The matched index never decreases, and a reply contains
// the highest sequence number.
func TestOvertakenAppend_5_3(t *testing.T) {
	l := newLone(t, plain(3))
	send := func(seq, prev, prevTerm uint64, terms ...uint64) {
		m := appendEntries{term: 5, seq: seq, prevIndex: prev, prevTerm: prevTerm}
		l.step(2, append(m.encode(nil), encodeEntries(prev, terms...)...))
		l.drain()
	}
	send(7, 0, 0, 5, 5, 5)
	l.sent()
	send(6, 0, 0, 5)
	var m appendReply
	l.drain()
	if len(l.frames) != 1 || m.decode(0, l.frames[0].Head) != nil || m.seq != 7 || m.match != 3 || m.last != 3 {
		t.Errorf("%q, seq %d", l.out, m.seq)
	}
}

// 5.1: the reply to a stale append contains only the term. Its sequence number is 0,
// because the receiver may be the leader of that term by the time it arrives.
func TestStaleAppendIsAnsweredWithoutNumber_5_1(t *testing.T) {
	l := newLone(t, plain(3))
	m := appendEntries{term: 5, seq: 7}
	l.step(2, m.encode(nil))
	l.sent()
	m = appendEntries{term: 4, seq: 9}
	l.step(3, m.encode(nil))
	l.drain()
	var r appendReply
	if len(l.frames) != 1 || r.decode(0, l.frames[0].Head) != nil || r.term != 5 || r.seq != 0 || r.match != 0 {
		t.Errorf("%q, seq %d", l.out, r.seq)
	}
}

// 5.2, 5.4.1: a vote is for the current term, and is durable before it is granted, even if
// the term is already durable (Figure 2: "updated on stable storage before responding").
func TestVoteIsForTheCurrentTerm_5_2(t *testing.T) {
	l := newLone(t, plain(3))
	l.appendIn(5, 2, 0, 0, 0) // a heartbeat; the log stays empty, so every candidate is up to date
	l.sent()
	if l.requestVote(3, 4, 9, 4, false); l.core.vote != smr.None {
		t.Errorf("voted for %v by a request of an earlier term", l.core.vote)
	}
	l.sent()
	l.slow = true
	l.requestVote(3, 5, 9, 5, false)
	if l.expect(); l.sync != smr.SyncVote {
		t.Errorf("a vote is synced as %v", l.sync)
	}
	l.persist()
	l.expect("n3 election vote pre=false term=5 granted=true")
}

// 5.2: a candidate's own vote counts only once it is durable. The completion of a write
// from before the campaign is not enough.
func TestOwnVoteCountsWhenDurable_5_2(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 1)
	l.slow = true
	l.append(2, 1, 1, 0, 1)
	earlier := l.number
	l.timeout()
	l.core.Persisted(l.now, earlier)
	l.drain()
	if l.core.votes.Len() != 0 {
		t.Fatal("its vote counts before it is durable")
	}
	l.core.handleVoteReply(l.now, 1, &voteReply{term: l.core.term, round: l.core.round, granted: true})
	if l.core.role != smr.Candidate {
		t.Fatalf("%v with one durable vote of three", l.core.role)
	}
	if l.persist(); l.core.role != smr.Leader {
		t.Errorf("%v with two", l.core.role)
	}
}

// 5.2: a vote counts only in its own term. Round numbers start again after a restart, so
// they do not identify the term.
func TestVoteOfAnEarlierTerm_5_2(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 4)
	l.timeout()
	l.step(3, (&voteReply{term: l.core.term - 1, round: l.core.round, granted: true}).encode(nil))
	if l.core.role != smr.Candidate {
		t.Errorf("it is a %v", l.core.role)
	}
}

// Dissertation 9.6: a pre-candidate that votes for another server becomes a follower.
func TestPreCandidateThatVotesFollows_9_6(t *testing.T) {
	cfg := testConfig(3)
	cfg.CheckQuorum = false
	l := newLone(t, cfg)
	l.append(2, 0, 0, 0, 1)
	l.timeout()
	l.requestVote(3, 1, 9, 1, false)
	l.drain()
	if l.core.role != smr.Follower || l.core.vote != 3 {
		t.Errorf("%v, voted for %v", l.core.role, l.core.vote)
	}
}

// Dissertation 4.2.3: a server that hears from a leader also ignores vote requests of its
// own term.
func TestLeaseHoldsInTheTerm_4_2_3(t *testing.T) {
	l := newLone(t, testConfig(3))
	l.append(2, 0, 0, 0, 5)
	l.sent()
	l.requestVote(3, 5, 9, 5, false)
	if l.expect(); l.core.vote != smr.None {
		t.Errorf("voted for %v", l.core.vote)
	}
}

// 5.4.2, Figure 8: a leader without an entry of its own term commits nothing, and therefore
// accepts no proposals.
func TestNothingWithoutTheNoop_5_4_2(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 1, 1)
	l.campaign()
	l.win()
	l.core.noop = 0 // as if the log had no room for it
	l.core.log.truncate(3)
	l.core.peers[1].match = 2
	if l.core.advanceCommit(l.now); l.core.log.commit != 0 {
		t.Errorf("committed up to %d by counting entries of term 1", l.core.log.commit)
	}
	if err := l.core.Propose(l.now, 1, nil); err != smr.ErrFull {
		t.Error(err)
	}
}

// leading returns the leader of a three-server cluster whose log ends with three entries
// after the no-op. It knows that they are durable at n2.
func leading(t *testing.T, cfg smr.Config) *lone {
	l := newLone(t, cfg)
	l.campaign()
	l.win()
	l.ack(2, 1)
	l.ack(3, 1)
	for tag := range smr.Tag(3) {
		l.propose(tag+1, "x")
	}
	l.drain()
	l.ack(2, 4)
	l.sent()
	return l
}

// 5.3: match never decreases, even if replies are reordered. The exception is a non-voter,
// whose first reply after losing its log lowers match.
func TestMatchRises_5_3(t *testing.T) {
	l := leading(t, plain(3))
	l.ack(3, 4)
	p := &l.core.peers[2]
	if l.step(3, (&appendReply{term: l.core.term, seq: p.link.Seq(), match: 1, last: 1}).encode(nil)); p.match != 4 {
		t.Errorf("match %d after an old reply", p.match)
	}
	l.step(3, (&appendReply{term: l.core.term, seq: p.link.Seq(), nonVoter: true}).encode(nil))
	if p.match != 0 || !p.nonVoter {
		t.Errorf("match %d after the loss of the log", p.match)
	}
}

// A peer that has reached the base index, durably or not, no longer needs a snapshot.
func TestSnapshotIsOver(t *testing.T) {
	cfg := plain(3)
	cfg.Retain = 0
	l := leading(t, cfg)
	p := &l.core.peers[2]
	p.match = 0
	p.become(snapshot, l.core.log.w.First())
	l.core.Ready(l.now, &l.rd)
	if !slices.Equal(l.rd.SnapshotTo, []smr.NodeID{3}) {
		t.Fatalf("snapshots to %v", l.rd.SnapshotTo)
	}
	base := l.core.log.base()
	p.link.Send(0, 0)
	l.step(3, (&appendReply{term: l.core.term, seq: p.link.Seq(), match: 0, last: base}).encode(nil))
	l.core.Ready(l.now, &l.rd)
	if len(l.rd.SnapshotTo) != 0 || p.state != replicate {
		t.Errorf("%v, snapshots to %v", p.state, l.rd.SnapshotTo)
	}
}

// At most Inflight bytes are in flight to a peer that does not reply.
func TestShareOfAPeer(t *testing.T) {
	l := newLone(t, plain(3))
	l.campaign()
	l.win()
	l.ack(3, 1)
	for range 100 {
		l.propose(1, string(make([]byte, l.cfg.Inflight/20)))
		l.drain()
		l.ack(2, l.core.log.last())
		if p := &l.core.peers[2]; p.state == replicate {
			if flight := l.core.log.bytes(p.match, p.next-1); flight > l.cfg.Inflight+l.cfg.MaxFrame {
				t.Fatalf("%d bytes under way, Inflight is %d", flight, l.cfg.Inflight)
			}
		}
	}
}

// While a connection is down, the leader holds back entries. It resends those that were in
// flight when the connection is up again. If none were in flight, nothing is resent.
func TestLinks(t *testing.T) {
	l := leading(t, plain(3))
	p := &l.core.peers[2]
	l.core.Peer(l.now, 3, false)
	l.propose(9, "y")
	for _, f := range l.sent() {
		if f[:2] == "n3" {
			t.Errorf("sent into a link that is down: %s", f)
		}
	}
	l.core.Peer(l.now, 3, true)
	l.expect("n3 catch-up append term=1 prev=1/1 n=4 commit=4")
	l.ack(3, 5)
	l.core.Peer(l.now, 3, false)
	if l.core.Peer(l.now, 3, true); p.state != replicate {
		t.Errorf("nothing was under way, and yet it is %v", p.state)
	}
}

// 7: a leader or candidate that installs a snapshot sends no reply.
func TestInstalledOwesNobody_7(t *testing.T) {
	l := leading(t, plain(3))
	l.core.Installed(l.now, 4, l.core.Meta(4, nil))
	for _, f := range l.sent() {
		if f[:2] == "n1" {
			t.Errorf("sent to itself: %s", f)
		}
	}
}

// 7, Figure 13: a snapshot contains the term of its last entry. Replaying older records
// restores neither an older term nor a vote from it.
func TestRestoreKeepsTheTerm_7(t *testing.T) {
	l := newLone(t, plain(3))
	if err := l.core.Restore(5, []byte{3, 0, 0, 0, 0, 0, 0, 0}); err != nil {
		t.Fatal(err)
	}
	r := record{vote: 2, term: 2}
	if err := l.core.Replay(r.encode(nil)); err != nil {
		t.Fatal(err)
	}
	if l.core.term != 3 || l.core.vote != smr.None {
		t.Errorf("term %d, vote for %v", l.core.term, l.core.vote)
	}
}

// Even megabytes of entries in one Ready are split into records that fit the log's blocks.
func TestRecordsAreBounded(t *testing.T) {
	cfg := plain(3)
	cfg.Inflight, cfg.MaxFrame = 1<<20, 64<<10
	l := newLone(t, cfg)
	l.campaign()
	l.win()
	for l.core.Propose(l.now, 1, make([]byte, 10_000)) == nil {
	}
	l.core.Ready(l.now, &l.rd)
	total := 0
	for _, r := range l.rd.Records {
		if total += len(r.Body); len(r.Body) > maxRecord {
			t.Errorf("a record of %d bytes", len(r.Body))
		}
	}
	if uint64(total) < (l.core.log.last()-1)*10_000 {
		t.Errorf("%d bytes in records for entries up to %d", total, l.core.log.last())
	}
}
