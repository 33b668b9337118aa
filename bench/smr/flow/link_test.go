package flow

import (
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

const (
	ms     = smr.Time(time.Millisecond)
	second = smr.Time(time.Second)
)

func config() *smr.Config {
	return &smr.Config{Heartbeat: 50 * ms, ElectionMin: 150 * ms, ElectionMax: 300 * ms, MaxFrame: 64<<10 + smr.Overhead, Inflight: 8 << 20}
}

// path is a first-in, first-out link with an unbounded queue, and a sender that uses it.
type path struct {
	Link
	now       smr.Time
	bandwidth int // bytes per second; 0 is unlimited
	roundTrip smr.Time
	offered   int // bytes per millisecond
	backlog   int
	free      smr.Time // when the queue will be empty
	replies   []reply
}

type reply struct {
	at   smr.Time
	seq  uint64
	size int
}

// run advances the time by d and returns the bytes that were acknowledged.
func (p *path) run(d smr.Time) (delivered int) {
	for end := p.now + d; p.now < end; p.now += ms {
		for ; len(p.replies) > 0 && p.replies[0].at <= p.now; p.replies = p.replies[1:] {
			p.Acked(p.now, p.replies[0].seq)
			delivered += p.replies[0].size
		}
		for p.backlog += p.offered; p.backlog > 0 && p.Open(); {
			size := min(p.backlog, p.Chunk())
			p.backlog -= size
			p.free = max(p.free, p.now)
			if p.bandwidth > 0 {
				p.free += smr.Time(size) * second / smr.Time(p.bandwidth)
			}
			p.replies = append(p.replies, reply{p.free + p.roundTrip, p.Send(p.now, size), size})
		}
	}
	return delivered
}

// expectBusy checks that a saturated link is fully used and has a short queue.
func (p *path) expectBusy(t *testing.T) {
	t.Helper()
	if got := p.run(5*second) / 5; got < p.bandwidth*95/100 {
		t.Errorf("%d B/s were delivered on a link of %d B/s with a round trip of %v", got, p.bandwidth, p.roundTrip)
	}
	if queue := p.free - p.now; queue > 3*p.target+p.roundTrip {
		t.Errorf("the queue holds %v on a link of %d B/s with a round trip of %v", queue, p.bandwidth, p.roundTrip)
	}
	if d := smr.Time(p.Chunk()) * second / smr.Time(p.bandwidth); d > 50*ms {
		t.Errorf("a message takes %v on a link of %d B/s", d, p.bandwidth)
	}
}

// An echo that waits for the disk is held for between one sync and two.
func TestHeldEchoesAreNoQueue(t *testing.T) {
	const sync, transit = 300 * ms, 2 * ms
	for _, reported := range []bool{true, false} {
		l := NewLink(config())
		l.Acked(transit, l.Send(0, 40))
		congested := false
		for i := range smr.Time(20) {
			sentAt, held := (i+1)*second, sync+i%5*sync/5
			seq, now := l.Send(sentAt, 4<<10), sentAt+transit+held
			if !reported {
				held = 0
			}
			l.AckedAfter(now, seq, held)
			if l.RoundTrip() != now-sentAt || l.Transit() != now-sentAt-held {
				t.Fatalf("the round trip is %v and the transit %v after an echo that was held for %v", l.RoundTrip(), l.Transit(), held)
			}
			congested = congested || l.Congested()
		}
		if congested == reported {
			t.Errorf("congested is %v if reported is %v", congested, reported)
		}
	}
}

func TestOverload(t *testing.T) {
	for _, bandwidth := range []int{125_000, 1_250_000, 12_500_000} {
		for _, roundTrip := range []smr.Time{2 * ms, 40 * ms, 250 * ms} {
			for _, factor := range []int{2, 10} {
				p := path{Link: NewLink(config()), bandwidth: bandwidth, roundTrip: roundTrip, offered: factor * bandwidth / 1000}
				p.run(10 * second)
				p.expectBusy(t)
			}
		}
	}
}

func TestPathChanges(t *testing.T) {
	p := path{Link: NewLink(config()), bandwidth: 1_250_000, roundTrip: 2 * ms, offered: 20_000}
	p.run(10 * second)
	for _, change := range []func(){
		func() { p.roundTrip = 400 * ms },
		func() { p.roundTrip = 2 * ms },
		func() { p.bandwidth *= 8 },
		func() { p.bandwidth /= 40 },
		func() { p.now += 2 * second }, // the sender is paused
	} {
		change()
		p.run(10 * second)
		p.expectBusy(t)
	}
}

func TestUnlimitedLinkIsNeverLimited(t *testing.T) {
	p := path{Link: NewLink(config()), roundTrip: 2 * ms, offered: 1000}
	for _, roundTrip := range []smr.Time{2 * ms, 900 * ms, 2 * ms, 300 * ms} {
		p.roundTrip = roundTrip
		for range 300 {
			if p.run(10 * ms); p.Window() != p.maxWindow {
				t.Fatalf("the window is %d bytes at %v, with a round trip of %v", p.Window(), p.now, roundTrip)
			}
		}
	}
}

func TestSilentPeerUsesBoundedMemory(t *testing.T) {
	l := NewLink(config())
	for i := range 3 * maxHistory {
		l.Send(smr.Time(i), 10)
	}
	if l.history.Len() > maxHistory || l.InFlight() != 30*maxHistory {
		t.Fatalf("%d messages are stored and %d bytes are in flight", l.history.Len(), l.InFlight())
	}
	if !l.Acked(second, l.Seq()) || l.InFlight() != 0 {
		t.Errorf("%d bytes remain in flight", l.InFlight())
	}
}

func TestReset(t *testing.T) {
	l := NewLink(config())
	seq := l.Send(0, l.Chunk())
	l.Reset(second)
	if l.Acked(second, seq) || l.InFlight() != 0 {
		t.Error("a message from before the reset still counts")
	}
	if l.Chunk() != firstChunk/4 {
		t.Errorf("messages are limited to %d bytes after one was overdue", l.Chunk())
	}
}

func TestRepeatedGapBacksOff(t *testing.T) {
	l, resent := NewLink(config()), 0
	for now := smr.Time(0); now < 10*second; now += ms {
		l.Acked(now, l.Send(now, 0))
		l.Report([]Range{{5, 9}})
		if r, ok := l.NextRepair(now); ok {
			l.Resend(now, 100, r)
			resent++
		}
	}
	if resent < 20 || resent > 40 {
		t.Errorf("the gap was resent %d times in 10 s; want about once in 400 ms", resent)
	}
	l.Acked(10*second, l.Seq())
	l.Report([]Range{{6, 9}})
	if r, ok := l.NextRepair(10 * second); !ok || r != (Range{6, 9}) {
		t.Errorf("the backoff continues after progress: %v, %v", r, ok)
	}
}

func TestAdmission(t *testing.T) {
	cfg := config()
	idle := NewLink(cfg)
	cfg.Bandwidth = 400_000
	full := NewLink(cfg)
	full.window = 40_000
	var a Admission
	if got := a.Room(0); got != math.MaxInt {
		t.Errorf("a single replica has room for %d bytes", got)
	}
	a.Add(&idle, 0, true)
	a.Add(&idle, 0, false)
	a.Add(&full, 40_000, true)
	if one, two := a.Room(1), a.Room(2); one != 10_000 || two != 0 {
		t.Errorf("the room is %d bytes if one peer is needed and %d if two are; want 10000 and 0", one, two)
	}
}

func TestSteadyStateDoesNotAllocate(t *testing.T) {
	l, now, gaps := NewLink(config()), smr.Time(0), []Range{{1, 1}}
	if n := testing.AllocsPerRun(1000, func() {
		now += second
		l.Acked(now+ms, l.Send(now, 1000))
		l.Report(gaps)
		r, _ := l.NextRepair(now)
		l.Resend(now, 100, r)
	}); n != 0 {
		t.Errorf("%v allocations per message", n)
	}
}

// The echoes of heartbeats wait in a growing queue of the peer's own data.
func TestIdleLinkKeepsItsWindow(t *testing.T) {
	l := NewLink(config())
	var now smr.Time
	for roundTrip := ms; roundTrip < 200*ms; roundTrip += 10 * ms {
		seq := l.Send(now, 100)
		now += roundTrip
		l.Acked(now, seq)
	}
	if l.Queued() <= l.target || l.Congested() {
		t.Errorf("the window is %d bytes with a queue of %v, want the maximum despite a long queue", l.Window(), l.Queued())
	}
}
