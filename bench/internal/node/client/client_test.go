package client

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim/mailbox"
)

type noopWaker struct{}

func (noopWaker) Wake() {}

// bed is a worker whose replicas the test plays.
type bed struct {
	*Worker
	t     *testing.T
	boxes []*mailbox.Box
	now   smr.Time
}

func newBed(t *testing.T, o Options) *bed {
	t.Helper()
	return newBedOf(t, 3, o)
}

func newBedOf(t *testing.T, replicas int, o Options) *bed {
	t.Helper()
	o.Workers, o.Timeout = 1, 1000
	if o.RetryAfter == 0 {
		o.RetryAfter = 400
	}
	if o.Inflight == 0 {
		o.Inflight = 1
	}
	p := Parts{
		Answers: mailbox.New(1<<10, 1<<20), Payloads: workload.NewPayloads(o.Size, 1), Control: new(Control),
		Measured: measure.NewPeriod(), Series: measure.NewSeries(10_000, 100).Worker(), Gaps: measure.NewAvailability(),
	}
	b := &bed{t: t}
	p.Clock = func() smr.Time { return b.now }
	for range replicas {
		box := mailbox.New(1<<10, 1<<20)
		b.boxes = append(b.boxes, box)
		p.Replicas = append(p.Replicas, Target{Box: box, Wake: noopWaker{}})
	}
	b.Worker = NewWorker(o, p)
	p.Measured.Set(0, 10_000)
	return b
}

// received is what has come to a replica, as session and sequence number.
func (b *bed) received(node int) (got []command.Command) {
	b.t.Helper()
	for data := b.boxes[node-1].Swap(); len(data) > 0; {
		c, n, err := command.Next(data)
		if err != nil {
			b.t.Fatal(err)
		}
		got, data = append(got, c), data[n:]
	}
	return got
}

func (b *bed) expect(node, commands int) []command.Command {
	b.t.Helper()
	got := b.received(node)
	if len(got) != commands {
		b.t.Fatalf("at %d replica %d has got %d commands, want %d", b.now, node, len(got), commands)
	}
	return got
}

func (b *bed) turn(at smr.Time) smr.Time {
	b.now = at
	return b.Turn(at)
}

func (b *bed) say(answers ...command.Answer) {
	for _, a := range answers {
		b.Answers.Append(a.Append(nil), nil)
	}
}

func (b *bed) serving(node uint32, term uint64) {
	b.say(command.Answer{Status: command.Serving, From: node, Term: term})
}

func (b *bed) done(c command.Command) {
	b.say(command.Answer{Session: c.Session, Seq: c.Seq})
}

func TestAClosedLoopSendsTheNextWhenItHasItsAnswer(t *testing.T) {
	b := newBed(t, Options{Sessions: 3, Size: 10})
	b.Control.Start(0, 10_000)
	b.turn(0)
	b.expect(1, 0) // nobody leads yet
	b.serving(2, 1)
	b.turn(5)
	got := b.expect(2, 3)
	b.done(got[1])
	b.turn(30)
	if next := b.expect(2, 1)[0]; next.Session != got[1].Session || next.Seq != 1 {
		t.Fatalf("the next is %+v", next)
	}
	l := b.Ledger(10_000)
	if l.Issued != 4 || l.Acknowledged != 1 || l.Unknown != 3 || l.Response.Observed().Max() != 30 || l.Service.Observed().Max() != 25 {
		t.Fatalf("%+v, response %v, service %v", l, l.Response.Observed().Max(), l.Service.Observed().Max())
	}
}

// TestAClientWaitsForItsWorker: clients are free to send at 30, and the worker comes to some of
// them only at 40. That is part of their response time, or fewer commands would be in flight than
// there are clients.
func TestAClientWaitsForItsWorker(t *testing.T) {
	b := newBed(t, Options{Sessions: 4, Burst: 3})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	if wake := b.turn(0); wake != 0 {
		t.Fatalf("a client is ready, and the next turn is at %d", wake)
	}
	b.turn(0)
	for _, c := range b.expect(1, 4) {
		b.done(c)
	}
	b.turn(30)
	b.turn(40)
	for _, c := range b.expect(1, 4) {
		b.done(c)
	}
	b.Control.Stop(100) // so that no unanswered commands are left
	b.turn(100)
	l := b.Ledger(10_000)
	if l.Acknowledged != 8 || l.Response.Observed().Max() != 70 || l.Response.Observed().Mean() != (30+70)/2 || l.Service.Observed().Mean() != (4*30+3*70+60)/8. {
		t.Fatalf("%d acknowledged, response %v (mean %v), service mean %v", l.Acknowledged, l.Response.Observed().Max(), l.Response.Observed().Mean(), l.Service.Observed().Mean())
	}
}

