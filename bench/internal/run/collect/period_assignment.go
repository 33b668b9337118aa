package collect

import (
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file decides to which span a command belongs; see "The period of a command" in docs/contributing/validation.md.

// assignment returns the function that decides to which span a command belongs. It takes the times at which the
// command was due and ended, and returns a time in that span. onsetOf is the result of [Run.onsets].
//
// A command belongs to the first outage that it meets, or else to the last disturbance that began while it was in flight.
// Only an outage takes it out of its phase, so that a harmless fault cannot hide the backlog of an earlier spike.
func assignment(spans []span, onsetOf func(due, end smr.Time) smr.Time) func(due, end smr.Time) smr.Time {
	var starts, outageSpans, outageStarts, disturbances []smr.Time
	phaseEnds := make([]smr.Time, spans[len(spans)-1].phase+1)
	for _, s := range spans {
		starts = append(starts, s.From)
		phaseEnds[s.phase] = s.To
		if s.disturbed {
			disturbances = append(disturbances, s.From)
		}
		if s.outage && len(disturbances) > 0 { // Only the load can have caused an earlier one.
			outageSpans = append(outageSpans, s.From)
			outageStarts = append(outageStarts, s.outageFrom)
		}
	}
	return func(due, end smr.Time) smr.Time {
		own := &spans[max(passed(starts, due)-1, 0)]
		if own.outage || end <= own.To {
			return due
		}
		onset := onsetOf(due, end) // The command stays with its outage, whatever begins later.
		next := passed(outageSpans, due)
		if next < len(outageSpans) && outageSpans[next] < end && outageStarts[next] <= onset {
			return outageSpans[next]
		}
		if begun := passed(disturbances, min(end-1, phaseEnds[own.phase]-1, onset)); begun > 0 {
			return max(due, disturbances[begun-1])
		}
		return due
	}
}

// onsets returns a function that gives the earliest onset of the outages in which a command waited, or Never.
// The responses do not name their clients, but nobody else is likely to be still waiting when an outage ends.
func (r *Run) onsets() func(due, end smr.Time) smr.Time {
	type outages struct{ ends, onsets []smr.Time }
	bySet := lists.Map(r.observedSets(), func(clients clientSet) (own outages) {
		region := r.describe(clients).Region
		for _, g := range r.outagesOf(clients) {
			stored := result.Gap{From: int64(g.From), Until: int64(g.To), Region: region}
			own.ends = append(own.ends, g.To)
			own.onsets = append(own.onsets, smr.Time(r.causes.Onset(stored, int64(r.gapLimits.of(g)))))
		}
		return own
	})
	return func(due, end smr.Time) smr.Time {
		earliest := smr.Never
		for _, own := range bySet {
			if next := passed(own.ends, due); next < len(own.ends) && own.ends[next] <= end {
				earliest = min(earliest, own.onsets[next])
			}
		}
		return earliest
	}
}
