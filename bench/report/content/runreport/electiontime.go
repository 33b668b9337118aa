package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// electionTime is the time that one failover took to elect a leader, in nanoseconds.
type electionTime struct {
	took      int64
	pollError int64 // by how much polling may have lengthened it; 0 if the election itself was observed
	fromFault bool  // it counts from the start of a fault, and not from a later loss of the leader
	byCommand bool  // an operator's command may have promoted the leader
}

// electionTimes returns the times of the failovers of r that are known to have elected a leader.
func electionTimes(r *result.Run) (times []electionTime) {
	for _, c := range values.Changes(r) {
		f, e := c.Fault, c.Election
		switch {
		case e != nil && e.Crash != nil && e.Elected != nil:
			times = append(times, electionTime{took: *e.Elected - *e.Crash, fromFault: f != nil})
		case f != nil && f.NewLeader != nil:
			l := f.NewLeader
			times = append(times, electionTime{
				took: l.Seen - f.At, pollError: l.Seen - l.Earliest, fromFault: true,
				byCommand: followsCommand(r, f),
			})
		}
	}
	return times
}

// followsCommand reports whether a command of the schedule ran between a fault and the poll that showed a new leader.
func followsCommand(r *result.Run, f *result.Fault) bool {
	return f.NewLeader != nil && slices.ContainsFunc(r.Operations, func(o result.Operation) bool {
		return o.Command != "" && o.At != nil && *o.At <= f.NewLeader.Seen && f.At <= *o.Until
	})
}

// electionSentence gives the election time of the failovers of some runs, or the range of those times. It says so if
// they cover only some runs or failovers. It returns "" if no election was timed.
func electionSentence(runs []namedRun) string {
	timed := lists.Filter(runs, func(r namedRun) bool { return len(electionTimes(r.Run)) > 0 })
	if len(timed) == 0 {
		return ""
	}
	times := lists.FlatMap(timed, func(r namedRun) []electionTime { return electionTimes(r.Run) })
	took := lists.Map(times, func(t electionTime) float64 { return float64(t.took) })
	extremes := slices.Compact([]string{doc.Duration(slices.Min(took)), doc.Duration(slices.Max(took))})
	start := "the fault"
	if slices.ContainsFunc(times, func(t electionTime) bool { return !t.fromFault }) {
		start = "the old one was lost"
	}
	when := strings.Join(extremes, " to ") + " after " + start
	isMostlyError := func(t electionTime) bool { return 2*t.pollError > t.took }
	if slices.ContainsFunc(times, isMostlyError) {
		when = "at most " + when + " (the status was too slow to time it)"
	} else if worst := lists.MaxOf(times, func(t electionTime) int64 { return t.pollError }); worst > 0 {
		when += ", or up to " + doc.Duration(float64(worst)) + " earlier, because the status is polled"
	}
	text := "a new leader was elected " + when
	if slices.ContainsFunc(times, func(t electionTime) bool { return t.byCommand }) {
		text = "a new leader took over " + when
	}
	failovers := lists.SumOf(timed, func(r namedRun) int { return len(r.Failovers()) })
	if len(times) < failovers {
		text = fmt.Sprintf("in %d of %d failovers, %s", len(times), failovers, text)
	} else if len(times) > len(timed) {
		text = "in " + doc.Plural(len(times), "failover") + ", " + text
	}
	if len(timed) < len(runs) {
		text = "with " + someOf(timed, runs) + ", " + text
	}
	return strings.ToUpper(text[:1]) + text[1:] + "."
}
