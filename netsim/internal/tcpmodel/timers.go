package tcpmodel

import "github.com/consbench/consbench/bench/smr"

const (
	tick       = 4 * millisecond       // the resolution of the kernel's timers at its default of 250 Hz
	minTimeout = 200 * millisecond     // TCP_RTO_MIN
	maxTimeout = 120_000 * millisecond // TCP_RTO_MAX
	timerSlack = 2 * millisecond       // added to the timers of probes and of reordering (TCP_TIMEOUT_MIN_US)
)

// Each level of the kernel's timer wheel holds timers of up to wheelSteps of its resolution, and the next level is
// wheelFactor times as coarse. The resolution is thus 32 ms from 252 ms on, and 256 ms from about 2 s on.
const wheelSteps, wheelFactor = 63, 8

// afterTicks returns when a kernel timer for the duration d fires. The duration is rounded up to whole ticks, and
// the timer fires at the next step of its level of the wheel.
func afterTicks(now, d smr.Time) smr.Time {
	d = (d + tick - 1) / tick * tick
	resolution := tick
	for d >= wheelSteps*resolution {
		resolution *= wheelFactor
	}
	return ((now+d)/resolution + 1) * resolution
}

// roundTrip estimates the round-trip time as in RFC 6298.
type roundTrip struct {
	smoothed, deviation, least smr.Time
	backedOff                  smr.Time // the doubled timeout, or 0 if there was a sample since the last timeout
}

func (r *roundTrip) sample(rtt smr.Time) {
	difference := rtt - r.smoothed
	r.deviation += (max(difference, -difference) - r.deviation) / 4
	r.smoothed += difference / 8
	r.least = min(r.least, rtt)
	r.backedOff = 0
}

// timeout returns the retransmission timeout. Linux applies its minimum to the margin and not to the sum.
func (r *roundTrip) timeout() smr.Time {
	estimate := r.smoothed + max(4*r.deviation, minTimeout)
	return min(max(estimate, r.backedOff), maxTimeout)
}

// timers holds the deadlines of a sender. Each is Never while it does not apply.
type timers struct {
	timeoutAt smr.Time // the retransmission timeout
	probeAt   smr.Time // the tail loss probe
	reorderAt smr.Time // segments that were overtaken count as lost

	waitingSince smr.Time // see Socket.WaitingSince
}

var stoppedTimers = timers{smr.Never, smr.Never, smr.Never, smr.Never}

// Deadline returns when Expire must be called, or Never.
func (s *Socket) Deadline() smr.Time { return min(s.timeoutAt, s.probeAt, s.reorderAt, s.in.ackAt) }

// Expire acts on the timers that are due.
func (s *Socket) Expire(now smr.Time) {
	switch {
	case s.reorderAt <= now:
		s.detectLosses(now)
		if s.state == open && s.lost > 0 {
			s.beginRecovery(fastRecovery)
			s.reduceProportionally(1, false)
		}
		s.transmit(now)
	case s.probeAt <= now:
		s.probe(now)
	case s.timeoutAt <= now:
		s.timeOut(now)
	}
	if s.in.ackAt <= now {
		s.in.interactive = false
		s.Acknowledge(now)
	}
}

func (s *Socket) restartTimeout(now smr.Time) { s.timeoutAt = afterTicks(now, s.rtt.timeout()) }

// scheduleProbe restarts the timer of the tail loss probe, if nothing else would reveal a loss.
func (s *Socket) scheduleProbe(now smr.Time) {
	s.probeAt = smr.Never
	if s.state != open || s.sacked > 0 || s.probed != 0 || s.segments.Len() == 0 {
		return
	}
	margin := timerSlack
	if s.segments.Len() == 1 {
		margin = minTimeout // The receiver may delay the acknowledgement of a single segment.
	}
	s.probeAt = min(afterTicks(now, 2*s.rtt.smoothed+margin), s.timeoutAt)
}

// probe sends one segment regardless of the window, so that its acknowledgement shows what is missing.
func (s *Socket) probe(now smr.Time) {
	s.probeResent = s.sendable() == 0
	if s.probeResent {
		s.resend(now, s.segments.Back())
	} else {
		s.sendNew(now)
	}
	s.probed, s.probeAt = s.sent, smr.Never
	s.restartTimeout(now)
}

// timeOut gives up all segments in flight, and begins again with a window of one segment.
func (s *Socket) timeOut(now smr.Time) {
	progressed := s.rtt.backedOff == 0
	if s.state == open || s.state == timedOut && progressed {
		s.beginRecovery(timedOut)
	}
	s.state, s.recoveryEnd = timedOut, s.sent
	s.window.collapse()
	for i := range s.segments.Len() {
		if g := s.segments.At(i); g.fate == inFlight {
			s.markLost(g)
		}
	}
	s.history.Clear()
	s.rtt.backedOff = 2 * s.rtt.timeout()
	s.restartTimeout(now)
	s.transmit(now)
}
