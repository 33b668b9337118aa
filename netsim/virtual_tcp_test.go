package netsim

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/netsim/internal/tcpmodel"
)

const (
	milli  = smr.Time(time.Millisecond)
	second = smr.Time(time.Second)
)

// tcpHost reads its port as soon as something arrives.
type tcpHost struct {
	Port
	arrived  smr.Time // when the last frame did
	up       bool
	changes  uint64 // how often up was reported
	onFrame  func(Mail)
	onChange func(id smr.NodeID, up bool)
}

func (h *tcpHost) Fire(now smr.Time, _ uint64) {
	h.PeerChanges(h.onChange)
	h.Poll(now)
	for m, ok := h.Next(); ok; m, ok = h.Next() {
		h.arrived = now
		h.onFrame(m)
	}
}

// tcpPair is a network of the nodes 1 and 2.
type tcpPair struct {
	*Sim
	net   *Virtual
	hosts [3]tcpHost
}

func newTCPPair(seed uint64, link Link) *tcpPair {
	w := &tcpPair{Sim: NewSim()}
	w.net = NewVirtual(w.Sim, seed, link)
	w.net.UseTCP()
	for id := smr.NodeID(1); id <= 2; id++ {
		h := &w.hosts[id]
		h.onFrame = func(Mail) {}
		h.onChange = func(_ smr.NodeID, up bool) { h.up, h.changes = up, h.changes+1 }
		w.open(id)
	}
	return w
}

func (w *tcpPair) open(id smr.NodeID) {
	h := &w.hosts[id]
	h.Port, _ = w.net.Open(id, NewTimer(w.Sim, h, 0))
}

func (w *tcpPair) wait(d smr.Time) { w.Run(w.Now() + d) }

func (w *tcpPair) setLinks(l Link) {
	w.net.SetLink(1, 2, l)
	w.net.SetLink(2, 1, l)
}

// send sends a frame that fills the given number of segments from node 1.
func (w *tcpPair) send(segments int) {
	w.hosts[1].Send(w.Now(), 2, 0, make([]byte, segments*tcpmodel.MSS-frameHeaderSize), nil)
}

// transfer returns how long such a frame takes, and then waits for its acknowledgement.
func (w *tcpPair) transfer(segments int) smr.Time {
	start := w.Now()
	w.send(segments)
	for w.hosts[2].arrived <= start {
		w.Step()
	}
	w.wait(100 * milli)
	return w.hosts[2].arrived - start
}

// bulk keeps the connection from node 1 full, and returns its bytes per second after the warm-up.
func (w *tcpPair) bulk(warmUp, length smr.Time) float64 {
	frame := make([]byte, 16<<10)
	send := func(Mail) { w.hosts[1].Send(w.Now(), 2, 0, frame, nil) }
	w.hosts[2].onFrame = send
	for range 2 * TCPBuffer / len(frame) {
		send(Mail{})
	}
	w.wait(warmUp)
	before := w.hosts[2].Stats().ReceivedBytes
	w.wait(length)
	return float64(w.hosts[2].Stats().ReceivedBytes-before) / time.Duration(length).Seconds()
}

func (w *tcpPair) stats() TCPStats {
	var stats [1]TCPStats
	w.hosts[1].Port.(TCPReporter).TCPStats([]smr.NodeID{2}, stats[:])
	return stats[0]
}

func wantNear(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	t.Logf("%s: %.4g, closed form %.4g", what, got, want)
	if !(math.Abs(got/want-1) <= tolerance) {
		t.Errorf("%s is not within %g%% of the closed form", what, 100*tolerance)
	}
}

// Slow start sends 10(2^n - 1) segments in n round trips.
func TestTCPSlowStart(t *testing.T) {
	for segments, rounds := range map[int]smr.Time{1: 1, 10: 1, 11: 2, 30: 2, 31: 3, 310: 5, 311: 6} {
		got := newTCPPair(1, Link{Delay: Constant(20 * milli)}).transfer(segments)
		if want := rounds*40*milli - 20*milli; got != want {
			t.Errorf("%d segments took %v, want %v", segments, got, want)
		}
	}
}

func TestTCPWindowDecays(t *testing.T) {
	w := newTCPPair(1, Link{Delay: Constant(20 * milli)})
	cold := w.transfer(300)
	if got := w.transfer(300); got != 20*milli {
		t.Errorf("a second transfer took %v, want one delay", got)
	}
	w.wait(3 * second)
	if got := w.transfer(300); got != cold {
		t.Errorf("a transfer after an idle time took %v, want %v", got, cold)
	}
	for range 40 {
		w.transfer(1)
	}
	if got := w.transfer(300); got != 20*milli {
		t.Errorf("a transfer after light traffic took %v, want one delay", got)
	}
}

