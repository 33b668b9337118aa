package gate

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// noLoss is the limit of new runs whose predecessors lost no write.
var noLoss = mustParse("lost.writes<=0")[0]

// limitsLoss reports whether a threshold concerns lost writes. Those need no statistical test, because a loss in a
// single run is no noise, and the usual figure is 0.
func limitsLoss(t stat.Threshold) bool {
	return t.Metric == noLoss.Metric || t.Metric == measure.Lookup("lost.window")
}

// judgeLosses fails the gate if the old runs lost no write and a new one does. Only a threshold on lost writes replaces
// that rule, and it holds for any number of runs.
func (p *filePair) judgeLosses(g *ledger) {
	old, now := p.valuesOf(0, noLoss.Metric), p.valuesOf(1, noLoss.Metric)
	if old == nil || p.hasThreshold(noLoss.Metric) {
		return
	}
	if slices.ContainsFunc(p.Thresholds, limitsLoss) { // It limits only the window.
		p.noteRisenLoss(g, old, now)
		return
	}
	hasLoss := func(f values.Figure) bool { return f.Value > 0 }
	if slices.ContainsFunc(old, hasLoss) {
		const why = "the old runs lost writes too, so there is no default limit; add one, such as --threshold 'lost.writes<=+50%'"
		p.noteRisenLoss(g, old, now)
		g.Skipped = append(g.Skipped, p.newCheck(noLoss.Metric).skip("", why))
		return
	}
	c := p.thresholdCheck(noLoss)
	if losing := lists.Count(now, hasLoss); losing > 0 {
		c.note = fmt.Sprintf("no old run lost a write, but %d of %s did", losing, doc.Plural(len(now), "new run"))
	}
	g.add(c)
}

// noteRisenLoss sets [result.Gate.RisenLoss]. It takes the means, because a median would hide a loss in a few runs.
func (p *filePair) noteRisenLoss(g *ledger, old, now []values.Figure) {
	if now == nil {
		return
	}
	before, after := values.Mean(old), values.Mean(now)
	if after.Value > before.Value*(1+leastPossibleHarm) {
		c := p.newCheck(noLoss.Metric)
		c.setFigures(figures{old: &before, new: &after})
		c.setUndecided("no limit")
		g.RisenLoss = new(c.row())
	}
}

// requireTakeovers leaves the check of a limit on lost writes undecided if a new run lacks the failover that its fault
// called for. It keeps the failure of a loss that exceeds the limit even so.
func (p *filePair) requireTakeovers(c *check, t stat.Threshold) {
	lacking := lists.Count(p.runs[1], func(r *result.Run) bool { return r.FaultWithoutTakeover() != nil })
	if lacking == 0 {
		return
	}
	observed := p.valuesOf(1, t.Metric)
	var base values.Figure
	if t.Relative && c.old != nil {
		base, observed = *c.old, []values.Figure{*c.new}
	}
	if slices.ContainsFunc(observed, func(f values.Figure) bool { return !values.Figure{Value: f.Value}.MeetsAgainst(base, t) }) {
		return
	}
	c.change = nil
	c.setUndecided(fmt.Sprintf("%s in %d of %s of %s", finding.NoTakeover, lacking, doc.Plural(len(p.runs[1]), "run"), p.New.Name))
}
