package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// electionTime is the time that one failover took to elect a leader, in nanoseconds.
type electionTime struct {
	fault     *result.Fault // the time counts from its start
	took      int64
	pollError int64 // by how much polling may have lengthened it; 0 if the election itself was observed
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
			times = append(times, electionTime{fault: f, took: l.Seen - f.At, pollError: l.Seen - l.Earliest})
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

// failovers returns a line for each fault, with the time of its election and its outage. If there are many faults, it
// returns one for each family of runs.
func failovers(runs []namedRun) (facts doc.Facts) {
	add := func(family []namedRun, subject string, faults []*result.Fault, times []electionTime) {
		label, figures := "Fault", []string{newLeader(times), newGroupLeaders(faults), waitOfClients(family, faults)}
		if figures[0] != "" || figures[1] != "" {
			label = "Failover"
		}
		if len(runs) > 1 {
			subject = runsName(family) + ", " + subject
		}
		figures = slices.DeleteFunc(figures, func(text string) bool { return text == "" })
		facts.Add(label, subject+": "+strings.Join(figures, ", "))
	}
	valid := lists.Filter(runs, namedRun.valid)
	hasMany := lists.SumOf(valid, func(r namedRun) int { return applied(r.Run) }) > wording.MaxNamed
	for _, family := range groupByFamily(valid) {
		times := lists.FlatMap(family, func(r namedRun) []electionTime { return electionTimes(r.Run) })
		faults := lists.FlatMap(family, func(r namedRun) []*result.Fault { return lists.Pointers(r.Faults) })
		faults = lists.Filter(faults, func(f *result.Fault) bool { return wasApplied(*f) })
		if len(faults) > 1 && (hasMany || len(family) > 1) {
			all := lists.SumOf(family, func(r namedRun) int { return len(r.Failovers()) })
			subject := doc.Plural(len(faults), "fault")
			if len(times) < all {
				subject += fmt.Sprintf(" (%d of %s timed)", len(times), doc.Plural(all, "failover"))
			} else if 0 < all && all < len(faults) {
				subject += " (" + doc.Plural(all, "failover") + ")"
			}
			add(family, subject, faults, times)
			continue
		}
		for _, f := range faults {
			own := lists.Filter(times, func(t electionTime) bool { return t.fault == f })
			add(family, finding.FaultAt(f), []*result.Fault{f}, own)
		}
	}
	return append(facts, firstElection(valid)...)
}

// firstElection gives the time of the election with which a cold start begins.
func firstElection(runs []namedRun) doc.Facts {
	var times []float64
	for _, r := range runs {
		if r.file.config.Cold && len(r.Elections) > 0 && r.Elections[0].Elected != nil {
			times = append(times, float64(*r.Elections[0].Elected))
		}
	}
	if times == nil {
		return nil
	}
	return doc.Labeled("Election", "cold start: first leader after "+timeRange(times))
}

// newLeader gives the range of some election times, or returns "" if there are none.
func newLeader(times []electionTime) string {
	if len(times) == 0 {
		return ""
	}
	took := timeRange(lists.Map(times, func(t electionTime) float64 { return float64(t.took) }))
	pollError := lists.MaxOf(times, func(t electionTime) int64 { return t.pollError })
	switch {
	case slices.ContainsFunc(times, func(t electionTime) bool { return 2*t.pollError > t.took }):
		return "new leader after at most " + took + " (the status was too slow to time it)"
	case pollError > 0:
		return "new leader after " + took + " (polled, so up to " + doc.Duration(pollError) + " less)"
	}
	return "new leader after " + took
}

// newGroupLeaders says when the last of several groups had a leader again, or returns "" if none lost its leader.
func newGroupLeaders(faults []*result.Fault) string {
	worst := slices.MaxFunc(faults, func(a, b *result.Fault) int { return cmp.Compare(a.GroupRecovery.Max, b.GroupRecovery.Max) })
	s := worst.GroupRecovery
	if s.Count+s.Never == 0 {
		return ""
	}
	return "last new leader after " + doc.Bound(doc.Duration(s.Max), s.Never > 0)
}

// waitOfClients gives the longest gap that followed some faults of a family of runs.
func waitOfClients(family []namedRun, faults []*result.Fault) string {
	worst := slices.MaxFunc(faults, func(a, b *result.Fault) int { return cmp.Compare(a.Unavailable, b.Unavailable) })
	wait := wording.Time(values.Outage(worst))
	isItsOutage := func(r namedRun) bool {
		return slices.ContainsFunc(outage.Of(r.Run), func(g result.Gap) bool { return r.FaultOf(g) == worst })
	}
	mayHaveOutage := func(r namedRun) bool {
		return !hadNoOutage(r.Run) || r.has(result.FindingUntestedFault) || r.has(result.FindingOutage) || r.Commands.Offered == 0
	}
	switch {
	case !slices.ContainsFunc(family, mayHaveOutage):
		return "no outage, longest wait " + wait
	case !slices.ContainsFunc(family, isItsOutage):
		return "longest wait " + wait
	case len(faults) > 1:
		return "longest outage " + wait
	}
	return "outage " + wait
}
