package basic

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// count returns the number of items of one type in the given messages.
func (l *lab) count(op Op, frames []flight) (n int) {
	for _, it := range l.items(frames) {
		if it.Op == op {
			n++
		}
	}
	return n
}

// intercept runs the cluster for span in steps of a millisecond. It returns the messages for which
// keep is true instead of delivering them.
func (l *lab) intercept(span smr.Time, keep func(flight) bool) (kept []flight) {
	for end := l.now + span; l.now < end; l.now += ms {
		for _, c := range l.cores {
			if c != nil && c.deadline() <= l.now {
				c.Tick(l.now)
				l.drain(c.cfg.ID)
			}
		}
		for _, f := range l.take(0, 0) {
			if keep(f) {
				kept = append(kept, f)
			} else {
				l.step([]flight{f})
			}
		}
	}
	return kept
}

// A request that waits in a queue is not resent, however long it waits.
func TestBasicQueuedRequestIsNotResent(t *testing.T) {
	l := newLab(t, labConfig(3))
	l.propose(1, "a")
	queued := l.intercept(seconds(3), func(f flight) bool { return f.from == 1 })
	if n := l.count(OpPrepare, queued); n != 2 {
		t.Fatalf("%d prepares were sent, want one for each peer", n)
	}
	l.step(queued)
	l.settle()
	l.wantCommitted(1, "a")
	if n := l.frames[smr.CatchUp]; n != 0 {
		t.Fatalf("%d catch-up messages, want none", n)
	}
}

// A request whose reply waits for the acceptor's disk is not resent, although heartbeats arrive.
func TestBasicSlowDiskCausesNoResend(t *testing.T) {
	l := newLab(t, labConfig(2))
	l.slow[1] = true
	l.propose(1, "a")
	l.wait(l.cfg.ElectionMin - ms)
	l.slow[1] = false
	l.persist(2)
	l.settle()
	l.wantCommitted(1, "a")
	if n := l.frames[smr.CatchUp]; n != 0 {
		t.Fatalf("%d catch-up messages, want none", n)
	}
}

// The loss of a request or of its reply causes one retransmission of that request only.
func TestBasicResendsOnlyWhatWasLost(t *testing.T) {
	for _, op := range []Op{OpPrepare, OpPromise, OpAccept, OpAccepted} {
		l := newLab(t, labConfig(2))
		for _, v := range []string{"a", "b", "c"} {
			l.propose(1, v)
		}
		dropped := false
		var resent []Item
		l.intercept(2*l.cfg.Heartbeat+10*ms, func(f flight) bool {
			items := l.items([]flight{f})
			if f.kind == smr.CatchUp && f.from == 1 {
				resent = append(resent, slices.DeleteFunc(items, func(it Item) bool { return it.Op == OpChosen })...)
				return false
			}
			drop := !dropped && slices.ContainsFunc(items, func(it Item) bool { return it.Op == op && it.Slot == 2 })
			dropped = dropped || drop
			return drop
		})
		l.wantCommitted(1, "a", "b", "c")
		if len(resent) != 1 || resent[0].Slot != 2 {
			t.Errorf("after the loss of one %v, resent %v", op, resent)
		}
	}
}

// An accept that is dropped again and again backs off, but it is resent at once when its slot
// becomes the next one at the acceptor.
func TestBasicResendNow(t *testing.T) {
	cfg := labConfig(2)
	cfg.ElectionMin, cfg.ElectionMax = seconds(10), seconds(20) // n2 must not fill the slots
	l := newLab(t, cfg)
	l.propose(1, "a")
	l.propose(1, "b")
	isAccept := func(f flight) bool { return l.count(OpAccept, []flight{f}) > 0 }
	dropped := l.intercept(seconds(4), isAccept)
	if n := len(dropped); n < 6 || n > 25 {
		t.Fatalf("%d messages with accepts in 80 heartbeat intervals", n)
	}
	l.step(dropped[:1])
	l.deliver(2, 1)
	l.wantCommitted(1, "a")
	if want := (Item{Op: OpAccept, Slot: 2, Ballot: roles.NewBallot(1, 1)}); !slices.Contains(l.items(l.net), want) {
		t.Fatalf("sent %v, want %v", l.items(l.net), want)
	}
	l.settle()
	l.wantCommitted(1, "a", "b")
}

// Replies to fetches respect the window and the message size of the link, and a fetch is not
// repeated while they wait.
func TestBasicFetchRepliesArePaced(t *testing.T) {
	cfg := labConfig(3)
	cfg.Bandwidth, cfg.Inflight, cfg.Retain = 100<<10, 16<<10, 1<<20
	link := flow.NewLink(&cfg)
	l := newLab(t, cfg)
	l.crash(3)
	var values []string
	for k := range 100 {
		values = append(values, fmt.Sprint(strings.Repeat("x", 1000), k))
		l.propose(1, values[k])
		l.settle()
	}
	l.crash(2)
	l.start(3)
	learned := 0
	l.intercept(seconds(1), func(f flight) bool {
		n := l.count(OpLearn, []flight{f})
		learned += n
		if n > 0 && len(f.data)-ItemSize*l.count(OpChosen, []flight{f}) > link.Chunk() {
			t.Fatalf("a message of %d bytes exceeds the limit of %d", len(f.data), link.Chunk())
		}
		if got := l.core(1).peers[2].link.InFlight(); n > 0 && got > cfg.Inflight+2*link.Chunk() {
			t.Fatalf("%d bytes are in flight, but the window is %d", got, cfg.Inflight)
		}
		return false
	})
	l.wantCommitted(3, values...)
	if learned != len(values) {
		t.Fatalf("%d entries were sent for %d slots", learned, len(values))
	}
}

