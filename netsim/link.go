package netsim

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// Link describes the delay and the faults of one directed link. The zero value is a perfect
// link. Probabilities are in [0, 1] and independent of each other.
type Link struct {
	Cut       bool    // all frames are dropped
	Delay     Dist    // one-way delay
	Loss      float64 // probability that a frame is lost
	Duplicate float64 // probability that a frame arrives twice in a row
	Reorder   float64 // probability that a frame or its copy gets an extra delay and may be overtaken
	Bandwidth int64   // bytes per second; 0 = unlimited
	Queue     int64   // bytes that may wait for bandwidth before frames are dropped; 0 = DefaultQueue
}

// DefaultQueue is the default number of bytes that may wait for bandwidth. On a slow link,
// the default is the amount that can be sent within maxWait. Queued frames delay later
// ones, so 16 MiB at 100 kB/s would block the link for minutes. For the same
// reason, a frame that would take longer than maxSend to transmit is dropped.
const (
	DefaultQueue = 16 << 20
	maxWait      = 5 * smr.Time(time.Second)
	maxSend      = 10 * smr.Time(time.Second)
)

// minReorderSpan is the minimum range from which the extra delay of a reordered frame is
// drawn. Without it, a link without delay would never reorder.
const minReorderSpan = smr.Time(time.Millisecond)

// Validate returns an error if a field of the link is invalid.
func (l *Link) Validate() error {
	for _, p := range [...]float64{l.Loss, l.Duplicate, l.Reorder} {
		if !(p >= 0 && p <= 1) { // NaN too
			return errors.New("netsim: a probability must be between 0 and 1")
		}
	}
	if l.Bandwidth < 0 || l.Queue < 0 {
		return errors.New("netsim: bandwidth and queue must not be negative")
	}
	return l.Delay.Validate()
}

// Perfect reports whether the link has no delay, no bandwidth limit and no faults.
func (l *Link) Perfect() bool {
	return !l.Cut && l.Delay.Base == 0 && l.Delay.Spread == 0 &&
		l.Loss == 0 && l.Duplicate == 0 && l.Reorder == 0 && l.Bandwidth == 0
}

// TakesTime reports whether frames arrive later than they were sent.
func (l *Link) TakesTime() bool { return l.Delay.Base > 0 || l.Bandwidth > 0 }

// Fate is the outcome of sending one frame. Copies is the number of copies that arrive, and
// copy i arrives at Due[i]. If Copies is 0, Dropped gives the reason. Later frames may
// overtake a copy that is marked as Reordered.
type Fate struct {
	Copies    int
	Due       [2]smr.Time
	Reordered [2]bool
	Dropped   Reason

	Delay  smr.Time // the delay that was drawn
	Waited smr.Time // how much longer the frame takes because it must not overtake an earlier one

	To           smr.NodeID // the receiver, if the bandwidth is limited
	Transmission smr.Time   // how long the frame occupies the link

	// BufferWait is how long a TCP connection would need for the bytes of the frame that exceed [TCPBuffer] in
	// the current round trip. It does not delay the frame.
	BufferWait smr.Time
}

// Line applies a Link to the frames of one directed link. It holds the link's random number
// generator and timing state. It is not safe for concurrent use.
type Line struct {
	link Link
	to   smr.NodeID
	pcg  rand.PCG
	rng  *rand.Rand
	free smr.Time // when the sender finishes transmitting the queued bytes
	last smr.Time // when the last in-order frame is due

	roundEnd   smr.Time // when the current round trip ends
	roundBytes int64    // the bytes that were sent in it
}

// NewLine returns a perfect line. Its random decisions depend only on seed, from, to and
// the frames sent over it.
func NewLine(seed uint64, from, to smr.NodeID) *Line {
	l := &Line{to: to}
	l.pcg.Seed(seed, uint64(from)<<32|uint64(to))
	l.rng = rand.New(&l.pcg)
	return l
}

