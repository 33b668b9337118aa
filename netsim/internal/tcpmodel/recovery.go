package tcpmodel

import "github.com/consbench/consbench/bench/smr"

// state says how a sender is repairing losses.
type state uint8

const (
	open         state = iota // it knows of none
	fastRecovery              // it reduces its window gradually
	timedOut                  // it has begun slow start again
)

// mistakeMemory is the number of recoveries for which a needless one widens the margin for reordering (RFC 8985).
const mistakeMemory = 16

// recovery is the state of a sender's latest response to loss.
type recovery struct {
	state       state
	recoveryEnd int64 // the recovery ends when this position is acknowledged

	windowBefore, thresholdBefore       int
	sentInRecovery, deliveredInRecovery int

	firstRepair smr.Time // when the recovery first sent a segment again; 0 once that is known to have been needed
	repairs     int      // the segments that it sent again, without those that were reported as duplicates

	mistakes     int // the number of recent recoveries that were needless
	sinceMistake int // the number of recoveries since the last of them

	probed      int64 // the end of the tail loss probe whose outcome is unknown, or 0
	probeResent bool  // that probe repeated a segment
}

// acknowledge processes the acknowledgements in p and adjusts the window.
func (s *Socket) acknowledge(now smr.Time, p *Packet) {
	advanced := p.ack > s.acked
	delivered := s.record(now, p)
	if advanced {
		s.timers = stoppedTimers
		if s.segments.Len() > 0 {
			s.waitingSince = now
			s.restartTimeout(now)
		}
	}
	s.judgeProbe(p)
	s.judgeRepairs(p, advanced)
	if !advanced && delivered == 0 {
		return
	}
	if s.state != open && s.acked >= s.recoveryEnd {
		if s.state == fastRecovery {
			s.window.size = s.window.threshold
		}
		s.state = open
	}
	lostBefore := s.lost
	s.detectLosses(now)
	if s.state == open && s.lost > 0 {
		s.beginRecovery(fastRecovery)
	}
	if s.state == fastRecovery {
		s.reduceProportionally(delivered, advanced && s.lost == lostBefore)
	} else if advanced || s.reorders {
		s.window.grow(now, delivered, s.rtt.least)
	}
	s.scheduleProbe(now)
}

// judgeProbe reduces the window if a tail loss probe has repaired a loss (RFC 8985, section 7.4).
func (s *Socket) judgeProbe(p *Packet) {
	switch {
	case s.probed == 0 || p.ack < s.probed:
	case !s.probeResent || p.duplicate:
		s.probed = 0
	case p.ack > s.probed:
		s.probed = 0
		s.window.lowerThreshold()
		s.window.size = s.window.threshold
	}
}

// judgeRepairs restores the window if p shows that the segments which were sent again had not been lost.
func (s *Socket) judgeRepairs(p *Packet, advanced bool) {
	if s.repairs == 0 {
		return
	}
	if p.duplicate {
		s.repairs--
	}
	originalArrived := advanced && p.echo < s.firstRepair
	if advanced {
		s.firstRepair = 0
	}
	if s.repairs > 0 && !originalArrived {
		return
	}
	if s.state == fastRecovery {
		s.reorders = true
	} else if s.state == timedOut {
		s.forgetLosses()
	}
	s.state, s.repairs, s.sinceMistake = open, 0, 0
	s.mistakes++
	s.window.size = max(s.window.size, s.windowBefore)
	s.window.threshold = max(s.window.threshold, s.thresholdBefore)
}

// forgetLosses counts the segments that a needless timeout gave up as in flight again.
func (s *Socket) forgetLosses() {
	for i := range s.segments.Len() {
		if g := s.segments.At(i); g.fate == lost {
			g.fate = inFlight
			s.history.Push(transmission{g.start, g.serial})
		}
	}
	s.lost = 0
}

func (s *Socket) beginRecovery(how state) {
	s.recovery = recovery{
		state: how, recoveryEnd: s.sent,
		windowBefore: s.window.size, thresholdBefore: s.window.remembered(),
		mistakes: s.mistakes, sinceMistake: s.sinceMistake + 1,
	}
	if s.sinceMistake > mistakeMemory {
		s.mistakes = 0
	}
	s.probeAt = smr.Never
	s.window.lowerThreshold()
}

// reduceProportionally spreads the reduction of the window over one round trip (RFC 6937). progress says that
// the acknowledgements have advanced and have revealed no further loss.
func (s *Socket) reduceProportionally(delivered int, progress bool) {
	s.deliveredInRecovery += delivered
	var allowed int
	if room := s.window.threshold - s.inFlight(); room < 0 {
		share := (s.deliveredInRecovery*s.window.threshold + s.windowBefore - 1) / s.windowBefore
		allowed = max(share-s.sentInRecovery, 0)
	} else {
		allowed = max(s.deliveredInRecovery-s.sentInRecovery, delivered)
		if progress {
			allowed++
		}
		allowed = min(allowed, room)
	}
	if s.sentInRecovery == 0 {
		allowed = max(allowed, 1) // The first loss is repaired at once.
	}
	s.window.size = max(s.inFlight()+allowed, 1)
}

// repair sends the first lost segment again.
func (s *Socket) repair(now smr.Time) {
	g := s.takeLost()
	if s.sentInRecovery == 0 {
		s.firstRepair = now
	}
	s.repairs++
	if g == s.segments.Front() {
		s.restartTimeout(now)
	}
	s.resend(now, g)
}