// A slot is not filled while its proposer's entries keep arriving from a long queue.
func TestBasicBusyProposerIsNotPreempted(t *testing.T) {
	l := newLab(t, labConfig(2))
	var values []string
	for k := range 50 {
		values = append(values, fmt.Sprint(k))
		l.propose(1, values[k])
	}
	l.deliver(1, 2)
	l.deliver(2, 1)
	for queue := l.take(1, 2); len(queue) > 0; queue = queue[1:] { // 5 s for the 50 accepts
		l.step(queue[:1])
		l.intercept(100*ms, func(f flight) bool { return f.from == 1 }) // later messages are still queued
	}
	l.wantCommitted(1, values...)
	for slot := uint64(1); slot <= 50; slot++ {
		if b := l.core(2).at(slot).Promised; b.Node() != 1 {
			t.Fatalf("slot %d was preempted by %v", slot, b)
		}
	}
}

// Room follows the message size of the links, and is never 0 at a replica that redirects clients.
func TestBasicRoom(t *testing.T) {
	cfg := labConfig(3)
	cfg.Bandwidth = 100 << 10
	link := flow.NewLink(&cfg)
	c := newLab(t, cfg).core(1)
	if got := smr.Pacer(c).Room(); got != link.Chunk() {
		t.Fatalf("Room is %d, want %d", got, link.Chunk())
	}
	if c.cutOff = true; c.Room() == 0 {
		t.Fatal("a replica that is cut off makes its clients wait")
	}
}

// Echoes stay valid when the numbers on the wire wrap around.
func TestBasicNumbersWrap(t *testing.T) {
	l := newLab(t, labConfig(2))
	link := &l.core(1).peers[1].link
	for link.Seq() < seqMask-2 {
		link.Acked(0, link.Send(0, 0))
	}
	for _, v := range []string{"a", "b", "c"} {
		l.propose(1, v)
		l.settle()
	}
	if link.Seq() <= seqMask || link.Echo() != link.Seq() {
		t.Fatalf("sent %d, echoed %d", link.Seq(), link.Echo())
	}
}

// A replica whose clients have left gives up a value that keeps losing its slot.
func TestBasicIdleLoserGivesUp(t *testing.T) {
	for _, idle := range []bool{false, true} {
		l := newLab(t, labConfig(3))
		l.propose(1, "a")
		if idle {
			l.now += l.cfg.ElectionMin
		}
		for _, v := range []string{"b", "c"} {
			l.take(1, 0) // n2 does not see that the slot is in use
			n2 := l.core(2)
			n2.at(n2.used + 1).Promised = l.core(1).promised // n2 takes a higher ballot than n1
			l.propose(2, v)
			for len(l.net) > 0 {
				l.take(1, 0)
				l.step(l.take(0, 0))
			}
			notice := AppendItem(AppendBatchHead(nil, 0), Item{Op: OpChosen, Slot: n2.commit, Ballot: n2.lastBallot})
			FinishBatch(notice)
			l.step([]flight{{from: 2, to: 1, data: notice}})
		}
		l.wantCommitted(1, "b", "c")
		if lost, retried := len(l.lost[0]) == 1, l.core(1).at(3).attempt != nil; lost != idle || retried == idle {
			t.Errorf("idle %v: lost %v, retried %v", idle, lost, retried)
		}
	}
}

// A lost notice is recovered while an earlier slot is still open, and the entry is not sent again.
func TestBasicLostNoticeAfterOpenSlot(t *testing.T) {
	cfg := labConfig(2)
	cfg.ElectionMax = seconds(1000) // n2 must not fill the slots
	l := newLab(t, cfg)
	l.propose(1, "a")
	l.propose(1, "b")
	noticeLost, learns := false, 0
	l.intercept(cfg.ElectionMin+6*cfg.Heartbeat, func(f flight) bool {
		learns += l.count(OpLearn, []flight{f})
		if !noticeLost && l.count(OpChosen, []flight{f}) > 0 {
			noticeLost = true
			return true
		}
		return slices.ContainsFunc(l.items([]flight{f}), func(it Item) bool { return it.Op == OpAccept && it.Slot == 1 })
	})
	if !noticeLost || l.core(1).commit != 0 {
		t.Fatal("the test must drop a notice and keep slot 1 open")
	}
	if chosen := l.core(2).at(2).chosen; !chosen || learns != 0 {
		t.Fatalf("n2 knows that slot 2 is chosen: %v, after %d entries were sent again; want true and 0", chosen, learns)
	}
}
