package content

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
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
			f.Items = append(f.Items, m.Name+" was already down before the run")
		default:
			f.Label, f.Tone = "UNHEALTHY", doc.Bad
			f.Items = append(f.Items, m.Name+": "+m.Problem)
		}
	}
	f.Items = append([]string{fmt.Sprintf("%d of %d members are healthy after the run", healthy, len(r.Health))}, f.Items...)
	out = doc.Facts{f}
	for _, step := range r.Health.Repairs() {
		out = append(out, doc.Fact{Label: " repair", Items: []string{step}, Path: true})
	}
	return out
}

// safetyAlarms returns a sentence for the first run that left its cluster unhealthy, and one for the
// first run whose load was stopped.
func safetyAlarms(runs []namedRun) (alarms []string) {
	for _, r := range runs {
		if r.Health.Worse() {
			alarms = append(alarms, "The run of "+r.name+" left the cluster UNHEALTHY; see the repair steps below.")
			break
		}
	}
	for _, r := range runs {
		if r.Aborted != "" {
			return append(alarms, "The run of "+r.name+" was ABORTED before the cluster reached its storage quota, so its results are partial.")
		}
	}
	return alarms
}
