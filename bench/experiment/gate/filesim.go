package gate

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/onerun"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// simulations returns the two sides in the form of package onerun.
func (p *filePair) simulations() onerun.Sides {
	return onerun.Sides{Configs: p.configs, Mean: func(side int, metric string) float64 {
		f := p.figures(measure.Lookup(metric))
		if mean := [2]*values.Figure{f.old, f.new}[side]; mean != nil {
			return mean.Value
		}
		return 0
	}}
}

// reference returns the old simulations, which determine the tolerances and the margins.
func (p *filePair) reference() *reference {
	return &reference{config: p.configs[0], run: p.Runs[0][0], samples: p.samples(0)}
}

// mainMetrics returns the metrics that have a default limit in simulations.
func (p *filePair) mainMetrics() []measure.Metric {
	return slices.Concat(judgedMetrics, p.inEachRegion(regionalMean))
}

// samples returns the main metrics of the runs of a side.
func (p *filePair) samples(side int) []sample {
	return lists.Map(p.Runs[side], func(r *result.Run) sample { return sampleOf(r) })
}

// judgeSimulated judges the main metrics as those of a changed baseline. A threshold replaces the default limit
// of its metric, unless the user keeps that.
func (p *filePair) judgeSimulated(g *ledger) {
	g.add(lostSwaps(p.id, failuresOf(p.Runs[0][0]), failuresOf(p.Runs[1][0]))...)
	p.checkThresholds(g)
	checks := p.mainChecks(g)
	judgements := p.judgeMetrics(p.reference(), lists.Map(checks, func(c *check) measure.Metric { return c.metric }))
	for _, c := range checks {
		i := slices.IndexFunc(judgements, func(j *paired.Judgement) bool { return j.Metric == c.metric })
		switch {
		case !c.bothKnown():
			c.setUndecided(p.missingValues(c.metric, true))
		case i >= 0:
			p.record(g, c, judgements[i])
		case c.equal():
			c.outcome = outcomePass
		default:
			why := "too few seeds have a value in both files"
			g.skipCheck(c, "", why)
			continue
		}
		if setting := p.hiddenSetting(); setting != "" && c.metric.Name == "throughput" {
			c.withholdPass("the default load is too light to show the effect of --" + setting +
				"; save both files with the --clients that consbench run --clients max finds")
		}
		g.add(c)
	}
	p.excuseCostsOfGain(checks)
}

// hiddenSetting returns a setting for capacity in which the files differ, if the default clients have limited both.
// Otherwise it returns "".
func (p *filePair) hiddenSetting() string {
	for side, c := range p.configs {
		if !c.HasDefaultClients() || !c.CanSaturate() || !p.Runs[side][0].Limit.Is(result.ResourceClients) {
			return ""
		}
	}
	for _, d := range config.Differences(*p.configs[0], *p.configs[1]) {
		if slices.Contains(config.CapacitySettings, d.Name) {
			return d.Name
		}
	}
	return ""
}

// mainChecks returns a check for each main metric that a file has and whose default limit applies. It lists those in g
// as skipped that the age of a file makes incomparable.
func (p *filePair) mainChecks(g *ledger) (checks []*check) {
	for _, m := range p.mainMetrics() {
		c := p.newCheck(m)
		switch {
		case p.isReplaced(m), c.old == nil && c.new == nil:
		case strings.HasPrefix(m.Name, "stale") && p.readsDiffer(): // Only stale reads have it; see [filePair.judgeGuarantees].
		case m.Name == heapGrowth: // Only a longer run can tell a leak from a buffer that grows late.
		case c.tooNew:
			g.skipCheck(c, result.SkipNewMetric, notYetMeasured)
		case c.redefined:
			g.skipCheck(c, result.SkipRedefined, otherFiles)
		case isHeap(m.Name) && !c.bothKnown():
			g.Skipped = addSkipped(g.Skipped, skipHeap(c))
		default:
			checks = append(checks, c)
		}
	}
	return checks
}

// judgeMetrics judges the metrics by the statistics of the seeds or, if those are too few, by the rule of package onerun.
func (p *filePair) judgeMetrics(old *reference, metrics []measure.Metric) []*paired.Judgement {
	now := p.samples(1)
	if p.Pairs() >= stat.MinPairs {
		return old.compare(metrics, now, paired.Significance/float64(len(p.selected(p.Old))), true)
	}
	sides := p.simulations()
	judgements := lists.Map(metrics, func(m measure.Metric) *paired.Judgement {
		j := paired.NewJudgement(seriesOf(m, old.samples, now[:p.Pairs()]), stat.DefaultConfidence)
		j.Change = stat.Difference{Mean: mean(now, m.Name) - mean(old.samples, m.Name), P: 1}
		if sides.Differ(m) {
			j.Change.P = 0
		}
		j.Tolerance, j.Margin = old.tolerance(m), old.leastMargin(m)
		return j
	})
	paired.RuleOut(judgements, paired.Significance)
	return judgements
}

// record stores a judgement in c. Only a change for the worse fails.
func (p *filePair) record(g *ledger, c *check, j *paired.Judgement) {
	if p.Pairs() >= stat.MinPairs {
		wasEqual := j.Verdict == result.JudgedEqual
		g.narrowOutageMargin(j, c.ordinaryGap)
		c.setJudgement(j)
		if wasEqual && j.Verdict == result.JudgedInconclusive {
			c.interval = c.intervalOfDifference(j)
		}
		g.notePossibleHarm(*c, j)
	} else {
		c.meaning, c.seeds, c.margin = j.Verdict, p.Pairs(), &j.Limit
	}
	c.outcome = outcomeOfChange(j.Verdict)
	if j.Verdict == result.JudgedEqual {
		c.outcome = outcomePass
	}
	if c.margin != nil {
		c.limit = unchanged // Reports show the margin instead.
	}
	if missing := p.missingValues(c.metric, true); missing != "" && c.metric.IsLatency() {
		c.withholdPass(missing)
	}
}
