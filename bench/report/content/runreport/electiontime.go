package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// electionTime is the time that one failover took to elect a leader, in nanoseconds.
type electionTime struct {
	fault     *result.Fault // the time counts from its start
	took      int64
	pollError int64 // by how much polling may have lengthened it; 0 if the election itself was observed
	byCommand bool  // an operator's command may have promoted the leader
}

// electionTimes returns the time from each fault of r to the first leader that it is known to have brought in. Nobody
// observes when a later leader under the same fault is lost.
func electionTimes(r *result.Run) (times []electionTime) {
	byFault := map[int]*result.Election{}
	byCrash := map[int64]*result.Election{} // An older file does not name the fault of an election.
	for _, e := range slices.Backward(lists.Pointers(r.Elections)) {
		switch {
		case e.Elected == nil:
		case e.Fault != nil:
			byFault[*e.Fault] = e
		case e.Crash != nil:
			byCrash[*e.Crash] = e
		}
	}
	for i, f := range lists.Pointers(r.Faults) {
		e := byFault[i]
		if unnamed := byCrash[f.At]; unnamed != nil && wasApplied(*f) && (e == nil || *unnamed.Elected < *e.Elected) {
			e = unnamed
		}
		if l := f.NewLeader; e != nil {
			times = append(times, electionTime{fault: f, took: *e.Elected - f.At})
		} else if l != nil {
			times = append(times, electionTime{fault: f, took: l.Seen - f.At, pollError: l.Seen - l.Earliest, byCommand: followsCommand(r, f)})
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
	if slices.ContainsFunc(timed, func(r namedRun) bool { return applied(r.Run) > 1 }) {
		start = "the respective fault"
		if len(times) == 1 {
			start = "the fault (" + finding.FaultAt(times[0].fault) + ")"
		}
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
		text = fmt.Sprintf("in the %d of %d failovers that could be timed, %s", len(times), failovers, text)
	} else if len(times) > len(timed) {
		text = "in " + doc.Plural(len(times), "failover") + ", " + text
	}
	if len(timed) < len(runs) {
		text = "with " + someOf(timed, runs) + ", " + text
	}
	return strings.ToUpper(text[:1]) + text[1:] + "."
}
