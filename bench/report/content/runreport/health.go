package runreport

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// health reports the state of an external cluster after a run, and how to repair it.
func health(r *result.Run) (out doc.Facts) {
	if len(r.Health) == 0 {
		return nil
	}
	f, healthy := doc.Fact{Label: "Health"}, 0
	for _, m := range r.Health {
		switch {
		case m.Problem == "":
			healthy++
		case m.Before:
			f.Items = append(f.Items, m.Name+" was already down or unreachable before the run")
		default:
			f.Label, f.Tone = "UNHEALTHY", doc.Bad
			f.Items = append(f.Items, m.Name+": "+m.Problem)
		}
	}
	if members := lists.Count(r.Health, result.MemberHealth.IsMember); members > 0 {
		f.Items = append([]string{fmt.Sprintf("%d of %d members are healthy after the run", healthy, members)}, f.Items...)
	}
	return append(doc.Facts{f}, wording.Repairs(r.Health.Repairs())...)
}

// safetyAlarms returns a sentence for the first run that left its cluster unhealthy, and one for the
// first run whose load was stopped.
func safetyAlarms(runs []namedRun) (alarms []string) {
	if r := lists.Find(runs, namedRun.unhealthy); r != nil {
		alarms = append(alarms, "The run of "+r.name+" left the cluster UNHEALTHY; see the repair steps below.")
	}
	if r := lists.Find(runs, namedRun.aborted); r != nil {
		alarms = append(alarms, "The run of "+r.name+" was ABORTED"+whenAborted(r.Run)+".")
	}
	return alarms
}

// whenAborted returns the end of a sentence about an aborted run.
func whenAborted(r *result.Run) string {
	if r.AbortedInWarmup() {
		return " in the warm-up to protect the cluster"
	}
	return " to protect the cluster"
}

// safetyFacts returns the alarms of [safetyAlarms] for a report that has no section for each run.
// They include the repair steps.
func safetyFacts(runs []namedRun) (out doc.Facts) {
	if r := lists.Find(runs, namedRun.unhealthy); r != nil {
		out = health(r.Run)
		out[0].Alarm, out[0].Items[0] = true, r.name+": "+out[0].Items[0]
	}
	if r := lists.Find(runs, namedRun.aborted); r != nil {
		out = append(out, doc.Fact{Label: "ABORTED", Tone: doc.Bad, Alarm: true, Items: []string{r.name + ": the load was stopped" + whenAborted(r.Run)}})
	}
	return out
}

func (r namedRun) unhealthy() bool { return r.Health.Worse() }
func (r namedRun) aborted() bool   { return r.Aborted != "" }
