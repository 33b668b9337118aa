package gatereport

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// withinMargins returns the opening of a pass that has not ruled out a harm. It leaves out a lower cost, which would
// distract from that harm and may even result from it.
func (g *report) withinMargins() string {
	const text = "No metric is worse by more than its margin."
	if gain := g.found.Gain; gain != nil && finding.AffectsClients(gain.Row) {
		return text + g.gain()
	}
	return text
}

// describeRow is like [describeChange] for a single row, but does not mention its limit.
func describeRow(row *result.GateRow) string {
	r := new(*row)
	r.LimitKind = result.LimitNone
	return describeChange(&finding.GateChange{Row: r, Least: r, Largest: r, Protocols: []string{r.Protocol}})
}

// possibleHarm returns the sentence about the largest harm that a pass has not ruled out, or "".
func (g *report) possibleHarm() string {
	r := g.PossibleHarm
	if r == nil || r.Change == nil || r.Old == nil || r.New == nil {
		return ""
	}
	switch hasInterval := r.Low != nil && r.High != nil; {
	case !hasInterval && r.Outcome == "pass":
		return describeRow(r) + g.place(r) + ", which is within the threshold " + r.Metric + r.Limit + "."
	case !hasInterval: // The files have too few runs for a statistical test.
		return describeRow(r) + ", which the gate can judge only in results with " + g.higherRepeat() + "."
	}
	worst := *r
	worst.Change = finding.WorstChange(r)
	direction := " higher"
	if *worst.Change < 0 {
		direction = " lower"
	}
	subject := subjectOf(r)
	if counted := lostCommands[r.Metric]; counted != "" {
		subject = "the mean number of " + counted + " with " + r.Protocol
	}
	before, now := meanValues(r)
	observed := doc.Change.Format(*r.Change) + " (" + before + " to " + now + ")"
	return "The runs do not rule out that " + subject + g.place(r) + " is up to " + amount(&worst) + direction +
		": the observed change is " + observed + ", and " + g.narrowing(r) + "."
}

// subjectOf names the metric and the protocol of a row, as in "the longest outage of raft".
func subjectOf(r *result.GateRow) string {
	if wait := waits[r.Metric]; wait != "" {
		return "the " + wait + " of " + r.Protocol
	}
	return r.Metric + " of " + r.Protocol
}

// narrowing returns a clause about the flag that narrows the interval of a row.
func (g *report) narrowing(r *result.GateRow) string {
	const effect = " would narrow the interval"
	switch {
	case g.comparesFiles():
		return "results with " + g.higherRepeat() + effect
	case r.Layer == result.LayerMeasured:
		return doc.Keep("--pairs "+strconv.Itoa(4*r.Pairs)) + " with enough --budget" + effect
	case r.Elections:
		return "a baseline with " + doc.Keep("--trials "+strconv.Itoa(4*r.Seeds)) + effect
	case r.Seeds >= mostSeeds:
		return "a longer --duration may narrow the interval"
	case slices.Contains(g.Baselines, r.Source):
		return moreSeedsFlag(r) + effect + ", after an --update with that flag on the unchanged code"
	}
	return moreSeedsFlag(r) + effect
}
