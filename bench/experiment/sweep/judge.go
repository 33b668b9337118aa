package sweep

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// judge compares the points of each group of s with the group's first point. It keeps the verdicts on the key
// metrics, on those in also, and on every outcome that is better or worse.
func judge(s *result.Sweep, also []measure.Metric) {
	groups := s.Groups()
	for _, group := range groups {
		sides := lists.Map(group, func(at result.SweepPlace) result.Side { return s.Point(at).Side() })
		c := newComparison(s.Exact, len(groups), sides)
		also := slices.Concat(also, finding.MetricsNamed(finding.BatchingCosts(sides)...))
		c.Metrics = lists.Map(also, func(m measure.Metric) string { return m.Name })
		compare.Judge(c)
		for i, at := range group[1:] {
			s.Point(at).Against = verdicts(c, &c.Against[i], s.Point(group[0]), s.Point(at), also)
		}
	}
}

// newComparison returns one of n comparisons, which share the significance level equally.
func newComparison(exact bool, n int, sides []result.Side) *result.Comparison {
	return &result.Comparison{
		Exact: exact, Sides: sides,
		Confidence: stat.Simultaneous(stat.DefaultConfidence, max(n, 1)), Power: stat.DefaultPower, Tolerance: stat.DefaultTolerance,
	}
}

// verdicts returns the part of a that a sweep stores, or nil if the points have no pair of good runs. The
// result has no lines if the workloads differ, or if the runs are random and too few.
func verdicts(c *result.Comparison, a *result.Against, base, p *result.SweepPoint, also []measure.Metric) *result.Against {
	if a.Pairs == 0 {
		return nil
	}
	random := func(p *result.SweepPoint) bool { cfg := p.Config.Value(); return !c.Exact || cfg.Random() }
	if a.Workload != nil || a.Pairs < stat.MinPairs && (random(base) || random(p)) {
		a.Lines, a.Regions = []result.Line{}, nil
		return a
	}
	showsDowntime := c.HasRegionalOutage()
	a.Lines = slices.DeleteFunc(a.Lines, func(l result.Line) bool {
		if l.Ranked() && measure.Lookup(l.Metric).IsOutcome() || l.Metric == "downtime" && showsDowntime {
			return false
		}
		return !measure.IsKeyFor(l.Metric, true) && !measure.IsKeyFor(l.Metric, false) && !strings.HasPrefix(l.Metric, "election.unavailable") &&
			l.AllMessages == nil && l.Metric != "response.max" && l.Metric != "read.offered" && !slices.ContainsFunc(also, func(m measure.Metric) bool { return m.Name == l.Metric })
	})
	return a
}
