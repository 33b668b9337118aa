package multi

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Each test in this file fails if one rule of the candidate or the leader is removed. PMS stands
// for Paxos Made Simple.

// A candidate's ballot must be durable before it is sent, or it could be reused after a restart
// (PMS 2.5). Neither the durability of earlier records nor an unsolicited promise lifts this rule.
func TestPrepareWaitsForTheOwnPromise(t *testing.T) {
	s := newSingle(t, nil)
	s.accept(roles.NewBallot(5, 2), 0, 0, 1, "x")
	s.ready()
	earlier := s.number
	s.expireTimer()
	s.Peer(s.now, 3, true) // a reconnection must not trigger the prepare either
	s.wantMessage("the ballot is not durable", s.ready(), "prepare", false)
	if s.rd.Sync != smr.SyncCampaign {
		t.Errorf("the record of a candidacy is synced as %v", s.rd.Sync)
	}
	s.Persisted(s.now, earlier)
	s.step(3, message{typ: msgPromise, flags: flagFinal, ballot: s.proposer.Ballot, slot: 1})
	if s.proposer.Promises.Len() != 0 {
		t.Errorf("%d promises", s.proposer.Promises.Len())
	}
	s.wantMessage("only what was before it is", s.ready(), "prepare", false)
	s.syncDisk()
	frames := s.ready()
	s.wantMessage("it is", frames, "n2 prepare 6.n1 from slot 1, 1..1 of 5.n2", true)
	s.wantMessage("it is", frames, "n3 prepare 6.n1", true)
	if s.rd.Deadline > s.retryAt {
		t.Errorf("the deadline is %v, the prepares are to be repeated at %v", s.rd.Deadline, s.retryAt)
	}
	s.wantMessage("asked once", s.drain(), "prepare", false)
	s.Peer(s.now, 3, true)
	frames = s.drain()
	s.wantMessage("its link is back", frames, "n3 prepare", true)
	s.wantMessage("its link never went", frames, "n2 prepare", false)
}

// The next ballot is above every ballot seen, whichever message revealed it (PMS 2.5).
func TestBallotIsAboveAllThatIsKnown(t *testing.T) {
	high := roles.NewBallot(9, 3)
	for what, hear := range map[string]func(s *single){
		"a promise given": func(s *single) { s.step(3, message{typ: msgPrepare, ballot: high, slot: 1}) },
		"a refused poll": func(s *single) {
			s.step(3, message{typ: msgPreVoteReply, ballot: roles.NewBallot(1, 1), other: uint64(high)})
		},
		"a rejection": func(s *single) {
			s.step(3, message{typ: msgReject, ballot: roles.NewBallot(1, 1), other: uint64(high)})
		},
	} {
		s := newSingle(t, nil)
		if hear(s); s.nextBallot() <= high {
			t.Errorf("after %s of 9.n3 the next ballot is %v", what, s.nextBallot())
		}
	}
}

// A reply to a different pre-vote does not count, because it may be out of date (Ongaro's
// dissertation, 9.6).
func TestPreVoteCountsForItsBallot(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.PreVote = true })
	s.expireTimer()
	s.step(2, message{typ: msgPreVoteReply, flags: flagGranted, ballot: roles.NewBallot(99, 1)})
	s.step(3, message{typ: msgPreVoteReply, ballot: s.preVoteBallot})
	if s.role != smr.PreCandidate {
		t.Fatalf("%v by an answer to another poll and a refusal", s.role)
	}
	if s.step(2, message{typ: msgPreVoteReply, flags: flagGranted, ballot: s.preVoteBallot}); s.role != smr.Candidate {
		t.Errorf("%v when granted", s.role)
	}
}

