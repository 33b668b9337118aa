package content

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// CheckDetail selects the optional parts of the report of a check.
type CheckDetail struct {
	Counters bool // the speed, and the numbers of commands, faults and crashes
	Probes   bool // the names of the coverage probes that were not reached, which are otherwise only counted
	Pairs    bool // the names of the pairs of features that were not reached, which are otherwise only counted
}

const conditionsOfCheck = "each seed simulates a random cluster with a random load and random faults, and checks that " +
	"the replicas agree, lose no command and recover"

// Check returns the report of "consbench check" for one protocol. It always says what was skipped.
func Check(t *result.Search, detail CheckDetail) *doc.Document {
	verdict := "no violation in"
	if t.Violation {
		verdict = "VIOLATION after"
	}
	title := t.Protocol + ": " + verdict + " " + doc.Plural(t.Seeds, "seed")
	if t.TimedOut {
		title += " of " + doc.Count(t.Planned)
	}
	if t.First > 1 {
		title += " starting at " + doc.Count(t.First)
	}
	if t.TimedOut {
		title += " (time limit reached)"
	}
	var facts doc.Facts
	if detail.Counters {
		facts = counters(t)
	}
	if !t.Violation { // a violation ends the search early, so its coverage is meaningless
		facts.Add("Conditions", conditionsOfCheck)
		facts = append(facts, covered(t, detail)...)
		facts = append(facts, wording.Omitted(t.Omissions)...)
	}
	s := doc.Section{Title: title}
	s.Add(facts)
	return &doc.Document{Kind: "Check", Title: t.Protocol, Sections: []doc.Section{s}}
}

// counters says how much work a search did, and which faults it injected.
func counters(t *result.Search) doc.Facts {
	facts := doc.Facts{
		{Label: "Speed", Items: []string{
			doc.Count(uint64(float64(t.Seeds)/max(t.Elapsed.Seconds(), 1e-9))) + " seeds/s", doc.Count(t.Events) + " events",
			doc.Count(uint64(t.EventsPerSecond)) + " events/s per core with all checks enabled",
			fmt.Sprintf("%v simulated in %v", t.Simulated.Round(time.Second), t.Elapsed.Round(100*time.Millisecond)),
		}},
		{Label: "Commands", Items: []string{doc.Count(t.Commands) + " acknowledged"}},
	}
	if t.Chosen > 0 { // The logs of a program are not visible.
		facts[1].Items = append(facts[1].Items, doc.Count(t.Chosen)+" entries chosen")
	}
	if t.Violation {
		return facts
	}
	count := func(c result.SearchCount) string { return c.Name + " " + doc.Count(c.Count) }
	faults, crashes := lists.Map(t.Faults, count), lists.Map(t.Crashes, count)
	facts = append(facts, doc.Plain.Fact("Faults", doc.List(faults...)))
	if len(crashes) > 0 {
		facts.Add("Crashes", "within an event-loop iteration: "+doc.List(crashes...))
	}
	return facts
}

// covered lists the coverage probes and the pairs of features that were not reached.
func covered(t *result.Search, detail CheckDetail) (facts doc.Facts) {
	all, missing := t.Probes, t.Unreached
	if all > 0 {
		reached := fmt.Sprintf("the runs executed %d of the %d code paths that the developers marked as hard to reach", all-len(missing), all)
		facts.Add("Places", reached)
	}
	if detail.Probes {
		for _, p := range missing {
			facts = append(facts, doc.Doubt.Fact(" never", p.Name+": "+p.Meaning))
		}
	} else if len(missing) > 0 {
		untested := fmt.Sprintf("reached, and so untested: %d, such as %q; more --seeds reach more, and --verbose lists them",
			len(missing), missing[0].Meaning)
		facts = append(facts, doc.Doubt.Fact(" never", untested))
	}
	pairs := fmt.Sprintf("%d of the %d possible pairs of settings and faults, such as a crash with message loss, occurred together in a run",
		t.Pairs-len(t.UnreachedPairs), t.Pairs)
	facts.Add("Pairs", pairs)
	if detail.Pairs && len(t.UnreachedPairs) > 0 {
		facts = append(facts, doc.Doubt.Fact(" never", doc.List(t.UnreachedPairs...)))
	}
	return facts
}
