package gate

import (
	"fmt"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The numbers of runs that the gate asks for.
const (
	usualRepeat = 10 // The limits of live runs were measured with it.
	faultRepeat = 30 // Ten seeds mostly leave even a doubled outage undecided.
)

func (p *filePair) simulatesFaults() bool { return !p.New.isLive() && len(p.configs[0].Faults) > 0 }

// advisedRepeat returns the number of runs that the files should have. If they have it, it returns the number that
// halves their intervals.
func (p *filePair) advisedRepeat() int {
	advised := usualRepeat
	if p.simulatesFaults() {
		advised = faultRepeat
	}
	if p.Pairs() < advised {
		return advised
	}
	return min(4*p.Pairs(), config.MaxRepeat)
}

// judgeFewRuns judges runs that are too few for a statistical test. It leaves the main metrics undecided, unless the
// user's thresholds show that the figures alone are to count. A metric without a threshold is then undecided only if its
// figure breaks its default limit.
func (p *filePair) judgeFewRuns(g *ledger) {
	g.add(p.failureChecks()...)
	p.checkThresholds(g)
	unjudged := p.shownMetrics()
	undecided := unjudged
	if len(p.Thresholds) > 0 && !p.KeepDefaults {
		unjudged = lists.Filter(unjudged, func(name string) bool { return !p.isReplaced(measure.Lookup(name)) })
		undecided = p.beyondDefaultLimits(g, unjudged)
	}
	if len(undecided) > 0 {
		g.add(lists.Map(undecided, p.undecidedCheck)...)
		g.RepeatOld, g.Repeat = p.repeatCommand(0), p.repeatCommand(1)
		return
	}
	why := fmt.Sprintf("the metrics got no statistical test, which needs at least %d runs; use --repeat %d",
		stat.MinPairs, p.advisedRepeat())
	if p.hasFailoversByHand() {
		why += ", and cause a failover in each run"
	}
	g.Skipped = append(g.Skipped, result.GateSkip{Source: p.Old.Name, Run: p.id.title, Why: why, Reason: result.SkipFewRuns})
	for _, name := range unjudged {
		g.noteUnjudged(p.undecidedCheck(name))
	}
}

// undecidedCheck returns the check of a metric that has too few runs.
func (p *filePair) undecidedCheck(metric string) *check {
	c := p.newCheck(measure.Lookup(metric))
	c.setUndecided("too few runs")
	if metric == "unavailable" && p.hasFailoversByHand() {
		c.note, c.obstacle = result.NoteFewFailovers, result.ObstacleFewFailovers
	}
	return c
}

// beyondDefaultLimits returns the metrics without a threshold whose figures break their default limits. In simulations,
// it considers only the given metrics, and the limit is the margin of a metric that does not vary between seeds.
func (p *filePair) beyondDefaultLimits(g *ledger, simulated []string) []string {
	if !p.New.isLive() {
		return lists.Filter(simulated, p.exceedsLeastMargin)
	}
	limits := chooseLimits(p.Thresholds, g.defaultLimits(p.configs[0], p.driftLimits(), p.Allow), false).defaults
	known := lists.Filter(limits, p.hasFigures)
	broken := lists.Filter(limits, func(l stat.Threshold) bool { return !isRedundant(l, known) && p.breaksLimit(l) })
	return lists.Map(broken, func(l stat.Threshold) string { return l.Metric.Name })
}

// exceedsLeastMargin reports whether the simulated figure of a metric is worse by more than that, or is no longer known.
func (p *filePair) exceedsLeastMargin(metric string) bool {
	m := measure.Lookup(metric)
	f := p.figures(m)
	if !f.bothKnown() {
		return f.old != nil
	}
	j := paired.Judgement{Series: &paired.Series{Metric: m}, Change: stat.Difference{Mean: f.new.Value - f.old.Value}}
	becameBound := f.newIsBound() && !f.oldIsBound()
	return becameBound || j.Harm() > p.reference().leastMargin(m)
}

// breaksLimit reports whether the live figure of a metric breaks a default limit, or is no longer known. A short run can
// lack a metric that has a floor.
func (p *filePair) breaksLimit(l stat.Threshold) bool {
	f := p.figures(l.Metric)
	floor := float64(floorsOf(p.configs[0])[l.Metric.Name])
	if !f.bothKnown() {
		return f.old != nil && floor == 0
	}
	f.old.Value = max(f.old.Value, floor)
	return f.new.Value >= floor && !f.new.MeetsAgainst(*f.old, l)
}

// shownMetrics returns the metrics that describe undecided runs. The maximum stands in for a p99 that a file lacks.
func (p *filePair) shownMetrics() []string {
	outage := p.outageLimit().Metric
	if p.areFailoverTests() {
		return []string{outage.Name}
	}
	tail := "response.p99"
	if !p.figures(measure.Lookup(tail)).bothKnown() {
		tail = "response.max"
	}
	names := []string{"throughput", "response.p50", tail}
	c := p.newCheck(outage)
	hasOutage := c.bothKnown() && max(c.old.Value, c.new.Value) > float64(c.ordinaryGap)
	if hasOutage || len(p.configs[0].Faults) > 0 {
		names = append(names, outage.Name)
	}
	return names
}

// repeatCommand returns the command that saves the file of a side with enough runs, or nil if it has enough.
func (p *filePair) repeatCommand(side int) []string {
	enough := stat.MinPairs
	if p.simulatesFaults() {
		enough = faultRepeat
	}
	if len(p.Runs[side]) >= enough {
		return nil
	}
	s := p.sides()[side]
	repeated := s.Config
	repeated.Repeat = p.advisedRepeat()
	command := append(config.Command("run", config.RerunFlags(repeated)), s.accessFlags()...)
	return append(command, "-o "+config.Quote(s.Name))
}
