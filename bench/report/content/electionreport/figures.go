package electionreport

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// trialsFigure plots the distribution of each phase for a single setting. For several settings, it
// plots the first commit of each, or the announced phase if that is compared with published results.
func trialsFigure(all []result.ElectionSetting) doc.Block {
	published := slices.ContainsFunc(all, isPublished)
	f := &doc.Figure{
		Title: "Trials", Heading: "Distribution of election times", Extra: !published,
		Caption: "The fraction of trials that finished within each time. A curve ends where fewer than ten trials took longer.",
		X:       doc.Axis{Title: "time until a leader is announced", Unit: doc.Nanoseconds, Scale: doc.Log},
	}
	p := doc.Panel{Y: doc.Axis{Title: "fraction of trials", Unit: doc.Share, Scale: doc.Tail}}
	if len(all) == 1 {
		f.X.Title = "time to each phase, " + settingName(all, &all[0])
		for i, ph := range phasesOf(&all[0]) {
			p.Curves = append(p.Curves, distribution(phaseNames[i], all[0].Trials, ph))
		}
	} else {
		for i := range all {
			phase := &all[i].Phases.Announced
			if !published {
				phase, f.X.Title = &all[i].Phases.FirstCommit, "time until the first commit"
			}
			c := distribution(settingName(all, &all[i]), all[i].Trials, phase)
			c.Style = doc.Style(i + 1)
			p.Curves = append(p.Curves, c)
		}
	}
	p.Curves = slices.DeleteFunc(p.Curves, func(c doc.Curve) bool { return len(c.X) == 0 })
	if len(p.Curves) == 0 {
		return nil
	}
	f.Panels = []doc.Panel{p}
	return f
}

// distribution returns the cumulative distribution of a phase. It omits quantiles with fewer than ten
// trials above them.
func distribution(name string, trials int, ph *result.Phase) doc.Curve {
	c := doc.Curve{Name: name}
	add := func(share float64, t *int64) {
		if t != nil && float64(trials)*(1-share) >= 10-1e-6 {
			c.X, c.Y = append(c.X, float64(*t)), append(c.Y, share)
		}
	}
	for i, q := range ph.Quantiles {
		add(float64(i)/100, q)
	}
	add(.999, ph.P999)
	return c
}

// sizeFigure plots the time until the first commit against the cluster size. It returns nil unless there are
// several sizes.
func sizeFigure(all []result.ElectionSetting) doc.Block {
	if len(sizes(all)) < 2 {
		return nil
	}
	f := &doc.Figure{
		Title: "Election time by cluster size", Extra: true, X: doc.Axis{Title: "servers", Unit: doc.Whole, Scale: doc.Log},
		Caption: "Time until the first commit of a new leader. Bars are 95% confidence intervals. " +
			"A point is missing if it has too few trials or depends on an unfinished one.",
	}
	timeoutRange := func(s result.ElectionSetting) string { return s.TimeoutsAmong(all) }
	ranges := lists.Distinct(all, timeoutRange)
	rangeFollowsSize := all[0].Config.Topology != "" && len(all) == len(sizes(all))*len(lists.Distinct(all, systemName))
	series := lists.GroupBy(all, func(s result.ElectionSetting) string {
		if len(ranges) == 1 || rangeFollowsSize {
			return systemName(s)
		}
		return systemName(s) + " " + timeoutRange(s)
	})
	if !onlySizesDiffer(all) && (len(ranges) == 1 || rangeFollowsSize) { // The conditions name a shared range.
		f.Caption += " Election timeout: " + doc.List(ranges...) + "."
	}
	median := doc.Panel{Y: doc.Axis{Title: "median", Unit: doc.Nanoseconds}}
	tail := doc.Panel{Y: doc.Axis{Title: "p99", Unit: doc.Nanoseconds}}
	for i, g := range series {
		slices.SortStableFunc(g.Values, func(a, b result.ElectionSetting) int { return cmp.Compare(a.Config.Nodes, b.Config.Nodes) })
		named := doc.Curve{Name: g.Key, Style: doc.Style(i + 1)}
		median.Curves = append(median.Curves, curveBySize(named, g.Values, "election.first_commit", 50))
		tail.Curves = append(tail.Curves, curveBySize(named, g.Values, "election.first_commit.p99", 99))
	}
	hasPoints := func(c doc.Curve) bool {
		return slices.ContainsFunc(c.Y, func(y float64) bool { return !math.IsNaN(y) })
	}
	f.Panels = lists.Filter([]doc.Panel{median, tail}, func(p doc.Panel) bool { return slices.ContainsFunc(p.Curves, hasPoints) })
	if len(f.Panels) == 0 {
		return nil
	}
	return f
}

func systemName(s result.ElectionSetting) string {
	return wording.Sentences(s.Name(), s.Config.Network)
}

// curveBySize adds a point for each setting to c. metric is the given percentile of the first commit. A value that
// is unknown or only a lower bound leaves a gap.
func curveBySize(c doc.Curve, settings []result.ElectionSetting, metric string, percentile int) doc.Curve {
	for _, s := range lists.Pointers(settings) {
		f, known := values.OfSetting(s, metric)
		c.Texts = append(c.Texts, wording.Time(f))
		if !known || f.AtLeast {
			f.Value = math.NaN()
		}
		c.X, c.Y = append(c.X, float64(s.Config.Nodes)), append(c.Y, f.Value)
		low, high := percentileInterval(percentile, s.Trials, s.Phases.FirstCommit.Quantiles)
		c.Low, c.High = append(c.Low, low), append(c.High, high)
	}
	return c
}

// percentileInterval returns a 95% confidence interval of a percentile from the 101 quantiles of a phase, or NaN if
// one of its ends is unknown. The share of trials below the true percentile is binomial, so the interval reaches
// 1.96 of its standard deviations to both sides, rounded outwards to whole percentiles.
func percentileInterval(percentile, trials int, quantiles []*int64) (low, high float64) {
	deviation := math.Sqrt(float64(percentile*(100-percentile)) / float64(max(trials, 1)))
	reach := int(math.Ceil(1.96 * deviation))
	from, to := percentile-reach, percentile+reach
	if from < 0 || to >= len(quantiles) || quantiles[from] == nil || quantiles[to] == nil {
		return math.NaN(), math.NaN()
	}
	return float64(*quantiles[from]), float64(*quantiles[to])
}
