package runreport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

var endStates = map[finding.EndState]string{
	finding.EndInOutage:      "an outage had not ended",
	finding.EndPartialOutage: "some clients were still not being served",
	finding.EndInFailover:    "a failover had not finished",
	finding.EndCatchingUp:    "its backlog was shrinking, but was not gone",
	finding.EndSlow:          fmt.Sprintf("the slowest responses still took more than %d times as long as before the first fault", finding.SlowFactor),
}

// stabilityAlarms returns sentences about the valid runs whose cluster had not recovered at the end, or
// held needless elections.
func stabilityAlarms(runs []namedRun) (alarms []string) {
	var unrecovered lists.Groups[finding.EndState, namedRun]
	var electing []namedRun
	elections := 0
	for _, r := range lists.Filter(runs, namedRun.valid) {
		if state := finding.EndStateOf(&r.file.config, r.Run); state != finding.EndRecovered && !r.Interrupted {
			unrecovered.Add(state, r)
		}
		if n, known := values.NeedlessElections(r.Run); known && n > 0 {
			electing = append(electing, r)
			elections += n
		}
	}
	subject := func(some []namedRun) string {
		if len(runs) == 1 {
			return "The cluster"
		}
		return "With " + someOf(some, runs) + ", the cluster"
	}
	for _, g := range unrecovered {
		if g.Key == finding.EndOverloaded {
			alarms = append(alarms, subject(g.Values)+" did not keep up with the load, so its latencies grow with the length of the run.")
			continue
		}
		alarms = append(alarms, subject(g.Values)+" had not recovered at the end of the run: "+endStates[g.Key]+".")
	}
	if elections > 0 {
		count := doc.Plural(elections, "election")
		if len(electing) > 1 {
			count = "a total of " + count
		}
		alarms = append(alarms, subject(electing)+" held "+count+causeOfNeedless(electing, elections))
	}
	return alarms
}

// causeOfNeedless ends a sentence about the n needless elections of runs with what is known about their cause.
func causeOfNeedless(runs []namedRun, n int) string {
	if !slices.ContainsFunc(runs, func(r namedRun) bool { return applied(r.Run) > 0 }) {
		return " that no scheduled fault caused."
	}
	var actions []string
	for _, r := range runs {
		for _, e := range r.Elections {
			if i := e.ProvokedBy; e.Elected != nil && i != nil && *i >= 0 && *i < len(r.Faults) {
				actions = append(actions, r.Faults[*i].Action)
			}
		}
	}
	text := " although no fault had removed or impaired the leader."
	if len(actions) == 0 {
		return text
	}
	which := "it"
	if n > 1 {
		which = doc.Count(uint64(len(actions))) + " of them"
	}
	return fmt.Sprintf("%s A fault on a follower (%s) provoked %s.", text, doc.And(lists.Unique(actions)), which)
}
