package advicereport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
)

// twoSites holds for any number of replicas, because at most one of two sites has a majority.
const twoSites = "Two sites cannot survive the loss of the larger one; that needs a third site."

// headline returns the recommendation, its guarantees, its largest loss and its caveats.
func (t *report) headline() []doc.Block {
	best := &t.f.Options[0]
	text := fmt.Sprintf("Run %s on %d replicas", best.Protocol, best.Nodes)
	if best.Layout != "" {
		text += fmt.Sprintf(" in %d regions (%s)", strings.Count(best.Layout, "+")+1, best.Layout)
	}
	if leader := best.Leader(); leader != "" {
		text += " with the leader in " + leader
	}
	text += "."
	if best.Usual.Stalled {
		text = fmt.Sprintf("Nothing is recommended, because %s stopped responding in runs without faults.", best.Protocol)
	} else if best.Usual.Overloaded {
		text = fmt.Sprintf("Nothing is recommended, because %s is overloaded. Its latencies grow with the length of the run. Lower --rate or --size.", best.Protocol)
	}
	if t.Regions == 2 {
		text = wording.Sentences(twoSites, "With these two, "+strings.ToLower(text[:1])+text[1:])
	}
	text = wording.Sentences(t.failedRuns(), text, t.diskProblem())
	facts := doc.Labeled("Guarantees", doc.List(guarantees(best.Guarantees)...))
	if l := t.f.LargestLoss; l != nil {
		other := &t.f.Options[l.Option]
		loss := figures(l.Aspect, best.Cell(l.Aspect), other.Cell(l.Aspect)) + " for " + other.Name()
		// The clients of a crashed replica can wait much longer than the longest gap of a leaderless cluster.
		tail := other.Cell(finding.Aspect{Metric: "response.p99", Crash: true})
		isLongestGap := l.Aspect.Metric == t.f.Outage && !t.f.HasDowntime()
		if isLongestGap && other.Leaderless && tail.Known {
			loss += ", whose p99 is " + tail.Time()
		}
		facts.Add("Worse", loss)
	}
	return []doc.Block{doc.Finding(text), slices.Concat(facts, t.disk(), wording.Limits(&t.f.Comparison), wording.Qualifications(&t.f.Comparison))}
}

// failedRuns returns the sentences about the failed runs, or "" if there were none.
func (t *report) failedRuns() string {
	if len(t.FailedRuns) == 0 {
		return ""
	}
	return wording.Sentences(wording.FailedRuns(t.FailedRuns), "The search for the maximum load counted that as a miss.")
}

// guarantees returns a phrase for each guarantee that is known.
func guarantees(g finding.Guarantees) (phrases []string) {
	switch nodes := "survives the loss of " + doc.Plural(g.Failures, "node"); {
	case g.Failures == finding.Unknown:
	case g.Regions == finding.Unknown || g.Failures == 0:
		phrases = append(phrases, "tolerates "+doc.Plural(g.Failures, "failure"))
	case g.Regions == 0:
		phrases = append(phrases, nodes+" but not of its largest region")
	default:
		phrases = append(phrases, nodes+" or "+doc.Plural(g.Regions, "region"))
	}
	if g.Reads != "" {
		phrases = append(phrases, string(g.Reads)+" reads")
	}
	switch g.Durability {
	case finding.InMemory:
		phrases = append(phrases, "no disk (see --sync-latency)")
	case finding.Synced, finding.Unsynced:
		phrases = append(phrases, "the log is "+string(g.Durability))
	}
	return phrases
}

// objections has the words for the table of options, and the predicate of a sentence.
var objections = map[finding.Objection]struct{ brief, full string }{
	finding.Slower:           {"slower", "is slower"},
	finding.NotMuchFaster:    {"not clearly 10% faster", "is not clearly 10% faster"},
	finding.AssumesConflicts: {"faster; set --conflicts", "is faster, but at a guessed conflict rate (set --conflicts or --mix)"},
	finding.FallsBehind:      {"overloaded", "is overloaded"},
	finding.FewerReplicas:    {"fewer replicas", "has fewer replicas"},
	finding.NoFaster:         {"not clearly faster", "is not clearly faster"},
	finding.RanksLower:       {"no better round trips", "is no better by its round-trip times"},
	finding.OnlyCompared:     {"not the first protocol", "is never recommended, because another protocol is listed first"},
}

// reasons returns the reason against each other option. If a protocol without a leader looks faster, the rule that
// excludes it comes first.
func (t *report) reasons() []string {
	lines := lists.Map(t.f.Reasons, t.reason)
	looksFaster := func(r finding.Reason) bool {
		return r.Objection == finding.AssumesConflicts || r.Objection == finding.NotMuchFaster
	}
	if t.f.Options[0].Leaderless || !slices.ContainsFunc(t.f.Reasons, looksFaster) {
		return lines
	}
	rule := t.f.Options[0].Protocol + " is the default, because its latency does not depend on conflicts. " +
		"A protocol without a leader replaces it only if it is clearly 10% faster at your conflict rate."
	return slices.Insert(lines, 0, rule)
}

// reason fills in the template "OPTION (GUARANTEES THAT DIFFER) OBJECTION: METRIC ITS FIGURE vs THE OTHER FIGURE".
func (t *report) reason(r finding.Reason) string {
	o, best := t.f.Options[r.Option], &t.f.Options[0]
	if o.Leader() == best.Leader() {
		o.Regions = nil // the name needs no leader
	}
	text := o.Name()
	shared := guarantees(best.Guarantees)
	if own := lists.Filter(guarantees(o.Guarantees), func(g string) bool { return !slices.Contains(shared, g) }); len(own) > 0 {
		text += " (" + strings.Join(own, ", ") + ")"
	}
	if o.Usual.Stalled {
		return text + " stopped responding"
	}
	text += " " + objections[r.Objection].full
	against := &t.f.Options[r.Against]
	bothInstant := r.Own.Value == 0 && r.Other.Value == 0 // The topology has no delay within a site.
	if !r.Own.Known || !r.Other.Known || bothInstant || against.Usual.Overloaded {
		return text
	}
	text += ": " + figures(r.Aspect, r.Own, r.Other)
	if against != best {
		text += " for " + against.Name()
	}
	return text
}

// figures returns a text such as "p50 120ms vs 81.0ms".
func figures(of finding.Aspect, a, b finding.Cell) string {
	return strings.TrimPrefix(aspectName(of), "response.") + " " + doc.Keep(a.Time()+" vs "+b.Time())
}
