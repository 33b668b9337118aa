package compare

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Judge recomputes the comparisons in c from its samples.
func Judge(c *result.Comparison) {
	c.Against, c.Rules = []result.Against{}, result.ComparisonRules
	for i := 1; i < len(c.Sides); i++ {
		c.Against = append(c.Against, against(c, 0, i))
	}
}

// Current returns c with the verdicts of the current rules. It does not change c. A comparison of
// election trials has no samples, and keeps its verdicts.
func Current(c *result.Comparison) *result.Comparison {
	if c.Rules >= result.ComparisonRules || !slices.ContainsFunc(c.Sides, func(s result.Side) bool { return len(s.Samples) > 0 }) {
		return c
	}
	again := *c
	Judge(&again)
	again.Rules = c.Rules // so that a report can say that its verdicts are not those of the file
	return &again
}

// both holds the paired good runs of two sides.
type both struct {
	c       *result.Comparison
	sides   [2]*result.Side
	configs [2]config.Config
	pairs   [][2]*result.Sample
	ranker  paired.Ranker
}

func pairUp(c *result.Comparison, base, side int) *both {
	b := &both{c: c, sides: [2]*result.Side{&c.Sides[base], &c.Sides[side]}}
	for i, s := range b.sides {
		b.configs[i] = s.Config.Value()
	}
	b.pairs = result.GoodPairs(b.sides[0], b.sides[1])
	b.dropInvalidPairs()
	b.ranker = paired.Ranker{
		Comparison: c,
		// Live runs usually need a statistic that ignores outliers, but not if only some of them lost their leader.
		UsesMeans:   c.Exact || slices.ContainsFunc(lists.Pointers(c.Sides), (*result.Side).Clustered),
		IsRandom:    b.configs[0].Random() || b.configs[1].Random(),
		ProvesEqual: b.provesEqual(),
	}
	return b
}

func against(c *result.Comparison, base, side int) result.Against {
	b := pairUp(c, base, side)
	a := result.Against{Base: base, Side: side, Pairs: len(b.pairs), Lines: []result.Line{}}
	if len(b.pairs) == 0 {
		return a
	}
	a.Workload = config.WorkloadDifferences(&b.configs[0], &b.configs[1])
	dropsUnequally := c.Sides[a.Base].DropsFaults() != c.Sides[a.Side].DropsFaults()
	if (dropsUnequally || b.skippedUnequally()) && !slices.Contains(a.Workload, "fault") {
		a.Workload = append(a.Workload, "fault")
	}
	reads := b.offers(0, "read") && b.offers(1, "read")
	batchingCosts := finding.BatchingCosts(c.Sides)
	isKey := func(d *paired.Ranking) bool {
		isAsked := slices.Contains(c.Metrics, d.Metric) || slices.Contains(batchingCosts, d.Metric)
		showsDowntime := d.Metric == "downtime" && finding.ShowsDowntime(c)
		return isAsked || showsDowntime || d.Region != "" || measure.IsKeyFor(d.Metric, reads) || slices.Contains(result.OutageTails, d.Metric)
	}
	var drafts []*paired.Ranking
	for _, m := range measure.Metrics() {
		var d *paired.Ranking
		switch {
		case c.Exact && m.Kind == measure.ProcessCPU:
			continue // this measures the simulator, not the sides
		case isFailover(m.Name):
			d = b.elections(m)
		default:
			d = b.values(m, func(s, other *result.Sample) (values.Figure, bool) { return comparedFigure(s, other, m.Name) })
		}
		if d.A.Count+d.B.Count > 0 || d.Lacks == result.LacksSamples && isKey(d) {
			drafts = append(drafts, d)
		}
	}
	drafts = slices.Concat(drafts, b.after(reads), b.regions(reads))
	drafts = append(drafts, b.asked(drafts)...)
	b.ranker.Decide(drafts, isKey)
	b.decideWithFewSeeds(drafts)
	reweighted := b.reweighted()
	for _, d := range drafts {
		b.qualify(d, reweighted, a.Workload != nil)
	}
	for _, d := range drafts {
		allowForClusters(d, drafts)
		if d.Region == "" {
			a.Lines = append(a.Lines, d.Line)
		} else {
			a.Regions = append(a.Regions, d.Line)
		}
	}
	if !reads { // messages/op counts all kinds already
		weighBackgroundMessages(a.Lines)
	}
	return a
}

// asked compares the metrics that the user asked for and that are not among the usual drafts, such as p99@during.
func (b *both) asked(usual []*paired.Ranking) (drafts []*paired.Ranking) {
	for _, name := range b.c.Metrics {
		m, err := measure.Find(name)
		isDrafted := slices.ContainsFunc(usual, func(d *paired.Ranking) bool { return measure.InRegion(d.Metric, d.Region) == name })
		if err != nil || isDrafted || measure.IsRegistered(name) {
			continue
		}
		d := b.values(m, func(s, _ *result.Sample) (values.Figure, bool) { return FigureOf(s, name) })
		if d.A.Count+d.B.Count > 0 {
			drafts = append(drafts, d)
		}
	}
	return drafts
}

