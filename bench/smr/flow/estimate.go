package flow

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// delay estimates how much of the round-trip time is spent in queues.
type delay struct {
	least  smr.Time // the shortest round trip; 0 if none was measured
	latest smr.Time // the last round trip; never below least
	queued smr.Time // the part of latest that is attributed to queueing; at most latest - least
	rising bool     // the last increase was larger than the step that a queue explains
	jump   smr.Time // the part of the last increase that was attributed to the path
	steady plateau  // zero unless the last sample found a long queue; see verify
	excess excess   // the same for expire
}

// plateau is a series of similar round-trip times.
type plateau struct {
	since  smr.Time
	rtt    smr.Time // the first of the series
	flight uint64   // the most bytes that were in flight when one of its messages was sent
}

// sample records a round-trip time and returns the queueing delay. A queue builds up one
// message at a time, so the part of an increase that exceeds maxStep is attributed to the path.
// If the next increase is also that large, both were caused by messages that are slow to send.
// The usual estimate, rtt - least, would treat a slower route as a queue that never drains.
func (d *delay) sample(rtt, maxStep smr.Time) (queued smr.Time) {
	if d.least == 0 || rtt < d.least {
		d.least = rtt
	}
	step := rtt - d.latest
	switch {
	case step <= maxStep:
		d.jump, d.rising = 0, false
	case d.rising:
		step += d.jump
		d.jump = 0
	default:
		d.jump, d.rising = step-maxStep, true
		step = maxStep
	}
	d.queued = min(max(d.queued+step, 0), rtt-d.least)
	d.latest = rtt
	return d.queued
}

// verify corrects the estimate after a sample that found a long queue, and returns it. If the sender's
// messages form that queue, fewer bytes in flight shorten it. If a quarter fewer have had no effect
// for a round trip, the path has become slower, and a smaller window would only reduce throughput.
func (d *delay) verify(now smr.Time, m *message) (queued smr.Time) {
	p := &d.steady
	flight := m.end - m.ackedBefore
	if change := d.latest - p.rtt; max(change, -change) > d.queued/8 {
		*p = plateau{since: now, rtt: d.latest}
	}
	p.flight = max(p.flight, flight)
	if m.sentAt > p.since && flight < p.flight*3/4 {
		d.queued = 0
		*p = plateau{}
	}
	return d.queued
}

// excess is a series of samples that all found a long queue.
type excess struct {
	trips  int      // the round trips that have begun since its first sample
	tripAt smr.Time // when the last of them began
	least  smr.Time // the shortest queueing delay of the series
}

// drainTrips is the number of round trips in which a smaller window must have drained a queue. That includes the
// time to measure the delivery rate, and to correct it once TCP has slowed down further.
const drainTrips = 8

// expire attributes a delay to the path if it has exceeded target for drainTrips round trips, and returns the
// estimate. Unlike verify, it works if the round trips vary widely, or if the window cannot shrink any further.
func (d *delay) expire(now smr.Time, m *message, target smr.Time) (queued smr.Time) {
	e := &d.excess
	switch {
	case d.queued <= target:
		*e = excess{}
	case e.trips == 0:
		*e = excess{trips: 1, tripAt: now, least: d.queued}
	case m.sentAt >= e.tripAt:
		e.trips++
		e.tripAt = now
	}
	e.least = min(e.least, d.queued)
	if e.trips > drainTrips {
		d.queued -= e.least
		*e = excess{}
	}
	return d.queued
}

// rate is a number of bytes per period.
type rate struct {
	bytes  int64
	period smr.Time
}

func (r rate) bytesIn(d smr.Time) int { return scale(r.bytes, d, max(r.period, 1)) }

func (r rate) perSecond() int64 { return int64(float64(r.bytes) / time.Duration(r.period).Seconds()) }

// meter measures the delivery rate of a busy link over consecutive intervals.
type meter struct {
	running  bool     // an interval has started; otherwise all fields are zero
	since    smr.Time // the start of the current interval
	acked    uint64   // the bytes that were acknowledged before it
	previous rate     // the rate in the last complete interval; zero during the first
}

// sample records that acked bytes have been acknowledged in total. At the end of each interval
// but the first, it returns the higher rate of the last two intervals. One interval is not
// enough, because it may contain a pause of either replica.
func (m *meter) sample(now smr.Time, acked uint64, interval smr.Time) (r rate, ok bool) {
	if !m.running {
		*m = meter{running: true, since: now, acked: acked}
	}
	if now-m.since < interval {
		return rate{}, false
	}
	r = rate{int64(acked - m.acked), now - m.since}
	previous := m.previous
	m.since = now
	m.acked = acked
	m.previous = r
	if previous.bytesIn(r.period) > int(r.bytes) {
		r = previous
	}
	return r, previous.period != 0
}
