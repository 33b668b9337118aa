package advise

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// agreement is the largest range of a figure, relative to its mean, at which further seeds would add nothing. It is a
// quarter of the tolerance of a verdict.
const agreement = stat.DefaultTolerance / 4

// compared returns the runs of the candidates so far, without faults and with a crash. Some candidates lack the latter.
func (a *advisor) compared() (faultFree, crashes []*result.AdvisedRun) {
	add := func(usual, crash *result.AdvisedRun) {
		faultFree = append(faultFree, usual)
		if crash != nil {
			crashes = append(crashes, crash)
		}
	}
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

// addResponseSeeds adds seeds to the runs of all candidates without faults, unless the seeds so far agree. That rule
// ignores the differences between the candidates, so it does not favour any verdict.
func (a *advisor) addResponseSeeds() (err error) {
	faultFree, _ := a.compared()
	if slices.ContainsFunc(faultFree, seedsDiffer) {
		a.responseSeeds, err = a.addSeeds(faultFree, latencies, math.MaxInt)
	}
	return err
}

// seedsDiffer reports whether any figure of r varies between the seeds by more than [agreement].
func seedsDiffer(r *result.AdvisedRun) bool {
	for _, s := range r.Values {
		if s.High-s.Low > agreement*s.Average().Value {
			return true
		}
	}
	return false
}

// addSeeds runs further seeds until the candidates have as many as consbench compare would give them, or else most.
// It returns that number. A single candidate needs no verdict, so it gets no more.
func (a *advisor) addSeeds(candidates []*result.AdvisedRun, metrics []string, most int) (int, error) {
	for {
		sides := lists.Map(candidates, a.side)
		done := len(sides[0].File.Runs)
		planned := min(compare.Seeds(sides), most)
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
	compareWith := func(usual, crash *result.AdvisedRun) error {
		if err := a.versus(faultFree, slices.Index(faultFree, usual), latencies); err != nil {
			return err
		}
		return a.versus(crashes, slices.Index(crashes, crash), caseMetrics)
	}
	place := a.recommended()
	if err := compareWith(&place.AdvisedRun, place.Crash); err != nil {
		return err
	}
	a.chooseProtocol()
	if alt := a.advice.Recommended(); alt != nil {
		return compareWith(&alt.AdvisedRun, &alt.Crash)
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
		var options compare.Options
		if slices.Contains(metrics, outageMetric) { // It is then judged as a key metric.
			options.Metrics = []string{outageMetric}
		}
		c, err := compare.Run(a.ctx, sides, options)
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
