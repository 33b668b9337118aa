package hooks

import (
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// Effect is what is known about the effect of a fault. A command can succeed without doing anything, or act on another server.
type Effect uint8

// The effects.
const (
	Unverified Effect = iota
	Verified
	Ineffective
)

// Span is the start of a fault.
type Span struct {
	Called, Began smr.Time // before and after the call of [Servers.Strike]
}

// Evidence is what the requests to a server have shown. A time is 0 if there was no such request.
type Evidence struct {
	Worked  smr.Time // when the latest request began that the fault should have prevented, and did not
	Stopped smr.Time // when a request last failed after the previous one had succeeded

	// Silence is the least time without such a success from which the server counts as silent.
	Silence smr.Time
}

// lateAnswer is how close to the end of a fault a success must be to show that the fault has had no effect.
const lateAnswer = smr.Time(time.Second)

// Judge returns the effect of a fault that is about to end.
func (e Evidence) Judge(kind cluster.FaultKind, s Span, now smr.Time) Effect {
	isCrash := kind == cluster.ReplicaCrash // It makes requests fail, where the other faults may make them wait.
	// A command may return before it has taken effect, so only the second half of the fault counts.
	workedLate := e.Worked > max(s.Began+(now-s.Began)/2, now-lateAnswer)
	wasOutBefore := e.Worked < e.Stopped // It may still have been restarting.
	switch {
	case e.Stopped > s.Called:
		return Verified
	case workedLate && (isCrash || now-e.Worked < 2*e.Silence):
		return Ineffective
	case e.Worked == 0, wasOutBefore, isCrash && e.Worked > s.Began, now-max(e.Worked, s.Began) < e.Silence:
		return Unverified
	}
	return Verified
}
