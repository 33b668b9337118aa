package advise

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// judge chooses the protocol, and then compares every candidate with the recommended one.
func (a *advisor) judge() error {
	var faultFree, crashes []*result.AdvisedRun
	add := func(u, c *result.AdvisedRun) { faultFree, crashes = append(faultFree, u), append(crashes, c) }
	for i := range a.advice.Places {
		add(&a.advice.Places[i].AdvisedRun, a.advice.Places[i].Crash)
	}
	for i := range a.advice.Alternatives {
		add(&a.advice.Alternatives[i].AdvisedRun, &a.advice.Alternatives[i].Crash)
	}
	if r := a.advice.Rival; r != nil {
		add(&r.Response[1], r.Crash)
	}
	best := a.advice.Place
	if err := a.versus(faultFree, best, latencies); err != nil {
		return err
	}
	chooseProtocol(a.advice)
	if alt := a.advice.Recommended(); alt != nil {
		best = slices.Index(faultFree, &alt.AdvisedRun)
		if err := a.versus(faultFree, best, latencies); err != nil {
			return err
		}
	}
	return a.versus(crashes, best, caseMetrics)
}

// versus compares each of runs with runs[base], and stores the lines of the given metrics. For the
// latencies, it also stores those of the regions, and the configuration.
func (a *advisor) versus(runs []*result.AdvisedRun, base int, metrics []string) error {
	side := func(r *result.AdvisedRun) compare.Side { return a.sides[strings.Join(r.More, " ")] }
	// The base is compared with itself separately, because that must not take a share of the significance level.
	for _, others := range [][]*result.AdvisedRun{runs[base : base+1], slices.Concat(runs[:base], runs[base+1:])} {
		if len(others) == 0 {
			continue
		}
		sides := append([]compare.Side{side(runs[base])}, lists.Map(others, side)...)
		c, err := compare.Run(a.ctx, sides, compare.Options{})
		if err != nil {
			return err
		}
		for i, against := range c.Against {
			lines := against.Lines
			if slices.Equal(metrics, latencies) {
				lines = append(lines, against.Regions...)
				others[i].Config = c.Sides[against.Side].Config
			}
			others[i].Versus = slices.DeleteFunc(lines, func(l result.Line) bool { return !slices.Contains(metrics, l.Metric) })
		}
	}
	return nil
}