func TestAWindowIsCountedFromItsOldest(t *testing.T) {
	b := newBed(t, Options{Sessions: 1, Inflight: 3})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	got := b.expect(1, 3)
	b.done(got[1])
	b.done(got[2])
	b.turn(1)
	b.expect(1, 0) // number 3 would be three away from number 0
	b.done(got[0])
	b.turn(2)
	if next := b.expect(1, 3); next[0].Seq != 3 || next[2].Seq != 5 {
		t.Fatalf("then %+v", next)
	}
}

func TestAnswersInAnyOrderFindTheirCommands(t *testing.T) {
	for _, inflight := range []int{1, 3, 7, command.WindowSize} {
		b := newBed(t, Options{Sessions: 3, Inflight: inflight, RetryAfter: 1 << 40})
		b.Control.Start(0, 10_000)
		b.serving(1, 1)
		b.turn(0)
		rng := rand.New(rand.NewPCG(1, uint64(inflight)))
		var open []command.Command
		sent := map[uint64]smr.Time{}
		for range 2000 {
			for _, c := range b.received(1) {
				open, sent[c.ID()] = append(open, c), b.now
			}
			i := rng.IntN(len(open))
			c := open[i]
			open = slices.Delete(open, i, i+1)
			b.done(c)
			b.turn(b.now + 1)
			if got, want := b.streak.first, sent[c.ID()]; got != want || b.ledger.Superfluous > 0 {
				t.Fatalf("%d in flight: the answer to %+v, sent at %d, counts from %d; %d superfluous", inflight, c, want, got, b.ledger.Superfluous)
			}
		}
	}
}

func TestAnOpenLoopDoesNotWaitForAnswers(t *testing.T) {
	b := newBed(t, Options{Sessions: 4, Rate: 1e9 / 100, Arrival: "constant", RetryAfter: 4000}) // one every 100
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	if wake := b.turn(0); wake != 100 {
		t.Fatalf("wakes at %d for an arrival at 100", wake)
	}
	b.turn(350) // late: 100, 200 and 300 are due
	got := b.expect(1, 4)
	b.turn(399)
	b.turn(720) // 400 to 700 find no client
	for i := range got {
		b.done(got[i])
	}
	b.turn(800)
	b.expect(1, 4)
	b.Control.Halt(1450)
	l := b.Ledger(1000)
	// Answered at 800: intended at 0, 100, 200, 300. Sent at 800: 400 to 700. Then 800 and
	// 900 have not found a client. The unanswered ones have waited until 1450.
	if l.Acknowledged != 4 || l.Response.Observed().Max() != 1050 || l.Response.Observed().Min() != 500 || l.Response.Unanswered.Min() != 550 || l.TimedOut != 2 || l.Issued != 10 {
		t.Fatalf("%+v, response %v to %v", l, l.Response.Observed().Min(), l.Response.Observed().Max())
	}
}

