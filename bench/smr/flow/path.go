package flow

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// The first and the lowest estimate of a path's capacity, in bytes per second.
const firstPathRate, minPathRate = 1 << 20, 4 << 10

// freePathRate is the estimate for a link without a bandwidth limit, in bytes per second.
const freePathRate = 1 << 36

// targetsBetweenPauses limits the capacity that [Path.verify] wastes to about one percent.
const targetsBetweenPauses = 40

// Path estimates the queue on a node's link to one peer, which all of its groups share; see the package
// documentation. Create it with [NewPath].
type Path struct {
	target  smr.Time // the queueing delay to aim for on a short route
	timeout smr.Time // a peer that has echoed nothing for this long is silent

	rate    int64    // the estimated capacity in bytes per second
	maxRate int64    // the upper bound of rate
	free    bool     // the link has no bandwidth limit, so any queue on it is temporary
	known   bool     // rate comes from the configuration or from a full link, and is not merely a lower bound
	queued  smr.Time // the queueing delay of the last echo
	idleAt  smr.Time // when the link will have sent everything at that rate
	checkAt smr.Time // the first echo after this time corrects idleAt
	limited bool     // something has had to wait since the queue was last short

	marks    fifo.Queue[mark] // those without an echo, oldest first; at most maxHistory
	number   uint16           // of the last mark
	markedAt smr.Time         // when it was sent
	next     mark             // what has been sent since

	base     smr.Time // the one-way delay without a queue, plus the offset between the clocks; Never if unknown
	trip     smr.Time // the shortest round trip; 0 if unknown
	received uint32   // of the last echo
	leftAt   smr.Time // when the frame of the last echo left the queue
	interval rate     // the bytes delivered in the current interval, and the time that they took at most
	previous int64    // the delivery rate of the interval before; 0 if there was none
	long     longQueue

	pausedAt    smr.Time // the start of the last pause; see verify
	pausedUntil smr.Time // its end
	verifying   bool     // no frame from after that pause has been echoed
	sentInPause int      // the bytes of the messages that never wait, such as acknowledgements and heartbeats
	leastQueued smr.Time // the lowest queueing delay since the last verification
	mostAwaited smr.Time // the highest delay at which a waiting sender would have continued since then
	roomAt      smr.Time // when a frame last found a shorter queue than that, outside a pause
}

// mark describes a numbered frame.
type mark struct {
	sentAt smr.Time
	burst  int      // the bytes sent at that instant, up to the end of the frame
	bytes  int      // the bytes sent since the previous mark
	since  smr.Time // when the first of those was sent
}

// longQueue holds the estimates at the time when the delay exceeded the target, or when it last rose
// further. It is zero while the delay is below the target.
type longQueue struct {
	delay smr.Time
	rate  int64
	since smr.Time
}

// Echo is a peer's report of the last numbered frame that it has received.
type Echo struct {
	Number   uint16
	Received uint32   // the bytes of all frames up to that one; it wraps around
	At       smr.Time // when the frame arrived, on the peer's clock
}

// NewPath returns the estimator for one peer of a node with the given configuration.
func NewPath(cfg *smr.Config) Path { return newPath(cfg, false) }

// NewFreePath is like [NewPath] for a link that is known to have no bandwidth limit.
func NewFreePath(cfg *smr.Config) Path { return newPath(cfg, true) }

func newPath(cfg *smr.Config, free bool) Path {
	p := Path{
		target:  max(min(cfg.Heartbeat, cfg.ElectionMin-cfg.Heartbeat)/2, minTarget),
		timeout: cfg.ElectionMax, rate: firstPathRate, maxRate: math.MaxInt64, base: smr.Never,
	}
	if cfg.Bandwidth > 0 {
		p.rate = cfg.Bandwidth
		p.maxRate = cfg.Bandwidth
		p.known = true
	} else if free {
		p.rate = freePathRate
		p.free = true
	}
	return p
}

// Capacity returns the estimate in bytes per second, or math.MaxInt64 if no limit has been found.
func (p *Path) Capacity() int64 {
	if !p.known || p.free {
		return math.MaxInt64
	}
	return p.rate
}