func TestTCPThroughputUnderLoss(t *testing.T) {
	for _, c := range []struct{ rtt, loss float64 }{{0.04, 0.01}, {0.01, 0.001}, {0.2, 0.0001}} {
		w := newTCPPair(1, Link{Delay: Constant(smr.Time(c.rtt * 1e9 / 2)), Loss: c.loss})
		// The mean window is the larger of Reno's (Mathis et al.) and the cubic function's (RFC 9438, section 5.1).
		window := max(math.Sqrt(1.5/c.loss), 1.054*math.Pow(c.rtt/c.loss, 0.75))
		length := smr.Time(c.rtt * 5000 * 1e9)
		wantNear(t, fmt.Sprintf("throughput with %+v", c), w.bulk(length/10, length), window*tcpmodel.MSS/c.rtt, 0.3)
		s := w.stats()
		wantNear(t, "share of retransmissions", float64(s.Retransmitted)/float64(s.Segments), c.loss, 0.25)
		wantNear(t, "time limited by congestion", float64(s.Limited[TCPCongestion]), float64(w.Now()), 0.05)
	}
}

func TestTCPSendsOneBufferPerRoundTrip(t *testing.T) {
	w := newTCPPair(1, Link{Delay: Constant(50 * milli)})
	wantNear(t, "throughput", w.bulk(second, 3*second), TCPBuffer/0.1, 0.01)
	wantNear(t, "time limited by the buffer", float64(w.stats().Limited[TCPSendBuffer]), 3e9, 0.1)
}

func TestTCPFillsALimitedLink(t *testing.T) {
	w := newTCPPair(1, Link{Delay: Constant(10 * milli), Bandwidth: 1e6})
	wantNear(t, "throughput", w.bulk(second, 30*second), 1e6*tcpmodel.MSS/MTU, 0.01)
	wantNear(t, "time of transmission", float64(w.hosts[1].Stats().Transmitting[2]), float64(w.Now()), 0.01)
}

func TestTCPQueueFollowsTheBandwidth(t *testing.T) {
	w := newTCPPair(1, Link{Delay: Constant(10 * milli), Bandwidth: 1000})
	w.send(10)
	w.wait(5 * milli)
	w.setLinks(Link{Delay: Constant(10 * milli)})
	w.wait(second)
	if got := w.hosts[2].arrived; got != 15*milli {
		t.Errorf("the frame arrived at %v, want one delay after the limit ended", got)
	}
}

// A single segment is repeated by a probe after one timeout T, and then at 2T, 4T, 8T and 16T.
func TestTCPBacksOff(t *testing.T) {
	const delay, timeout = 10 * milli, 220 * milli
	for n := range 5 {
		w := newTCPPair(1, Link{Delay: Constant(delay), Cut: true})
		w.send(1)
		w.wait(timeout << n * 3 / 4)
		w.setLinks(Link{Delay: Constant(delay)})
		w.wait(5 * second)
		wantNear(t, fmt.Sprint("arrival of retry ", n+1), float64(w.hosts[2].arrived), float64(timeout<<n+delay), 0.02)
	}
}

func TestTCPRepairsLossWithoutATimeout(t *testing.T) {
	const delay = 10 * milli
	for name, c := range map[string]struct {
		lost, later int
		want        smr.Time
	}{
		"fast retransmission": {1, 3, 3 * delay},
		"tail loss probe":     {2, 0, 4*delay + 8*milli + 3*delay}, // The timer has a margin, and is rounded up.
	} {
		w := newTCPPair(1, Link{Delay: Constant(delay), Loss: 1})
		w.send(c.lost)
		w.wait(0)
		w.setLinks(Link{Delay: Constant(delay)})
		for range c.later {
			w.send(1)
		}
		w.wait(second)
		if got := w.hosts[2].arrived; got != c.want || w.stats().Retransmitted != uint64(c.lost) {
			t.Errorf("%s: the data arrived at %v, want %v; %+v", name, got, c.want, w.stats())
		}
	}
}

func TestTCPKeepsItsWindowAfterANeedlessTimeout(t *testing.T) {
	w := newTCPPair(1, Link{Delay: Constant(20 * milli)})
	w.transfer(300)
	w.net.SetLink(1, 2, Link{Delay: Constant(400 * milli)})
	w.transfer(300)
	if got, resent := w.transfer(300), w.stats().Retransmitted; got != 400*milli || resent != 2 {
		t.Errorf("a transfer took %v after %d retransmissions, want one delay after a probe and a timeout", got, resent)
	}
}

