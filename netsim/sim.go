package netsim

import "github.com/consbench/consbench/bench/smr"

// Handler receives scheduled events. arg is the value that was passed to [Sim.At].
type Handler interface {
	Fire(now smr.Time, arg uint64)
}

type event struct {
	handler Handler
	arg     uint64
}

// Sim is a deterministic discrete-event simulator: a simulated clock and a queue of events.
// Events with the same time fire in the order in which they were scheduled. Scheduling does
// not allocate in the steady state. A Sim is not safe for concurrent use.
//
// Events for the current time, such as most wake-ups, bypass the heap. This preserves the
// order, because any event in the heap with the same time was scheduled earlier.
type Sim struct {
	now   smr.Time
	queue queue
	slots slab[event] // the events in queue, by slot number

	instant []event // events for the current time that bypassed the heap
	next    int     // index of the next event in instant
	fired   uint64
}

// NewSim returns a simulator whose clock is at 0.
func NewSim() *Sim { return new(Sim) }

// Now returns the current simulated time.
func (s *Sim) Now() smr.Time { return s.now }

// Fired returns the number of events that have fired.
func (s *Sim) Fired() uint64 { return s.fired }

// Len returns the number of scheduled events.
func (s *Sim) Len() int { return len(s.queue.keys) + len(s.instant) - s.next }

// At schedules h.Fire(t, arg). If t is in the past, the event fires at the current time. If
// t is Never, nothing is scheduled.
func (s *Sim) At(t smr.Time, h Handler, arg uint64) {
	if t <= s.now {
		s.instant = append(s.instant, event{h, arg})
		return
	}
	if t == smr.Never {
		return
	}
	slot := s.slots.reserve()
	s.slots.items[slot] = event{h, arg}
	s.queue.push(t, slot)
}

// Next returns the time of the next event, or Never if there is none.
func (s *Sim) Next() smr.Time {
	if s.next < len(s.instant) {
		return s.now
	}
	if len(s.queue.keys) > 0 {
		return s.queue.keys[0].at
	}
	return smr.Never
}

// Step advances the clock to the next event and fires it. It reports whether
// there was one.
func (s *Sim) Step() bool {
	var e event
	switch {
	case len(s.queue.keys) > 0 && (s.queue.keys[0].at == s.now || s.next == len(s.instant)):
		k := s.queue.pop()
		s.now = k.at
		e = s.slots.items[k.slot()]
		s.slots.free(k.slot())
	case s.next < len(s.instant):
		e = s.instant[s.next]
		s.instant[s.next] = event{}
		s.next++
		if s.next == len(s.instant) {
			s.instant, s.next = s.instant[:0], 0
		} else if s.next >= 1024 && s.next >= len(s.instant)/2 {
			n := copy(s.instant, s.instant[s.next:])
			clear(s.instant[n:])
			s.instant, s.next = s.instant[:n], 0
		}
	default:
		return false
	}
	s.fired++
	e.handler.Fire(s.now, e.arg)
	return true
}

// Run fires all events up to and including the time until, including any that they
// schedule, and then advances the clock to until.
func (s *Sim) Run(until smr.Time) {
	for !s.RunN(until, 1<<30) {
	}
}

// RunN is like Run, but fires at most n events. It reports whether it reached until.
func (s *Sim) RunN(until smr.Time, n int) bool {
	for s.Next() <= until {
		if n == 0 {
			return false
		}
		n--
		if !s.Step() {
			break
		}
	}
	if until != smr.Never {
		s.now = max(s.now, until)
	}
	return true
}