// As in Raft, a lost pre-vote request is repeated after a heartbeat interval rather than an
// election timeout. A replica that has refused is not asked again.
func TestPreVoteIsRepeated(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.PreVote = true })
	s.expireTimer()
	s.wantMessage("at the time-out", s.drain(), "n2 pre-vote", true)
	s.step(3, message{typ: msgPreVoteReply, ballot: s.preVoteBallot})
	s.drain()
	if want := s.now + s.cfg.Heartbeat; s.rd.Deadline != want {
		t.Fatalf("the next deadline is %v, want %v", s.rd.Deadline, want)
	}
	s.now = s.rd.Deadline
	s.Tick(s.now)
	again := s.drain()
	s.wantMessage("a heartbeat interval later", again, "n2 pre-vote", true)
	s.wantMessage("a heartbeat interval later", again, "n3 pre-vote", false)
}

// A page of a promise counts only if all its entries are adopted (PMS, P2c).
func TestPageWithoutRoomIsLost(t *testing.T) {
	s := newSingle(t, nil)
	s.seen = roles.NewBallot(3, 3)
	s.expireTimer()
	s.drain()
	beyond := s.win.Limit() + 1
	s.step(2, message{typ: msgPromise, flags: flagFinal, ballot: s.proposer.Ballot, slot: 1, last: beyond}, encoded(beyond, roles.NewBallot(1, 2), "x"))
	if p := &s.peers[1]; p.complete || p.cursor != 1 || s.role != smr.Candidate {
		t.Errorf("%v, complete %v, the cursor at %d", s.role, p.complete, p.cursor)
	}
}

// The values are fixed once a quorum has promised (PMS 2.2, phase 2a). A later promise must not add
// a proposal to the leader's log.
func TestLatePromiseChangesNothing(t *testing.T) {
	s := newSingle(t, nil)
	s.seen = roles.NewBallot(3, 3)
	b := s.elect()
	s.step(3, message{typ: msgPromise, flags: flagFinal, ballot: b, slot: 1, last: 1}, encoded(1, roles.NewBallot(1, 3), "x"))
	if s.win.Last() != 0 {
		t.Errorf("slot 1 is of %v", s.at(1).Accepted)
	}
}

// An acknowledgement beyond the leader's last slot does not count for later proposals.
func TestAckBeyondTheLogIsIgnored(t *testing.T) {
	s := newSingle(t, nil)
	s.elect()
	s.acked(2, message{slot: 100, known: 100})
	s.propose("a")
	s.wantMessage("the proposal", s.drain(), "n2 accept", true)
	if s.commit != 0 {
		t.Error("chosen by the leader alone")
	}
	if s.acked(2, message{slot: 1}); s.commit != 1 {
		t.Error("not chosen by two of three")
	}
}

// An acknowledgement from a non-voter counts neither toward choosing a value nor toward
// CheckQuorum.
func TestAcceptanceOfANonVoter(t *testing.T) {
	for _, flags := range []uint8{0, flagNonVoter} {
		s := newSingle(t, func(c *smr.Config) { c.CheckQuorum = true })
		s.elect()
		s.propose("a")
		s.drain()
		won := s.now
		s.now = won + s.cfg.ElectionMin - 1
		s.acked(2, message{slot: 1, flags: flags})
		s.Tick(s.now) // the quorum will be lost before the next heartbeat is due
		s.drain()
		if lost := won + s.cfg.ElectionMin; flags != 0 && s.rd.Deadline > lost {
			t.Errorf("the deadline is %v, the quorum is lost at %v", s.rd.Deadline, lost)
		}
		s.now = won + s.cfg.ElectionMin
		s.Tick(s.now)
		if voter := flags == 0; (s.commit == 1) != voter || (s.role == smr.Leader) != voter {
			t.Errorf("flags %d: commit %d, %v", flags, s.commit, s.role)
		}
	}
}

// Without CheckQuorum, a leader keeps leading even if no peer replies.
func TestLeaderStaysWithoutCheckQuorum(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.CheckQuorum = false })
	s.elect()
	s.now += 10 * s.cfg.ElectionMax
	if s.Tick(s.now); s.role != smr.Leader {
		t.Error(s.role)
	}
}

