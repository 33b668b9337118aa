package advise

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// compared returns the runs of each candidate so far, without faults and with a crash.
func (a *advisor) compared() (faultFree, crashes []*result.AdvisedRun) {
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
	return faultFree, crashes
}

// side returns the runs that r summarizes. No run may be under way.
func (a *advisor) side(r *result.AdvisedRun) compare.Side { return a.sides[strings.Join(r.More, " ")] }

// addSeeds runs further seeds until the candidates have as many as consbench compare would give them, and
// returns that number. A single candidate needs no verdict, so it gets no more.
func (a *advisor) addSeeds(candidates []*result.AdvisedRun, metrics []string) (int, error) {
	for {
		sides := lists.Map(candidates, a.side)
		done := len(sides[0].File.Runs)
		planned := compare.Seeds(sides)
		if len(sides) < 2 || done >= planned {
			return done, nil
		}
		a.Progress(fmt.Sprintf("simulating seeds %d to %d", done+1, planned))
		for i := range sides {
			a.start(func() error { return a.extend(candidates[i], &sides[i], planned, metrics) })
		}
		if err := a.wait(); err != nil {
			return 0, err
		}
	}
}

// extend runs the seeds that side lacks to have total of them, and summarizes all its runs in into.
func (a *advisor) extend(into *result.AdvisedRun, side *compare.Side, total int, metrics []string) error {
	rest := side.Config
	rest.Seed += uint64(len(side.File.Runs))
	rest.Repeat = total - len(side.File.Runs)
	file, err := a.carryOut(a.ctx, rest, nil)
	if err != nil {
		return err
	}
	file.Runs = slices.Concat(side.File.Runs, file.Runs)
	whole := side.Config
	whole.Repeat = total
	return a.record(into, &whole, file, metrics)
}

// judge chooses the protocol, and then compares every candidate with the recommended one.
func (a *advisor) judge() error {
	faultFree, crashes := a.compared()
	compareWith := func(base int) error {
		if err := a.versus(faultFree, base, latencies); err != nil {
			return err
		}
		return a.versus(crashes, base, caseMetrics)
	}
	if err := compareWith(a.advice.Place); err != nil {
		return err
	}
	chooseProtocol(a.advice)
	if alt := a.advice.Recommended(); alt != nil {
		return compareWith(slices.Index(faultFree, &alt.AdvisedRun))
	}
	return nil
}

// versus compares each of runs with runs[base], and stores the lines of the given metrics. For the
// latencies, it also stores those of the regions, and the configuration.
func (a *advisor) versus(runs []*result.AdvisedRun, base int, metrics []string) error {
	// The base is compared with itself separately, because that must not take a share of the significance level.
	for _, others := range [][]*result.AdvisedRun{runs[base : base+1], slices.Concat(runs[:base], runs[base+1:])} {
		if len(others) == 0 {
			continue
		}
		sides := append([]compare.Side{a.side(runs[base])}, lists.Map(others, a.side)...)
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
