package multi

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// count returns how many of the messages contain the text.
func count(frames []string, text string) (n int) {
	for _, f := range frames {
		if strings.Contains(f, text) {
			n++
		}
	}
	return n
}

// heartbeat advances a leader's time by one heartbeat interval and returns what it sends.
func (s *single) heartbeat() []string {
	s.now += s.cfg.Heartbeat
	s.Tick(s.now)
	return s.drain()
}

// One reply lists all gaps. A gap up to base names the ballot that the replica holds there.
func TestGapsAreReported(t *testing.T) {
	s := newSingle(t, nil)
	s.accept(roles.NewBallot(4, 3), 0, 0, 1, "old")
	s.accept(roles.NewBallot(4, 3), 0, 0, 5, "old")
	s.drain()
	b := roles.NewBallot(5, 2)
	s.accept(b, 3, 3, 6, "x")
	s.wantMessage("before the promise is durable", s.ready(), "missing", false)
	s.accept(b, 3, 3, 8, "y")
	s.wantMessage("afterwards", s.drain(), "up to 3, missing 1 (holds 4.n3), missing 2..3, missing 4..5, missing 7, 6..6 of 5.n2", true)
}

// A learn message is acknowledged, and it restarts the election timer like an accept.
func TestLearnIsALeaderContact(t *testing.T) {
	s := newSingle(t, nil)
	b := roles.NewBallot(5, 2)
	s.accept(b, 2, 2, 0, "")
	s.drain()
	s.now = s.timer.Deadline() - 1
	s.step(2, message{typ: msgLearn, ballot: b, slot: 1, last: 1, other: 7}, encoded(1, roles.NewBallot(3, 3), "x"))
	s.wantMessage("the reply", s.drain(), "n2 accepted 5.n2 up to 2, missing 2", true)
	if s.following.echo != 7 || s.timer.Deadline() < s.now+s.cfg.ElectionMin {
		t.Errorf("echo %d; at %v the timer expires at %v", s.following.echo, s.now, s.timer.Deadline())
	}
}

// All gaps of a reply are resent together, and again only when a later reply shows them lost.
func TestOnlyTheGapsAreResent(t *testing.T) {
	s := newSingle(t, nil)
	b := s.elect()
	s.propose("a", "b", "c", "d", "e")
	s.drain()
	spans := []span{{3, 3, b}, {5, 5, b}, {lo: 2, hi: 2}, {lo: 4, hi: 4}}
	before := s.peers[2].link.Seq()
	s.acked(3, message{slot: 1}, spans...)
	frames := s.drain()
	if count(frames, `slot 2 = "b"`) != 1 || count(frames, `slot 4 = "d"`) != 1 || strings.Count(strings.Join(frames, ""), " = ") != 2 {
		t.Errorf("resent %q", frames)
	}
	s.acked(3, message{slot: 1, other: before}, spans...)
	s.wantMessage("the retransmissions are in flight", s.heartbeat(), " = ", false)
	s.acked(3, message{slot: 3}, span{5, 5, b}, span{lo: 4, hi: 4})
	frames = s.drain()
	s.wantMessage("lost again", frames, "slot 4", true)
	s.wantMessage("arrived", frames, "slot 2", false)
}

// leaderWithHistory returns a leader whose base is n. It holds values of 1000 bytes from the ballot
// that it returns.
func leaderWithHistory(t *testing.T, n uint64) (*single, roles.Ballot) {
	s := newSingle(t, nil)
	old := roles.NewBallot(4, 2)
	for slot := uint64(1); slot <= n; slot++ {
		s.accept(old, 0, slot, slot, strings.Repeat("x", 1000))
		s.drain()
	}
	s.elect()
	return s, old
}

// The reply to a fetch confirms the entries that the peer holds, stays within the window, and is not
// repeated while it is in flight.
func TestFetchIsFlowControlled(t *testing.T) {
	s, old := leaderWithHistory(t, 40)
	link := &s.peers[2].link
	before := link.Seq()
	gaps := []span{{1, 2, old}, {3, 3, roles.NewBallot(3, 3)}, {lo: 4, hi: 40}}
	s.acked(3, message{slot: 40}, gaps...)
	frames := s.drain()
	s.wantMessage("held under the same ballot", frames, "n3 learn 5.n1 slots 1..2, 1..2 of 4.n2", true)
	s.wantMessage("held under another ballot", frames, "slot 3 = ", true)
	if link.Open() || link.InFlight() > link.Window()+link.Chunk()+headSize {
		t.Errorf("%d bytes in flight with a window of %d", link.InFlight(), link.Window())
	}
	s.acked(3, message{slot: 40, other: before}, gaps...)
	s.wantMessage("the reply is queued", s.heartbeat(), "learn", false)
	s.acked(3, message{slot: 40, known: 3, other: before + 3}, span{lo: 7, hi: 40})
	frames = s.drain()
	s.wantMessage("the window has moved", frames, "learn", true)
	s.wantMessage("still in flight", frames, "slot 7 = ", false)
}

// Messages and proposals are limited to what a slow link carries in half a heartbeat interval.
func TestMessagesFitTheLink(t *testing.T) {
	s := newSingle(t, func(c *smr.Config) { c.MaxFrame, c.Bandwidth = 16<<10, 1000 })
	if s.Room() != math.MaxInt {
		t.Errorf("a follower has room for %d bytes", s.Room())
	}
	s.elect()
	chunk := s.peers[2].link.Chunk()
	if s.Room() != chunk || chunk > 4<<10 {
		t.Errorf("room for %d bytes, messages of %d", s.Room(), chunk)
	}
	s.propose(slices.Repeat([]string{strings.Repeat("x", chunk/2)}, 4)...)
	if n := count(s.drain(), "n3 accept"); n != 4 {
		t.Errorf("%d accepts", n)
	}
	s.acked(3, message{}, span{lo: 1, hi: 4})
	if n := count(s.drain(), "n3 accept"); n != 4 {
		t.Errorf("%d retransmissions", n)
	}
}