// A gap reported by an overtaken acknowledgement does not cause a retransmission.
func TestOvertakenAcknowledgement(t *testing.T) {
	s := newSingle(t, nil)
	s.elect()
	s.propose("a")
	s.drain()
	s.acked(3, message{slot: 1, other: s.peers[2].link.Seq()})
	s.acked(3, message{other: s.peers[2].link.Seq() - 1}, span{lo: 1, hi: 1})
	s.wantMessage("sent again", s.drain(), "n3 accept", false)
}

// A restarted acceptor may report a slot as missing that it had acknowledged. The leader resends
// that slot and the following ones.
func TestRestartedAcceptorIsBelieved(t *testing.T) {
	s := newSingle(t, nil)
	s.elect()
	s.propose("a", "b", "c")
	s.drain()
	s.acked(3, message{slot: 3})
	s.drain()
	s.acked(3, message{}, span{lo: 2, hi: 3})
	if p := &s.peers[2]; p.acked != 1 || p.ackedEnd != s.endOf(1) {
		t.Errorf("acknowledged up to %d, %d bytes", p.acked, p.ackedEnd)
	}
	frames := s.drain()
	s.wantMessage("slot 2", frames, "slot 2 = \"b\"", true)
	s.wantMessage("slot 3", frames, "slot 3 = \"c\"", true)
	s.acked(3, message{other: s.peers[2].link.Seq() - 1}, span{lo: 2, hi: 3})
	s.wantMessage("an answer to what was sent before", s.drain(), "n3 accept", false)
}

// Only heartbeats are sent over a link that is down. When it is up again, the leader resends what
// was in flight, but not what the peer has obtained in other ways.
func TestLinks(t *testing.T) {
	s := newSingle(t, nil)
	s.elect()
	s.Peer(s.now, 3, false)
	s.propose("a", "b")
	frames := s.drain()
	s.wantMessage("down", frames, "n3 accept", false)
	s.wantMessage("up", frames, "n2 accept", true)
	s.acked(2, message{slot: 2})
	s.acked(3, message{known: 2, other: 1}) // n3 caught up through a snapshot or another leader
	s.wantMessage("it knows all", s.drain(), " = ", false)
	s.propose("c")
	s.wantMessage("up again", s.drain(), "n3 accept 1.n1 base 0, sent up to 3, chosen up to 2, slot 3 = \"c\"", true)
	s.Peer(s.now, 3, false)
	s.Peer(s.now, 3, true)
	s.wantMessage("before it is known what was lost", s.drain(), " = ", false)
	s.acked(3, message{slot: 2, known: 2}, span{lo: 3, hi: 3})
	s.wantMessage("up again with slot 3 on its way", s.drain(), "n3 accept 1.n1 base 0, sent up to 3, chosen up to 2, slot", true)
}

// The leader requests a snapshot for a peer until the peer reports that it has caught up.
func TestSnapshotIsRequestedUntilInstalled(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.Retain = 0 })
	s.elect()
	s.propose("a", "b", "c")
	s.drain()
	s.acked(2, message{slot: 3})
	s.drain()
	s.Applied(3)
	s.acked(3, message{}, span{lo: 1, hi: 3})
	if s.drain(); !slices.Equal(s.rd.SnapshotTo, []smr.NodeID{3}) || s.win.First() <= 1 {
		t.Fatalf("the in-memory log starts at %d, snapshots to %v", s.win.First(), s.rd.SnapshotTo)
	}
	s.acked(2, message{}, span{lo: 1, hi: 3})
	if s.drain(); !slices.Equal(s.rd.SnapshotTo, []smr.NodeID{2, 3}) {
		t.Errorf("snapshots to %v", s.rd.SnapshotTo)
	}
	s.acked(3, message{known: 3})
	if s.drain(); !slices.Equal(s.rd.SnapshotTo, []smr.NodeID{2}) {
		t.Errorf("snapshots to %v", s.rd.SnapshotTo)
	}
}