// TestRecentClients: arrivals go to the client that was free last, or to one after another.
func TestRecentClients(t *testing.T) {
	for recent, want := range map[bool][]uint32{false: {0, 1, 2, 3, 0, 1}, true: {3, 3, 3, 3, 3, 3}} {
		b := newBed(t, Options{Sessions: 4, Inflight: 2, Rate: 1e9 / 100, Arrival: "constant", Recent: recent})
		b.serving(1, 1)
		b.Control.Start(0, 10_000)
		var got []uint32
		for at := smr.Time(0); at < 600; at += 100 {
			b.turn(at)
			for _, c := range b.received(1) {
				got = append(got, c.Session)
				b.done(c)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("recent %v: sessions %v, want %v", recent, got, want)
		}
	}
}

// TestWhatIsDueIsOutstanding: an arrival intended before the end is not forgotten
// because the worker has not woken up for it yet.
func TestWhatIsDueIsOutstanding(t *testing.T) {
	b := newBed(t, Options{Sessions: 4, Rate: 1e9 / 100, Arrival: "constant"})
	b.serving(1, 1)
	b.Control.Start(0, 150)
	if n := b.Outstanding(); n == 0 {
		t.Fatal("nothing outstanding before the first turn")
	}
	b.turn(0)
	b.done(b.expect(1, 1)[0])
	b.turn(50)
	if n := b.Outstanding(); n != 1 {
		t.Fatalf("%d outstanding, with an arrival at 100 to come", n)
	}
	b.turn(110)
	b.done(b.expect(1, 1)[0])
	b.turn(120)
	if n := b.Outstanding(); n != 0 {
		t.Fatalf("%d outstanding at the end", n)
	}
}

func TestANewLeaderGetsEverythingThatIsOpen(t *testing.T) {
	b := newBed(t, Options{Sessions: 3})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	got := b.expect(1, 3)
	b.done(got[0])
	b.serving(3, 2)
	b.turn(10)
	b.expect(3, 3) // two again, and the next of the one that is done
	b.serving(2, 1)
	b.turn(20)
	b.expect(2, 0) // an old term
	if l := b.Record().Ledger; l.Retried != 2 || len(l.Terms) != 1 {
		t.Fatalf("%+v", l)
	}
}

func TestTheFirstCommitOfATermIsOfACommandSentToItsLeader(t *testing.T) {
	b := newBed(t, Options{Sessions: 2})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	old := b.expect(1, 2)
	b.serving(2, 7)
	b.turn(50)
	fresh := b.expect(2, 2)
	b.done(fresh[0])
	b.turn(60)
	b.done(old[1])
	b.turn(70)
	l := b.Record().Ledger
	want := []FirstCommit{{7, 2, 60}}
	if len(l.Terms) != 1 || l.Terms[0] != want[0] {
		t.Fatalf("%+v, want %+v", l.Terms, want)
	}
}

func TestARefusalIsFollowedToTheLeader(t *testing.T) {
	b := newBed(t, Options{Sessions: 2})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	b.expect(1, 2)
	b.say(command.Answer{Status: command.NotLeader, From: 1, Node: 3})
	b.turn(10)
	b.expect(3, 2)
	b.say(command.Answer{Status: command.NotLeader, From: 3})
	b.turn(20)
	for node := 1; node <= 3; node++ {
		b.expect(node, 0) // nobody knows a leader
	}
	if l := b.Ledger(10_000); l.Refused != 2 || l.Unknown != 0 {
		t.Fatalf("%+v", l)
	}
	b.turn(500) // the scan tries somebody
	if n := len(b.received(1)) + len(b.received(2)) + len(b.received(3)); n != 2 {
		t.Fatalf("%d commands sent after a silence", n)
	}
}

func TestSilenceMovesALeaderlessRouteOn(t *testing.T) {
	b := newBed(t, Options{Sessions: 2, Routing: smr.ToAny})
	b.Control.Start(0, 10_000)
	wake := b.turn(0)
	b.expect(1, 2)
	for b.now < 399 {
		wake = b.turn(min(wake, 399))
		b.expect(1, 0)
	}
	b.turn(wake)
	probe := b.expect(2, 1)[0]
	b.say(command.Answer{From: 2, Session: probe.Session, Seq: probe.Seq})
	for b.Control.Stop(b.now); b.now < 500; {
		b.turn(b.now + 10)
	}
	if got := b.expect(2, 1)[0]; got == probe {
		t.Errorf("replica 2 got the probe again instead of the other command")
	}
}

// TestSilenceIsProbedWithBackOff checks that the times of the probes do not depend on the routing, and
// that a new leader resets them.
func TestSilenceIsProbedWithBackOff(t *testing.T) {
	for _, leaderless := range []bool{true, false} {
		b := newBed(t, Options{Sessions: 1, Routing: smr.RoutingOf(leaderless, false)})
		if !leaderless {
			b.serving(1, 1)
		}
		b.Control.Start(0, 100)
		sent := func(until smr.Time) (at []smr.Time) {
			for ; b.now < until; b.turn(b.now + 1) {
				for node := 1; node <= 3; node++ {
					if len(b.received(node)) > 0 {
						at = append(at, b.now)
					}
				}
			}
			return at
		}
		b.turn(0)
		if got, want := sent(10_000), []smr.Time{0, 400, 800, 1333, 2221, 3701, 6168}; !slices.Equal(got, want) {
			t.Errorf("sent at %v, want %v", got, want)
		}
		if !leaderless {
			b.serving(2, 2)
			if got, want := sent(11_000), []smr.Time{10_001, 10_401, 10_801}; !slices.Equal(got, want) {
				t.Errorf("to a new leader at %v, want %v", got, want)
			}
		}
	}
}

// TestSilenceAfterSlowAnswers checks that the first probe waits for about eight times the usual interval
// between responses, however short RetryAfter is.
func TestSilenceAfterSlowAnswers(t *testing.T) {
	b := newBed(t, Options{Sessions: 3, Routing: smr.ToAny})
	b.Control.Start(0, 1_000_000)
	b.turn(0)
	for range 20 {
		at := b.now
		for node := range b.boxes {
			for _, c := range b.received(node + 1) {
				b.done(c)
			}
		}
		b.turn(at + 10_000)
	}
	last := b.now
	for node := range b.boxes {
		b.received(node + 1)
	}
	again := 0
	for ; again == 0 && b.now < last+100_000; b.turn(b.now + 1) {
		for node := range b.boxes {
			again += len(b.received(node + 1))
		}
	}
	if waited := b.now - last; again != 1 || waited < 70_000 || waited > 80_000 {
		t.Errorf("%d commands were sent again after %d, want one after 70000 to 80000", again, waited)
	}
}

// TestReplicasThatAreDownForGood: when two of seven never answer, every command comes
// to one of the others. Their answers take a while, each another while.
func TestReplicasThatAreDownForGood(t *testing.T) {
	seeds := uint64(24)
	if testing.Short() {
		seeds = 4
	}
	for _, down := range [][2]int{{1, 2}, {3, 6}, {5, 7}} {
		for seed := range seeds {
			downForGood(t, down[0], down[1], seed)
		}
	}
}

func downForGood(t *testing.T, one, two int, seed uint64) {
	t.Helper()
	const retry, patience = 400, 60 * 400
	rng := rand.New(rand.NewPCG(seed, 0))
	b := newBedOf(t, 7, Options{Sessions: 1 + rng.IntN(8), Inflight: 1 + rng.IntN(4), RetryAfter: retry, Routing: smr.ToAny, Spread: seed%2 == 1})
	b.Control.Start(0, 1<<40)
	type answer struct {
		at   smr.Time
		from int
		command.Command
	}
	slow := 1 + rng.IntN(800)
	var due []answer
	open := map[[2]uint64]smr.Time{} // since when
	for now := smr.Time(0); now < 4*patience; now += 20 {
		left := due[:0]
		for _, d := range due {
			if d.at > now {
				left = append(left, d)
				continue
			}
			b.say(command.Answer{Session: d.Session, Seq: d.Seq, From: uint32(d.from)})
			delete(open, [2]uint64{uint64(d.Session), d.Seq})
		}
		due = left
		b.turn(now)
		for node := 1; node <= 7; node++ {
			for _, c := range b.received(node) {
				if id := [2]uint64{uint64(c.Session), c.Seq}; open[id] == 0 {
					open[id] = now + 1
				}
				if node != one && node != two {
					due = append(due, answer{now + 20 + smr.Time(rng.IntN(slow)), node, c})
				}
			}
		}
		for id, since := range open {
			if now-since > patience {
				t.Fatalf("replicas %d and %d down, seed %d: at %d command %d of session %d has been asked for since %d and has no answer from the others", one, two, seed, now, id[1], id[0], since-1)
			}
		}
	}
}

func TestSpreadBeginsEverywhere(t *testing.T) {
	b := newBed(t, Options{Sessions: 6, Routing: smr.ToAny, Spread: true})
	b.Control.Start(0, 10_000)
	b.turn(0)
	for node := 1; node <= 3; node++ {
		b.expect(node, 2)
	}
}

func TestLostCommandsAreSentAgain(t *testing.T) {
	b := newBed(t, Options{Sessions: 3})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	first := b.expect(1, 3)
	b.done(first[2])
	b.say(command.Answer{Status: command.Lost, From: 1})
	b.Control.Stop(5)
	b.turn(10)
	b.turn(10 + b.RetryAfter/32)
	again := b.expect(1, 2)
	if again[0] != first[0] || again[1] != first[1] {
		t.Fatalf("sent again %+v, were %+v", again, first)
	}
}

func TestLateAnswersCountInLatencyNotInGoodput(t *testing.T) {
	b := newBed(t, Options{Sessions: 1})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	c := b.expect(1, 1)[0]
	b.done(c)
	b.done(c) // answered twice, as a retried command may be
	b.Control.Stop(1001)
	b.turn(1001)
	l := b.Ledger(10_000)
	if l.Late != 1 || l.Throughput != 1 || l.Goodput != 0 || l.Response.Observed().Count() != 1 || l.Superfluous != 1 {
		t.Fatalf("%+v", l)
	}
}

// TestAnAnswerIsNoOlderThanItIs: what comes after a turn has begun and is taken in it does
// not count from when the turn began.
func TestAnAnswerIsNoOlderThanItIs(t *testing.T) {
	b := newBed(t, Options{Sessions: 1})
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	b.done(b.expect(1, 1)[0])
	b.now = 30
	b.Turn(20)
	if l := b.Ledger(10_000); l.Response.Observed().Max() != 30 {
		t.Fatalf("answered after %d, want 30", l.Response.Observed().Max())
	}
}

// TestAStallIsUnavailableToWhatWasDueInIt: a worker that stood still with the cluster had
// nothing open before; what was due meanwhile found no service all the same.
func TestAStallIsUnavailableToWhatWasDueInIt(t *testing.T) {
	b := newBed(t, Options{Sessions: 64, Rate: 1e9 / 100, Arrival: "constant"}) // one every 100
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	for _, at := range []smr.Time{0, 100, 200, 3000, 3100} {
		b.turn(at)
		for _, c := range b.received(1) {
			b.done(c)
		}
		b.turn(at + 10)
	}
	if got := measure.NewOutages(measure.Gap{To: 3110}, b.Gaps).Longest(); got != 3010-300 {
		t.Fatalf("unavailable for %d, want %d: from the arrival at 300 to the answer at 3010", got, 3010-300)
	}
}

// TestInFlightIsWhatServiceTimeCounts: commands without a replica are not in flight, so that
// the average is throughput times mean service time.
func TestInFlightIsWhatServiceTimeCounts(t *testing.T) {
	b := newBed(t, Options{Sessions: 3})
	b.Control.Start(0, 10)
	b.turn(0)
	b.serving(1, 1)
	b.turn(15)
	for _, c := range b.expect(1, 3) {
		b.done(c)
	}
	b.turn(40)
	l := b.Ledger(10)
	if got, want := l.InFlight.Mean(100)*100, l.Service.Observed().Mean()*float64(l.Service.Observed().Count()); got != want || want != 75 {
		t.Fatalf("in flight for %g altogether, served for %g, want 75", got, want)
	}
}

func TestAHistoryForgetsWholeKeysFirst(t *testing.T) {
	h := NewHistory(&Options{Keys: 16}, 100)
	for i := range 1000 {
		h.Add(Operation{Key: uint32(i%16) + 1, Call: smr.Time(i), Return: smr.Time(i + 1)})
	}
	if len(h.Operations) > 100 || h.Sample.Keys == 0 || !h.Sample.Whole() {
		t.Fatalf("%d operations, %+v", len(h.Operations), h.Sample)
	}
	count := map[uint32]int{}
	for _, o := range h.Operations {
		count[o.Key]++
	}
	for k, n := range count {
		if n != (1000+16-int(k))/16 {
			t.Errorf("key %d: %d operations of %d", k, n, (1000+16-int(k))/16)
		}
	}
}

// TestAHistoryIsOfTheWholeRun: of a single key a full history has whole slices of time, from
// the beginning to the end.
func TestAHistoryIsOfTheWholeRun(t *testing.T) {
	const each = 10 // operations in a slice
	h := NewHistory(&Options{Keys: 1}, 100)
	for i := range smr.Time(1000) {
		h.Add(Operation{Key: 1, Call: i * Slice / each, Return: i*Slice/each + 1})
	}
	count := map[smr.Time]int{}
	for _, o := range h.Operations {
		count[o.Call/Slice]++
	}
	if want := (Sample{Slices: 15}); h.Sample != want || len(count) != 7 {
		t.Fatalf("%+v, slices %v", h.Sample, count)
	}
	for i, n := range count {
		if i%16 != 0 || n != each {
			t.Errorf("slice %d has %d operations, want %d", i, n, each)
		}
	}
	at := NewHistory(&Options{Keys: 1}, 100)
	for range 1000 {
		at.Add(Operation{Key: 1})
	}
	if len(at.Operations) != 100 || at.Sample.Whole() {
		t.Errorf("all at once: %d operations, %+v", len(at.Operations), at.Sample)
	}
}

func TestSteadyStateAllocatesNothing(t *testing.T) {
	b := newBed(t, Options{Sessions: 64, Inflight: 4, Size: 100})
	b.serving(1, 1)
	b.Control.Start(0, 1<<40)
	var answers []byte
	round := func() {
		b.turn(b.now + 1)
		answers = answers[:0]
		for data := b.boxes[0].Swap(); len(data) > 0; {
			c, n, _ := command.Next(data)
			data = data[n:]
			answers = command.Answer{Session: c.Session, Seq: c.Seq}.Append(answers)
		}
		b.Answers.Append(answers, nil)
	}
	for range 100 {
		round()
	}
	if n := testing.AllocsPerRun(500, round); n != 0 {
		t.Fatalf("%v allocations a turn", n)
	}
}