// qualify withdraws the verdict of a line that would not mean what it says.
func (b *both) qualify(d *paired.Ranking, reweighted, otherWorkload bool) {
	l := &d.Line
	better := d.Subject.Better
	if isAvailability(l.Metric) {
		showAvailabilities(l)
		if !b.stallsExplain(d.Bounds) { // Otherwise a longer run would only raise the share of failed commands.
			better = measure.Higher
		}
	}
	allowForBounds(l, better, d.Bounds)
	dependsOnShares := d.Subject.Statistic == measure.Percentile || d.Subject.Statistic == measure.Mean
	unranked := ""
	switch {
	case l.Verdict == result.OneSided:
	case otherWorkload:
		unranked = result.OtherWorkload
	case l.Lacks == result.LacksSamples:
	case b.configs[0].Duration != b.configs[1].Duration && d.Subject.DependsOnDuration():
		unranked = result.OtherWorkload
	case reweighted && l.Region == "" && d.Subject.Kind == measure.ClientLatency && dependsOnShares:
		unranked = result.Reweighted
	}
	if unranked != "" {
		if l.Verdict, l.Needed = unranked, 0; l.Lacks != result.LacksSamples {
			l.Lacks = ""
		}
	}
	if b.redefined(l.Metric) {
		allowForDefinitions(l)
	}
	b.allowForSearches(d)
	b.allowForRouting(d)
	b.allowForPipes(d)
	b.allowForOutageLimits(d)
	b.allowForOverload(d)
	b.allowForStalls(d)
	b.allowForInvalidRuns(d)
	tooFewFailovers := isFailover(l.Metric) && min(l.A.Count, l.B.Count) < result.MinElections
	if !tooFewFailovers && !isAvailability(l.Metric) { // The interval of an availability is that of the failed commands.
		l.Within = d.PossibleDifference()
	}
}

// offers reports whether side 0 or 1 was offered operations of a kind, which is read or write.
func (b *both) offers(side int, kind string) bool {
	return slices.ContainsFunc(b.pairs, func(p [2]*result.Sample) bool { _, known := p[side].Values[kind+".offered"]; return known })
}

// measures reports whether side 0 or 1 has the latency of which metric is a percentile. If it then lacks
// the percentile, it has too few samples.
func (b *both) measures(side int, metric string) bool {
	witness := "operation.max_during"
	if metric != "operation.p99_during" {
		family, _, _ := strings.Cut(metric, ".")
		if witness = family + ".max"; measure.Lookup(metric).Statistic != measure.Percentile {
			return false
		}
	}
	return slices.ContainsFunc(b.pairs, func(p [2]*result.Sample) bool { _, known := comparedFigure(p[side], p[1-side], witness); return known })
}

// redefined reports whether a metric's definition was corrected between the builds that measured
// the two sides.
func (b *both) redefined(metric string) bool {
	x, y := b.sides[0].Definitions, b.sides[1].Definitions
	older := 0
	if y < x {
		older = 1
	}
	return x != y && slices.ContainsFunc(b.pairs, func(p [2]*result.Sample) bool {
		return Redefined(p[older], b.sides[older].Network, min(x, y), metric)
	})
}

// values compares a figure that each run has once. of reads it from a run that is paired with other.
func (b *both) values(m measure.Metric, of func(s, other *result.Sample) (values.Figure, bool)) *paired.Ranking {
	series := &paired.Series{Metric: m}
	for _, p := range b.pairs {
		series.Add(paired.Known(of(p[0], p[1])), paired.Known(of(p[1], p[0])))
		series.OrdinaryGap = max(series.OrdinaryGap, p[0].OrdinaryGap, p[1].OrdinaryGap)
	}
	d := paired.NewRanking(series)
	if isAvailability(m.Name) {
		d.Subject.Better = measure.Lower
		series.Paired = [2][]values.Figure{failedShares(series.Paired[0]), failedShares(series.Paired[1])}
	}
	if series.Pairs() < min(len(b.pairs), stat.MinPairs) && b.measures(0, m.Name) && b.measures(1, m.Name) {
		d.Withhold(result.LacksSamples, 0)
	} else {
		b.ranker.Estimate(d, series)
		b.findClusters(d, series)
	}
	if d.Verdict != result.OneSided && m.Kind == measure.CommandRate && !b.fellBehind() {
		switch keptUp := b.limited(0) && b.limited(1); {
		case keptUp && (b.missedDeadlines(0, m) || b.missedDeadlines(1, m)): // The offered rate does not set this goodput.
		case keptUp:
			d.Verdict, d.Lacks, d.Needed = result.OfferedRate, "", 0
		case !d.Is(stat.Same) && b.slowerHasRoom(&d.Line):
			d.Verdict, d.Lacks, d.Needed = result.NotRanked, "", 0
		}
	}
	return d
}

// provesEqual reports whether equal figures in all pairs show that the sides are equal. With few seeds, they can be
// chance, for example if the same replica times out first on both sides. Two recordings of the same runs are exempt.
func (b *both) provesEqual() bool {
	if len(b.pairs) >= stat.MinPairs {
		return true
	}
	sameSettings := b.configs[0].Fingerprint(b.sides[0].Protocol) == b.configs[1].Fingerprint(b.sides[1].Protocol)
	differs := func(p [2]*result.Sample) bool { return p[0].Values["response.mean"] != p[1].Values["response.mean"] }
	return sameSettings && !slices.ContainsFunc(b.pairs, differs)
}

// limited reports whether the throughput of a side equals its offered rate.
func (b *both) limited(side int) bool {
	cfg := &b.configs[side]
	var shares []float64
	for _, p := range b.pairs {
		if offered := p[side].Values["offered"]; offered > 0 {
			shares = append(shares, p[side].Values["throughput"]*cfg.Duration.Seconds()/offered)
		}
	}
	return cfg.Rate > 0 && overload.KeptUp(stat.Summarize(shares).Median, 1)
}

// missedDeadlines reports whether m is a goodput that late responses keep below the throughput of a side.
func (b *both) missedDeadlines(side int, m measure.Metric) bool {
	kind, isGoodput := strings.CutSuffix(m.Name, "goodput")
	if !isGoodput {
		return false
	}
	var inTime, all float64
	for _, p := range b.pairs {
		inTime += p[side].Values[m.Name]
		all += p[side].Values[kind+"throughput"]
	}
	return !overload.KeptUp(inTime, all)
}