// For a peer that acknowledges nothing, both the bytes and the slots in flight are limited, however
// much is chosen without it.
func TestInflightLimitPerPeer(t *testing.T) {
	for _, size := range []int{0, 1000} {
		s := newSingle(t, nil)
		s.elect()
		sent, run := uint64(0), 0
		for range 2000 {
			if s.Propose(s.now, 1, make([]byte, size)) != nil {
				t.Fatal("refused while two of three go on")
			}
			s.ready()
			s.syncDisk()
			s.acked(2, message{slot: s.win.Last()})
			s.drain()
			s.Applied(s.delivered)
			if p := &s.peers[2]; !p.snapshot {
				sent = max(sent, p.next-1)
				run = max(run, int(p.sentEnd-p.ackedEnd))
			}
		}
		if sent > s.ring/4+uint64(s.cfg.MaxFrame/32) || run > s.cfg.Inflight+s.cfg.MaxFrame {
			t.Errorf("size %d: %d slots and %d bytes in flight; the ring has %d, Inflight is %d", size, sent, run, s.ring, s.cfg.Inflight)
		}
		if s.commit != 2000 {
			t.Errorf("commit %d", s.commit)
		}
	}
}

// The number of open slots is limited as well as their bytes, because entries may be tiny.
func TestOpenSlotsAreBounded(t *testing.T) {
	s := newSingle(t, nil)
	s.elect()
	n := uint64(0)
	for s.Propose(s.now, 1, nil) == nil {
		n++
	}
	if n > s.ring/4 || n == 0 {
		t.Errorf("%d open slots in a ring of %d", n, s.ring)
	}
}

// A chosen entry stays in memory until it is locally durable, even if the peers' disks are faster.
func TestChosenIsKeptUntilItIsDurable(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.Retain = 0 })
	s.elect()
	s.propose("a", "b")
	s.ready()
	s.acked(2, message{slot: 2})
	s.acked(3, message{slot: 2})
	s.ready()
	if s.Applied(2); s.commit != 2 || s.win.First() != 1 {
		t.Fatalf("commit %d, the in-memory log starts at %d, and nothing is durable", s.commit, s.win.First())
	}
	s.syncDisk()
	if s.Applied(2); s.win.First() != 3 {
		t.Errorf("the in-memory log starts at %d", s.win.First())
	}
}

// The slots after a snapshot stay in memory from Meta until Snapshotted, for the checkpoint. No
// checkpoint is written for a snapshot that is older than the newest, or whose following slots were
// released.
func TestSnapshotPins(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.Retain = 0 })
	s.elect()
	apply := func(values ...string) {
		s.propose(values...)
		s.drain()
		s.acked(2, message{slot: s.win.Last()})
		s.drain()
		s.Applied(s.delivered)
	}
	apply("a", "b")
	s.Meta(2, nil)
	apply("c", "d")
	if s.win.First() != 3 {
		t.Fatalf("the in-memory log starts at %d with a snapshot at 2 in progress", s.win.First())
	}
	s.Snapshotted(2)
	if s.ready(); !s.rd.Baseline || s.snapshot != 2 {
		t.Errorf("baseline %v at %d", s.rd.Baseline, s.snapshot)
	}
	s.syncDisk()
	if s.Snapshotted(2); s.baseline {
		t.Error("another Baseline on the same snapshot")
	}
	apply("e", "f")
	if s.win.First() <= 4 {
		t.Fatalf("the in-memory log starts at %d", s.win.First())
	}
	for _, index := range []uint64{1, 3} {
		s.Snapshotted(index)
		if s.ready(); s.rd.Baseline || s.snapshot != 2 {
			t.Errorf("a snapshot at %d: baseline %v at %d", index, s.rd.Baseline, s.snapshot)
		}
	}
}