func TestNewLeaderSendsSlotsToPeersThatAnswered(t *testing.T) {
	for _, q2 := range []int{2, 3} {
		s := newSingle(t, func(c *smr.Config) { c.Q1, c.Q2 = 2, q2 })
		s.expireTimer()
		s.drain()
		promise := message{typ: msgPromise, flags: flagFinal, ballot: s.proposer.Ballot, slot: 1}
		s.step(2, promise)
		s.propose("a")
		s.wantMessage("the probe", s.drain(), "n3 accept 1.n1 base 0, sent up to 1", true)
		s.propose("b")
		const accept = "n3 accept 1.n1 base 0, sent up to 2"
		needed := q2 == 3
		s.wantMessage("before its promise", s.drain(), accept, needed)
		s.step(3, promise)
		s.wantMessage("after its promise", s.drain(), accept, !needed)
	}
}

// A new leader proposes a large backlog by reference, and sends values only where they are missing.
func TestInheritedSlotsAreSentByReference(t *testing.T) {
	s := newSingle(t, nil)
	old := roles.NewBallot(4, 2)
	for slot := uint64(1); slot <= 6; slot++ {
		s.accept(old, 0, 0, slot, strings.Repeat("x", 1000))
	}
	s.drain()
	s.expireTimer()
	s.drain()
	s.step(2, message{typ: msgPromise, flags: flagFinal, ballot: s.proposer.Ballot, slot: 1, last: 6})
	frames := s.drain()
	s.wantMessage("the reference", frames, "n3 accept 5.n1 base 0, sent up to 6, chosen up to 0, 1..6 of 4.n2", true)
	s.wantMessage("the values", frames, " = ", false)
	s.acked(3, message{slot: 5}, span{lo: 6, hi: 6})
	s.wantMessage("the missing value", s.drain(), "slot 6 = ", true)
}

// A reference is accepted only where the acceptor holds exactly its ballot, because any other ballot
// may have proposed a different value. The acceptance is acknowledged once it is durable.
func TestReferenceNeedsTheSameBallot(t *testing.T) {
	s := newSingle(t, nil)
	lower, named, higher, b := roles.NewBallot(2, 3), roles.NewBallot(3, 3), roles.NewBallot(4, 3), roles.NewBallot(5, 2)
	s.accept(lower, 0, 0, 2, "lower")
	s.accept(named, 0, 0, 1, "named")
	s.accept(higher, 0, 0, 3, "higher")
	s.accept(b, 0, 0, 0, "")
	s.drain()
	if err := s.Step(s.now, 2, frame(message{typ: msgAccept, ballot: b, last: 4, other: 2}, []span{{1, 4, named}})); err != nil {
		t.Fatal(err)
	}
	s.wantMessage("before the write", s.ready(), "up to 1", false)
	s.wantMessage("after it", s.drain(), "n2 accepted 5.n2 up to 1, missing 2..4", true)
	if s.at(1).Accepted != b || s.at(2).Accepted != lower || s.at(3).Accepted != higher {
		t.Errorf("accepted %v, %v and %v", s.at(1).Accepted, s.at(2).Accepted, s.at(3).Accepted)
	}
}

// While the pages of a promise are in flight, a repeated prepare gets only a probe. Once the probe
// is echoed, only the entries that the candidate still lacks are sent again.
func TestPromiseIsNotRepeatedWhileInFlight(t *testing.T) {
	s := newSingle(t, nil)
	old := roles.NewBallot(4, 3)
	for slot := uint64(1); slot <= 3; slot++ {
		s.accept(old, 0, 0, slot, strings.Repeat("x", 3000))
	}
	prepare := message{typ: msgPrepare, ballot: roles.NewBallot(5, 2), slot: 1}
	s.step(2, prepare)
	if frames := s.drain(); count(frames, " = ") != 3 {
		t.Fatalf("the first burst is %q", frames)
	}
	s.now += s.cfg.Heartbeat
	s.step(2, prepare)
	if frames := s.drain(); len(frames) != 1 || count(frames, " = ") != 0 {
		t.Errorf("the repeated prepare got %q", frames)
	}
	prepare.other = 4 // the probe
	if err := s.Step(s.now, 2, frame(prepare, []span{{2, 3, old}})); err != nil {
		t.Fatal(err)
	}
	if frames := s.drain(); count(frames, " = ") != 1 || count(frames, "slot 1 = ") != 1 {
		t.Errorf("after the first page was lost: %q", frames)
	}
}

// A candidate keeps the entries of a page that follows a lost one, but does not count the promise.
// It does not start another election while pages keep arriving.
func TestCandidateCollectsPages(t *testing.T) {
	s := newSingle(t, nil)
	old := roles.NewBallot(1, 2)
	s.seen = old
	s.expireTimer()
	s.drain()
	b := s.proposer.Ballot
	s.step(2, message{typ: msgPromise, flags: flagFinal, ballot: b, slot: 3, last: 3, other: 3}, encoded(3, old, "c"))
	s.wantMessage("the burst has ended", s.drain(), "n2 prepare 2.n1 from slot 1, 3..3 of 1.n2", true)
	s.now = s.timer.Deadline() - 1
	s.step(2, message{typ: msgPromise, ballot: b, slot: 1, last: 1, other: 4}, encoded(1, old, "a"))
	s.now++
	if s.Tick(s.now); s.role != smr.Candidate || s.proposer.Ballot != b {
		t.Errorf("%v with ballot %v", s.role, s.proposer.Ballot)
	}
}