// Probing reports whether the link may be faster than the estimate, because it shows no queue.
func (p *Path) Probing() bool { return p.rate < p.maxRate && p.queued <= p.Target()/4 }

// Reset forgets the frames in flight and the peer's clock. Call it when the connection changes.
func (p *Path) Reset() {
	p.marks.Clear()
	p.base = smr.Never
	p.long = longQueue{}
}

// Target returns the queueing delay to aim for. It grows with the length of the route, as jitter does.
func (p *Path) Target() smr.Time { return p.target + min(p.trip/8, p.target) }

// Room returns how many bytes may be sent now before the queue reaches the given delay.
func (p *Path) Room(now, delay smr.Time) int {
	if now < p.pausedUntil {
		return 0
	}
	queued := max(p.idleAt-now, 0)
	return scale(p.rate, max(delay-queued, 0), smr.Time(time.Second))
}

// Window returns how many bytes an idle link has room for.
func (p *Path) Window() int { return scale(p.rate, p.Target(), smr.Time(time.Second)) }

// Await records that something waits for room, and returns OpensAt.
func (p *Path) Await(delay smr.Time) smr.Time {
	p.limited = true
	p.mostAwaited = max(p.mostAwaited, delay)
	return p.OpensAt(delay)
}

// OpensAt returns when there will be enough Room to be worth an iteration.
func (p *Path) OpensAt(delay smr.Time) smr.Time {
	return max(p.idleAt-delay+p.target/8, p.pausedUntil)
}

// Silent reports whether an echo is long overdue.
func (p *Path) Silent(now smr.Time) bool {
	return p.marks.Len() > 0 && now-p.marks.Front().sentAt > p.timeout
}

// NextMark reports whether the next frame, which has at least the given size, should be numbered.
func (p *Path) NextMark(now smr.Time, size int) (number uint16, due bool) {
	return p.number + 1, p.next.bytes+size >= minChunk || now-p.markedAt >= p.target/4
}

// Send records a frame. marked says whether it carries the number from NextMark.
func (p *Path) Send(now smr.Time, size int, marked bool) {
	if now < p.pausedUntil {
		p.sentInPause += size
	} else if p.idleAt-now < p.mostAwaited {
		p.roomAt = now
	}
	p.idleAt = max(p.idleAt, now) + p.Duration(size)
	m := &p.next
	if m.bytes == 0 {
		m.since = now
	}
	if m.sentAt != now {
		m.sentAt = now
		m.burst = 0
	}
	m.bytes += size
	m.burst += size
	if !marked {
		return
	}
	if p.marks.Len() == maxHistory {
		p.marks.Drop(1)
	}
	p.marks.Push(*m)
	p.number++
	p.markedAt = now
	m.bytes = 0
}

// Echoed updates the estimates. It ignores an outdated echo.
func (p *Path) Echoed(now smr.Time, e Echo) {
	covered := p.marks.Len() - int(p.number-e.Number)
	if covered <= 0 {
		return
	}
	m := p.marks.Pop()
	start := max(p.leftAt, m.since)
	sent := int64(m.bytes)
	for range covered - 1 {
		m = p.marks.Pop()
		sent += int64(m.bytes)
	}
	trip := max(now-m.sentAt, 1)
	if p.trip == 0 || trip < p.trip {
		p.trip = trip
	}
	p.base = min(p.base, e.At-m.sentAt)
	queued := min(max(e.At-m.sentAt-p.base, 0), trip)
	p.leftAt = m.sentAt + queued
	p.interval.bytes += min(int64(e.Received-p.received), sent)
	p.interval.period += max(p.leftAt-start, 0)
	p.received = e.Received
	p.adjust(now, queued, m.burst)
	p.verify(now, &m, queued, int(sent))
	if now >= p.checkAt || p.marks.Len() == 0 {
		p.checkAt = now + p.target/8
		p.predict()
	}
}