// In every role, an installed snapshot replaces the slots that it covers. An older one is ignored.
func TestInstalled(t *testing.T) {
	b := roles.NewBallot(5, 2)
	t.Run("follower", func(t *testing.T) {
		s := newSingle(t, nil)
		s.accept(b, 0, 7, 6, "six")
		s.accept(b, 0, 7, 7, "seven")
		s.drain()
		if s.Installed(s.now, 5, s.Meta(5, nil)); s.commit != 7 {
			t.Errorf("commit %d; the notice has said 7", s.commit)
		}
		s.wantMessage("the leader is told", s.drain(), "n2 accepted 5.n2 up to 7", true)
		if !slices.EqualFunc(s.committed, []uint64{6, 7}, func(e smr.Entry, i uint64) bool { return e.Index == i }) {
			t.Errorf("handed out %v", s.committed)
		}
		s.Applied(7)
		if s.Installed(s.now, 6, s.Meta(6, nil)); s.delivered != 7 || s.snapshot != 5 {
			t.Errorf("an older one: handed out up to %d, snapshot %d", s.delivered, s.snapshot)
		}
	})
	t.Run("leader", func(t *testing.T) {
		s := newSingle(t, nil)
		s.elect()
		s.propose("a", "b", "c")
		s.drain()
		s.acked(2, message{slot: 2}) // chosen, but not yet delivered
		s.Installed(s.now, 2, s.Meta(2, nil))
		if s.drain(); s.role != smr.Follower {
			t.Error("the leader did not step down after installing a snapshot")
		}
		slices.Sort(s.tags)
		if !slices.Equal(s.tags, []smr.Tag{1, 2, 3}) {
			t.Errorf("lost %v", s.tags)
		}
	})
	t.Run("candidate", func(t *testing.T) {
		s := newSingle(t, nil)
		s.expireTimer()
		s.drain()
		s.step(2, message{typ: msgPromise, flags: flagBehind, ballot: s.proposer.Ballot, slot: 1, last: 11})
		if s.role != smr.Candidate || s.peers[1].complete {
			t.Fatal("a promise was counted although the acceptor has released the slots")
		}
		s.Installed(s.now, 10, s.Meta(10, nil))
		s.wantMessage("asked again at once", s.drain(), "n2 prepare 1.n1 from slot 11", true)
	})
}

// A leader steps down only for a rejection of its current ballot.
func TestRejectsOfAnotherBallot(t *testing.T) {
	s := newSingle(t, nil)
	b := s.elect()
	s.step(2, message{typ: msgReject, ballot: roles.NewBallot(99, 1), other: uint64(roles.NewBallot(100, 3))})
	if s.role != smr.Leader {
		t.Error("the leader stepped down for a rejection of another ballot")
	}
	if s.step(2, message{typ: msgReject, ballot: b, other: uint64(roles.NewBallot(100, 3))}); s.role != smr.Follower {
		t.Error("the leader did not step down for a rejection of its own ballot")
	}
	if err := s.Propose(s.now, 1, nil); !errors.Is(err, smr.ErrNotLeader) || !strings.Contains(err.Error(), "leader") {
		t.Error(err)
	}
}

// Even if one Ready writes megabytes, it splits them into records of at most maxRecord bytes.
func TestRecordsAreBounded(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.Inflight, c.MaxFrame = 1<<20, 512<<10 })
	s.elect()
	for s.Propose(s.now, 1, make([]byte, 10_000)) == nil {
	}
	entries := s.win.Last()
	s.MultiPaxos.Ready(s.now, &s.rd)
	total := 0
	for _, r := range s.rd.Records {
		if total += len(r.Body); len(r.Body) > maxRecord {
			t.Errorf("a record of %d bytes", len(r.Body))
		}
	}
	if uint64(total) < entries*10_000 {
		t.Errorf("%d bytes in records for %d entries", total, entries)
	}
}

func TestNewLeaderTakesOneEntryUntilItServesOnSlowLinks(t *testing.T) {
	for bandwidth, waits := range map[int64]bool{0: false, 1 << 30: true} {
		s := newSingle(t, func(c *smr.Config) { c.Bandwidth = bandwidth })
		s.elect()
		first := s.Room()
		s.propose("x")
		second := s.Room()
		s.drain()
		s.acked(2, message{})
		if third := s.Room(); first == 0 || (second == 0) != waits || third == 0 {
			t.Errorf("bandwidth %d: the room is %d, %d after a proposal, and %d once it serves", bandwidth, first, second, third)
		}
	}
}