func TestTCPReconnectsAfterALongCut(t *testing.T) {
	link := Link{Delay: Constant(10 * milli)}
	w := newTCPPair(1, link)
	w.wait(60 * second)
	if s := w.stats(); !s.Up || s.Abandoned > 0 {
		t.Fatalf("an idle connection was given up: %+v", s)
	}
	w.setLinks(Link{Cut: true})
	receiver := w.net.ports.Get(2)
	for range 100 {
		w.send(1000)
		w.wait(100 * milli)
		if receiver.pending > TCPBuffer+overflowSize {
			t.Fatalf("%d bytes are queued", receiver.pending)
		}
	}
	w.wait(600 * second)
	if w.hosts[1].up || w.hosts[2].up || w.stats().Abandoned != 1 || receiver.pending != 0 || w.Len() > 10 {
		t.Fatalf("after the cut: %+v, %d bytes and %d events", w.stats(), receiver.pending, w.Len())
	}
	w.setLinks(link)
	w.wait(synTimeout + smr.Time(TCPRedialMax) + 40*milli)
	if !w.hosts[1].up || !w.hosts[2].up || w.transfer(1) != 10*milli {
		t.Error("the nodes have not reconnected")
	}
}

func TestTCPDoesNotAllocate(t *testing.T) {
	w := newTCPPair(1, Link{Delay: Constant(milli), Loss: 0.01})
	w.bulk(second, second)
	if n := testing.AllocsPerRun(20, func() { w.wait(100 * milli) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestTCPDeliversOnceAndInOrder(t *testing.T) {
	for _, seed := range sample.Seeds(sample.Size(10, 100)) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			first, again := runTCPStorm(t, seed), runTCPStorm(t, seed)
			if first != again {
				t.Error("the same seed gave different traffic")
			}
		})
	}
}

// runTCPStorm sends numbered frames in both directions under random faults and restarts. Of the frames that one
// connection accepts, a prefix must arrive, and all of them if it survives. It returns the trace.
func runTCPStorm(t *testing.T, seed uint64) uint64 {
	rng := rand.New(rand.NewPCG(seed, 0))
	w := newTCPPair(seed, Link{})
	w.net.SetTracing(true)
	w.net.MailBound = 1 << 20
	type sent struct{ number, connection uint64 }
	var (
		expected    [3][]sent // by sender
		count, gone uint64
		full        bool
	)
	w.net.Lost = func(_, _ smr.NodeID, why Reason, _, _ []byte) {
		gone++
		full = why == DropFull
	}
	for id := 1; id <= 2; id++ {
		w.hosts[id].onFrame = func(m Mail) {
			gone++
			number, queue := binary.LittleEndian.Uint64(m.Data), expected[m.From]
			i := slices.IndexFunc(queue, func(s sent) bool { return s.number == number })
			if i < 0 || i > 0 && queue[i-1].connection == queue[i].connection {
				t.Fatalf("frame %d was duplicated, reordered or follows a gap; expected %v", number, queue)
			}
			expected[m.From] = queue[i+1:]
		}
	}
	sometimes := func(most float64) float64 { return float64(rng.IntN(2)) * most * rng.Float64() }
	frame := make([]byte, 8+1<<17)
	for range 2000 {
		w.wait(smr.Time(rng.Int64N(1 << (10 + rng.IntN(21)))))
		id := smr.NodeID(1 + rng.IntN(2))
		h := &w.hosts[id]
		switch n := rng.IntN(500); {
		case n == 0:
			h.Close()
			h.up = false
			w.wait(smr.Time(sometimes(8e9)))
			w.open(id)
		case n < 15:
			delay := smr.Time(sometimes(1e8))
			w.net.SetLink(id, 3-id, Link{
				Cut: rng.IntN(10) == 0, Delay: Uniform(delay, delay/2), Bandwidth: int64(sometimes(1e6)),
				Loss: sometimes(0.3), Duplicate: sometimes(0.3), Reorder: sometimes(0.3),
			})
		default:
			count++
			full = false
			binary.LittleEndian.PutUint64(frame, count)
			h.Send(w.Now()+smr.Time(sometimes(1e6)), 3-id, 0, frame[:8+rng.IntN(1<<rng.IntN(18))], nil)
			if h.up && !full {
				expected[id] = append(expected[id], sent{count, h.changes})
			}
		}
	}
	w.setLinks(Link{})
	w.wait(30 * second)
	for id := 1; id <= 2; id++ {
		missing := slices.ContainsFunc(expected[id], func(s sent) bool { return s.connection == w.hosts[id].changes })
		if missing || !w.hosts[id].up {
			t.Errorf("node %d has no connection, or one that has not delivered %v", id, expected[id])
		}
	}
	if gone != count {
		t.Errorf("%d of %d frames have arrived or were reported as lost", gone, count)
	}
	return w.net.Trace()
}
