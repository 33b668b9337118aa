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
)

// buildDriftLimits replace [Defaults] for two files. Their runs were not interleaved, so the state of the machine
// differs between them. results/gate.md has the measured drift.
// Programs keep their limits, which are wide already.
var buildDriftLimits = []string{"throughput>=-25%", "response.p50<=+25%", "response.p99<=+100%"}

// noTailLimit says how to check the tail latency of a program. That takes a second gate, because a threshold replaces
// all default limits.
const noTailLimit = "the tail latency of a program or server has no default limit; " +
	"to check it, run the gate again with --threshold 'p99<=+100%'"

// driftLimits returns the default limits of live runs.
func (p *filePair) driftLimits() []stat.Threshold {
	c := p.configs[0]
	if c.RunsProgram() {
		return steadyLimits(c)
	}
	limits := mustParse(buildDriftLimits...)
	if len(c.Faults) > 0 {
		limits = append(limits, mustParse(outageLimitOf(c))...)
	}
	return limits
}

// judgeLive judges live runs as one batch of pairs. The runs are independent, so their order in the files can pair them.
func (p *filePair) judgeLive(g *ledger) {
	layer := liveLayer{&Options{Against: p.Old.Name, Config: *p.configs[0], Allow: p.Allow}}
	trial := Trial{Config: *p.configs[0]}
	limits := layer.defaultLimits(g, p.driftLimits())
	hasDefaults := len(p.Thresholds) == 0
	if hasDefaults {
		limits = layer.knownLimits(g, limits, p.measured(limits))
		trial.floors = map[string]time.Duration{"lag.max": lagFloor, "read.p50": readFloor}
		if p.configs[0].RunsProgram() {
			g.Skipped = append(g.Skipped, p.newCheck(measure.Lookup("response.p99")).skip("", noTailLimit))
		}
	} else {
		g.warnOnce(replacedLiveLimits(limits))
		limits = p.Thresholds
	}
	for _, l := range limits {
		switch c := p.judgeLimit(&trial, l); {
		case c.old == nil && c.new == nil:
			g.Skipped = append(g.Skipped, c.skip("", inNeitherFile))
		case c.redefined && hasDefaults:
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
	floor := t.floors[l.Metric.Name]
	if p.staysBelow(l.Metric, floor) && l.Relative {
		c := p.newCheck(l.Metric)
		c.limit, c.outcome, c.note = limitOf(l), outcomePass, floorNote(floor)
		return c
	}
	s := p.series(l.Metric, floor)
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
	return &c
}

// staysBelow reports whether both files have a metric, and all its values are below a floor. The runs then need no
// pairs. That matters for the lag, which is sampled so rarely that a short run can lack it.
func (p *filePair) staysBelow(m measure.Metric, floor time.Duration) bool {
	old, now := p.valuesOf(0, m), p.valuesOf(1, m)
	reachesFloor := func(f values.Figure) bool { return f.Value >= float64(floor) }
	return floor > 0 && old != nil && now != nil && !slices.ContainsFunc(slices.Concat(old, now), reachesFloor)
}

// series returns the values of a metric in the pairs of runs that both have it.
func (p *filePair) series(m measure.Metric, floor time.Duration) (s series) {
	for i := range p.pairs() {
		if pair := seriesOfPair(p.runs[0][i], p.runs[1][i], m.Name, floor); pair != nil {
			s.add(pair)
		}
	}
	s.redefined = p.isRedefined(m)
	return s
}
