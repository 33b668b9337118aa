package values

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/result"
)

// Change is a fault, the election that it caused, or both. One of them may be nil.
type Change struct {
	Fault    *result.Fault
	Election *result.Election
}

// At is when it began, in nanoseconds since the start of the measured period.
func (c Change) At() int64 {
	if c.Fault != nil {
		return c.Fault.At
	}
	e := c.Election
	// An older file has no start for an election that began just before observation ended.
	return *cmp.Or(e.Crash, e.Began, e.Detected, e.Elected, e.Announced, e.FirstCommit, e.Until, new(int64))
}

// Changes pairs each fault with the election that it caused, in the order of time.
// Elections without a fault stand where they happened. Planned handovers are left out.
func Changes(r *result.Run) []Change {
	byFault := map[int64][]*result.Election{} // by the instant of the fault
	var out []Change
	for i := range r.Elections {
		if e := &r.Elections[i]; e.Crash != nil {
			byFault[*e.Crash] = append(byFault[*e.Crash], e)
		} else if e.Operation == nil {
			out = append(out, Change{Election: e})
		}
	}
	for i := range r.Faults {
		c := Change{Fault: &r.Faults[i]}
		if list := byFault[c.Fault.At]; len(list) > 0 && c.Fault.Skipped == "" && (list[0].Fault == nil || *list[0].Fault == i) {
			c.Election, byFault[c.Fault.At] = list[0], list[1:]
		}
		out = append(out, c)
	}
	for _, list := range byFault { // of faults that the file does not hold
		for _, e := range list {
			out = append(out, Change{Election: e})
		}
	}
	slices.SortStableFunc(out, func(a, b Change) int { return cmp.Compare(a.At(), b.At()) })
	return out
}

// outages returns the unavailability around each fault that removed the leader. There are none if
// no command was offered.
func outages(r *result.Run) (all []*Figure) {
	if r.Commands.Offered == 0 {
		return nil
	}
	removed := map[*result.Fault]bool{}
	for _, c := range Changes(r) {
		// A failover under an impairment can be timed from later than its fault, so Changes does not pair them.
		if e := c.Election; e != nil && c.Fault == nil && e.Fault != nil && *e.Fault >= 0 && *e.Fault < len(r.Faults) {
			c.Fault = &r.Faults[*e.Fault]
		}
		if c.Fault != nil && c.Election != nil && !removed[c.Fault] {
			removed[c.Fault] = true
			all = append(all, new(Outage(c.Fault)))
		}
	}
	return all
}

// Outage returns the unavailability around a fault.
func Outage(f *result.Fault) Figure {
	return Figure{Value: float64(f.Unavailable), AtLeast: f.UnavailableAtLeast}
}

// Phases returns the time from start to each phase of an election: detected, elected, announced and
// first commit. A phase that an unfinished failover did not reach is a lower bound. A phase is nil if
// it was not observed, such as the first commit of a run without commands.
func Phases(r *result.Run, e *result.Election, start int64) (phases [4]*Figure) {
	awaited := [4]bool{e.Elected == nil, true, true, r.Commands.Offered > 0}
	for i, at := range []*int64{e.Detected, e.Elected, e.Announced, e.FirstCommit} {
		switch {
		case at != nil:
			phases[i] = &Figure{Value: float64(*at - start)}
		case e.Until != nil && awaited[i]:
			phases[i] = &Figure{Value: float64(*e.Until - start), AtLeast: true}
		}
	}
	return phases
}

// caused reads a figure of each election that a fault caused.
func caused(read func(*result.Run, *result.Election) *Figure) func(*result.Run) []*Figure {
	return func(r *result.Run) (all []*Figure) {
		for i := range r.Elections {
			if e := &r.Elections[i]; e.Crash != nil {
				all = append(all, read(r, e))
			}
		}
		return all
	}
}

// sinceFault reads phase i of [Phases] for each election that a fault caused.
func sinceFault(i int) func(*result.Run) []*Figure {
	return caused(func(r *result.Run, e *result.Election) *Figure { return Phases(r, e, *e.Crash)[i] })
}