// Set changes the link for future frames, which do not overtake those in flight. It leaves
// the times of queued frames as they are; [Network.SetLink] also applies a new bandwidth to
// those. Set panics if the link is not valid.
func (l *Line) Set(link Link) {
	if err := link.Validate(); err != nil {
		panic(err)
	}
	l.link = link
	if link.Bandwidth == 0 {
		l.free = 0
	}
}

// change is like Set, but the bytes that are still queued at now leave at the new bandwidth.
// The caller must move the arrival times of their frames.
func (l *Line) change(now smr.Time, link Link) {
	if from := l.link.Bandwidth; from != link.Bandwidth && l.free > now {
		sent := min(l.last, l.free)
		l.last += rescale(now, sent, from, link.Bandwidth) - sent
		l.free = rescale(now, l.free, from, link.Bandwidth)
	}
	l.Set(link)
}

// rescale returns when a transmission that would end at sent ends instead, if the bandwidth
// changes at now. A bandwidth of 0 is unlimited.
func rescale(now, sent smr.Time, from, to int64) smr.Time {
	switch {
	case sent <= now || from == to || from <= 0:
		return sent
	case to == 0:
		return now
	}
	return now + smr.Time(min(float64(sent-now)*float64(from)/float64(to), float64(maxDelay)))
}

// Link returns the link that was last set.
func (l *Line) Link() Link { return l.link }

// Clear reports whether the link is perfect and no in-order frame is still in flight at
// now. A new frame may then be delivered immediately.
func (l *Line) Clear(now smr.Time) bool { return l.last <= now && l.link.Perfect() }

// Send decides what happens to a frame of size bytes that is sent at now.
func (l *Line) Send(now smr.Time, size int) (f Fate) {
	l.decide(&f, now, size)
	return f
}

// decide is [Line.Send] without a copy of the result. f must be zero.
func (l *Line) decide(f *Fate, now smr.Time, size int) {
	k := &l.link
	if k.Cut {
		f.Dropped = DropCut
		return
	}
	if k.Loss > 0 && l.rng.Float64() < k.Loss {
		f.Dropped = DropLost
		return
	}
	sent := now
	if k.Bandwidth > 0 {
		sent = max(now, l.free)
		queue := float64(k.Queue)
		if queue == 0 {
			queue = min(DefaultQueue, float64(maxWait)/1e9*float64(k.Bandwidth))
		}
		length := float64(size) / float64(k.Bandwidth) * 1e9
		waiting := float64(float64(sent-now) / 1e9 * float64(k.Bandwidth)) // the conversion prevents a fused multiply-add below
		if waiting > 0 && waiting+float64(size) > queue || length > float64(maxSend) {
			f.Dropped = DropFull
			return
		}
		sent += smr.Time(length)
		l.free = sent
		f.To, f.Transmission = l.to, smr.Time(length)
	}
	if sent >= l.roundEnd {
		l.roundEnd, l.roundBytes = sent+2*k.Delay.Base, 0
	}
	l.roundBytes += int64(size)
	if excess := min(int64(size), l.roundBytes-TCPBuffer); excess > 0 {
		f.BufferWait = max(smr.Time(float64(excess)/TCPBuffer*float64(2*k.Delay.Base))-f.Transmission, 0)
	}
	f.Copies = 1
	if k.Duplicate > 0 && l.rng.Float64() < k.Duplicate {
		f.Copies = 2
	}
	f.Delay = k.Delay.Sample(l.rng)
	due := sent + f.Delay
	inOrder := max(due, l.last)
	for i := range f.Copies {
		if k.Reorder > 0 && l.rng.Float64() < k.Reorder {
			span := max(k.Delay.Base, minReorderSpan)
			f.Due[i] = due + 1 + smr.Time(l.rng.Int64N(int64(span)))
			f.Reordered[i] = true
			continue
		}
		f.Due[i] = inOrder
		l.last, f.Waited = inOrder, inOrder-due
	}
}