// adjust updates the rate after a burst of the given size has left the queue with the given delay.
func (p *Path) adjust(now, queued smr.Time, burst int) {
	target := p.Target()
	p.queued = queued
	if p.free && p.Probing() {
		p.rate = freePathRate
	}
	if queued <= target {
		p.long = longQueue{}
		p.limited = false
		// Jitter can hide a part of the time that the burst took.
		p.setRate(max(p.rate, rate{int64(burst), queued + target/8}.perSecond()))
	} else if p.long.delay == 0 {
		p.long = longQueue{queued, p.rate, now}
	}
	if p.interval.period < target {
		return
	}
	// One interval proves nothing, because it may contain a pause of the peer or the backlog after one.
	latest := p.interval.perSecond()
	low := min(latest, p.previous)
	high := max(latest, p.previous)
	p.previous = latest
	p.interval = rate{}
	switch {
	case queued <= target/4:
		p.setRate(max(p.rate, low+low/2))
	case queued <= target:
		p.setRate(max(p.rate, low))
	case queued > p.long.delay+target/2:
		p.setRate(high)
		p.known = true
		p.long = longQueue{queued, p.rate, now}
	case p.limited: // Otherwise the delivery rate may merely be the load.
		p.setRate(high)
		p.known = true
	}
}

// verify distinguishes a queue from a route that has become slower. If the delay stays long, it pauses
// the senders until their data has left the queue. echoed is the number of bytes since the previous echo.
func (p *Path) verify(now smr.Time, m *mark, queued smr.Time, echoed int) {
	target := p.Target()
	p.leastQueued = min(p.leastQueued, queued)
	if p.verifying && m.sentAt >= p.pausedUntil {
		p.verifying = false
		if route := p.routeDelay(queued, echoed); route > target/2 {
			p.base += route
			p.leftAt -= route
			p.rate = max(p.rate, p.long.rate)
			p.long = longQueue{}
		}
		p.leastQueued = smr.Never
		p.mostAwaited = target
		return
	}
	// The length of a pause rests on the estimate of the capacity, which a slower route makes far too low.
	drained := m.sentAt > p.pausedAt || p.marks.Len() == 0
	if p.verifying && drained {
		p.pausedUntil = min(p.pausedUntil, now+target/2)
	}
	lasting := p.long.delay != 0 && m.sentAt > p.long.since+p.long.delay+4*target
	if lasting && p.limited && now > p.pausedUntil+targetsBetweenPauses*target {
		p.verifying = true
		p.pausedAt = now
		p.sentInPause = 0
		p.pausedUntil = max(p.idleAt, now+min(queued, p.timeout)) + target/2
	}
}

// routeDelay returns how much of the delay of the first echo after a pause belongs to the route. Its frame may have
// waited behind everything that was sent since the pause began.
func (p *Path) routeDelay(queued smr.Time, echoed int) smr.Time {
	// A slower route can lower the estimate of the capacity until those bytes seem to explain any delay, and the
	// senders would then wait forever. A delay that they cannot have caused therefore counts in full.
	excess := p.leastQueued - p.mostAwaited
	sendersStarve := p.pausedAt-p.roomAt > targetsBetweenPauses/2*p.target
	if excess > p.Target() || (excess > 0 && sendersStarve) {
		return p.leastQueued
	}
	capacity := max(p.rate, p.long.rate)
	added := smr.Time(int64(p.sentInPause) * int64(time.Second) / capacity)
	leftOver := max(added-p.Target()/2, 0) // The pause outlasts the earlier data by that much.
	return queued - leftOver - p.Duration(echoed)
}

// predict computes idleAt from the last echo and the frames that were sent after it.
func (p *Path) predict() {
	p.idleAt = p.leftAt
	for _, m := range p.marks.Items() {
		p.idleAt = max(p.idleAt, m.sentAt) + p.Duration(m.bytes)
	}
	p.idleAt += p.Duration(p.next.bytes)
}

func (p *Path) setRate(rate int64) { p.rate = min(max(rate, minPathRate), p.maxRate) }

// Duration returns how long the given bytes occupy the link.
func (p *Path) Duration(bytes int) smr.Time {
	return smr.Time(int64(bytes) * int64(time.Second) / p.rate)
}
