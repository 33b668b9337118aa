package gate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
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
	return slices.ContainsFunc(p.runs[:], func(runs []*result.Run) bool {
		return 4*lists.Count(runs[:p.pairs()], isDisturbed) >= p.pairs()
	})
}

// driftLimits returns the default limits of live runs.
func (p *filePair) driftLimits() []stat.Threshold {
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
	if len(c.Faults) > 0 || p.hasFailoversByHand() {
		limits = append(limits, mustParse(outageLimitOf(c))...)
	} else if c.RunsProgram() {
		limits = append(limits, mustParse(tailLimits...)...)
	}
	return limits
}

// liveLayer returns the layer that chooses the default limits of the runs.
func (p *filePair) liveLayer() liveLayer {
	return liveLayer{&Options{Against: p.Old.Name, Config: *p.configs[0], Allow: p.Allow}}
}

// judgeLive judges live runs as one batch of pairs. The runs are independent, so their order in the files can pair them.
func (p *filePair) judgeLive(g *ledger) {
	layer := p.liveLayer()
	defaults := layer.defaultLimits(g, p.driftLimits())
	limits := chooseLimits(p.Thresholds, defaults, p.KeepDefaults)
	trial := Trial{Config: *p.configs[0], limits: limits, floors: floorsOf(p.configs[0]), pools: true, disturbed: p.wasDisturbed()}
	known := p.measured(defaults)
	for _, l := range lists.Filter(defaults, trial.mayPool) {
		known[l.Metric.Name] = &series{}
	}
	limits.defaults = layer.knownLimits(g, limits.defaults, known)
	for _, l := range limits.applied() {
		c := p.judgeLimit(&trial, l)
		isDefaultMean := limits.isDefault(l) && l.Metric.Statistic == measure.Mean
		switch {
		case c.old == nil && c.new == nil && !p.series(&trial, l).tooShort:
			g.Skipped = append(g.Skipped, c.skip("", inNeitherFile))
		case isDefaultMean && c.oldIsBound() && c.outcome == outcomeInconclusive: // No number of runs would decide it.
			g.Skipped = append(g.Skipped, c.skip("", "not compared, because the old runs have unanswered commands"))
		case c.redefined && limits.isDefault(l):
			g.Skipped = append(g.Skipped, c.skip(result.SkipRedefined, otherFiles))
		default:
			g.add(c)
		}
	}
	g.add(p.failureChecks()...)
	if len(p.runs[0]) != len(p.runs[1]) {
		g.warnOnce(fmt.Sprintf("The files have %d and %d runs, so the gate compared only the first %d of each.",
			len(p.runs[0]), len(p.runs[1]), p.pairs()))
	}
}

// measured returns a batch with an empty series for each metric of limits that either file has.
func (p *filePair) measured(limits []stat.Threshold) batch {
	found := batch{}
	for _, l := range limits {
		if p.valuesOf(0, l.Metric) != nil || p.valuesOf(1, l.Metric) != nil {
			found[l.Metric.Name] = &series{}
		}
	}
	return found
}

// judgeLimit checks one limit. The check has no figures if neither file has the metric.
func (p *filePair) judgeLimit(t *Trial, l stat.Threshold) *check {
	if limitsLoss(l) {
		return p.thresholdCheck(l)
	}
	s := p.series(t, l)
	if s.tooShort {
		c := t.judge(p.id.protocol, l, s, stat.DefaultConfidence)
		c.run = p.id
		if !c.bothKnown() {
			c.setUndecided(c.note)
		}
		return &c
	}
	floor := t.floor(l)
	if p.staysBelow(l.Metric, floor) && l.Relative {
		c := p.newCheck(l.Metric)
		c.limit, c.outcome, c.note = limitOf(l), outcomePass, floorNote(floor)
		c.belowFloor = true
		return c
	}
	missing := p.missingValues(l.Metric, true)
	if len(s.new) < stat.MinPairs {
		c := p.newCheck(l.Metric)
		c.limit = limitOf(l)
		c.setUndecided(cmp.Or(missing, "too few runs have a value in both files"))
		return c
	}
	c := t.judge(p.id.protocol, l, s, stat.DefaultConfidence)
	c.run = p.id
	c.visible, c.needs = nil, 0 // These estimates assume that there is no drift.
	if missing != "" {
		c.withholdPass(missing)
	}
	c.withholdIfDoubted(p.doubtsOf(l).ofMedian())
	return &c
}

// staysBelow reports whether both files have a metric, and all its values are below a floor. The runs then need no
// pairs. That matters for the lag, which is sampled so rarely that a short run can lack it.
func (p *filePair) staysBelow(m measure.Metric, floor time.Duration) bool {
	old, now := p.valuesOf(0, m), p.valuesOf(1, m)
	reachesFloor := func(f values.Figure) bool { return f.Value >= float64(floor) }
	return floor > 0 && old != nil && now != nil && !slices.ContainsFunc(slices.Concat(old, now), reachesFloor)
}

// series returns the values for a limit in the pairs of runs that both have them.
func (p *filePair) series(t *Trial, l stat.Threshold) (s series) {
	for i := range p.pairs() {
		if pair := t.seriesOf(l, p.runs[0][i], p.runs[1][i]); pair != nil {
			s.add(pair)
		}
	}
	s.redefined = p.isRedefined(l.Metric)
	return s
}
