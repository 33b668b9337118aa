package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// buildDriftLimits replace [Defaults] for two files. Their runs were not interleaved, so the state of the machine
// differs between them. results/gate.md has the measured drift.
// Programs keep their limits, which are wide already.
var buildDriftLimits = []string{"throughput>=-25%", "response.p50<=+25%", "response.p99<=+100%"}

// disturbances are the warnings of a run that has lost processor time.
var disturbances = []result.WarningCode{result.WarnDisturbed, result.WarnThrottled, result.WarnSuspended}

// wasDisturbed reports whether at least a quarter of the compared runs of either file have lost processor time. A
// single such run also occurs on a quiet machine.
func (p *filePair) wasDisturbed() bool {
	isDisturbed := func(r *result.Run) bool { return slices.ContainsFunc(disturbances, r.Warned) }
	return slices.ContainsFunc(p.Runs[:], func(runs []*result.Run) bool {
		return 4*lists.Count(runs[:p.Pairs()], isDisturbed) >= p.Pairs()
	})
}

// driftLimits returns the default limits of live runs.
func (p *filePair) driftLimits() []stat.Threshold {
	if p.areFailoverTests() {
		return []stat.Threshold{p.outageLimit()}
	}
	c := p.configs[0]
	limits := mustParse(buildDriftLimits...)
	if c.RunsProgram() {
		limits = mustParse(programLimits...)
	}
	median := *lists.Find(limits, func(l stat.Threshold) bool { return l.Metric.Name == "response.p50" })
	for _, regional := range p.inEachRegion(median.Metric) {
		limit := median
		limit.Metric = regional
		limits = append(limits, limit)
	}
	if len(c.Faults) > 0 {
		limits = append(limits, p.outageLimit())
	} else if c.RunsProgram() {
		limits = append(limits, mustParse(tailLimits...)...)
	}
	return limits
}

// judgeLive judges live runs as one batch of pairs. The runs are independent, so their order in the files can pair them.
func (p *filePair) judgeLive(g *ledger) {
	defaults := g.defaultLimits(p.configs[0], p.driftLimits(), p.Allow)
	limits := chooseLimits(p.Thresholds, defaults, p.KeepDefaults)
	limits.floors, limits.pools, limits.disturbed = floorsOf(p.configs[0]), true, p.wasDisturbed()
	measured := lists.Filter(defaults, func(l stat.Threshold) bool { return p.hasFigures(l) || limits.of(l).MayPool() })
	limits.defaults = g.knownLimits(p.Old.Name, limits.defaults, measured)
	for _, l := range limits.applied() {
		c := p.judgeLimit(limits, l)
		isDefaultMean := limits.isDefault(l) && l.Metric.Statistic == measure.Mean
		switch {
		case c.old == nil && c.new == nil && !limits.of(l).IsPooled(p.Series(l.Metric)):
			g.skipCheck(c, "", inNeitherFile)
		case isDefaultMean && c.oldIsBound() && c.outcome == outcomeInconclusive: // No number of runs would decide it.
			g.skipCheck(c, "", "not compared, because the old runs have unanswered commands")
		case c.redefined && limits.isDefault(l):
			g.skipCheck(c, result.SkipRedefined, otherFiles)
		default:
			g.add(c)
		}
	}
	g.add(p.failureChecks()...)
	if len(p.Runs[0]) != len(p.Runs[1]) {
		g.warnOnce(fmt.Sprintf("The files have %d and %d runs, so the gate compared only the first %d of each.",
			len(p.Runs[0]), len(p.Runs[1]), p.Pairs()))
	}
}

// hasFigures reports whether either file has the metric of a limit.
func (p *filePair) hasFigures(l stat.Threshold) bool {
	all := p.Series(l.Metric).All
	return all[0] != nil || all[1] != nil
}

// judgeLimit checks one of the limits.
func (p *filePair) judgeLimit(limits liveLimits, t stat.Threshold) *check {
	if limitsLoss(t) {
		return p.thresholdCheck(t)
	}
	limit, s := limits.of(t), p.Series(t.Metric)
	s.Redefined = p.IsRedefined(0, t.Metric)
	c := limits.check(p.id, t, s, stat.DefaultConfidence)
	c.visible, c.needs = nil, 0 // These estimates assume that there is no drift.
	missing := p.missingValues(t.Metric, true)
	switch {
	case limit.IsPooled(s):
		if !c.bothKnown() {
			c.setUndecided(c.note)
		}
	case limit.Ignores(s):
		c = p.newCheck(t.Metric)
		c.limit, c.outcome, c.note = limitOf(t), outcomePass, floorNote(limit.Floor)
		c.belowFloor = true
	case s.Pairs() < stat.MinPairs:
		c = p.newCheck(t.Metric)
		c.limit = limitOf(t)
		c.setUndecided(cmp.Or(missing, "too few runs have a value in both files"))
	case missing != "":
		c.withholdPass(missing)
	default:
		c.withholdIfDoubted(doubtsOfMedian(p.configs[1], p.Runs[1], t))
	}
	return c
}
