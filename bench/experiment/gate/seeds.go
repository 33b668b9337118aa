package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// alwaysJudged is the number of changed runs that get further seeds even after a confirmed regression. The run that
// looks worst with one seed is not always the one with the largest harm.
const alwaysJudged = 4

// changedRun is one protocol of a workload whose exact figures differ between the two sides.
type changedRun struct {
	source   *Source
	first    *result.Run // the old side's run of the first seed
	rows     []int       // indexes in the rows of the gate
	accepted []string    // the metrics that a baseline of --accept records
	old, now sampler
}

// hasDefaultLimit reports whether the limit of a simulated row is neither a threshold nor an expectation.
func hasDefaultLimit(r *result.GateRow) bool { return strings.HasPrefix(r.Limit, "+") }

// awaitsJudgement reports whether r is outside its default limit, and nothing has explained that yet.
func awaitsJudgement(r *result.GateRow) bool {
	return hasDefaultLimit(r) && r.Outcome != stat.Pass.String() && r.Judgement == ""
}

// differs reports whether r awaits a judgement because the protocol behaves differently. If only allocations or
// memory differ, both sides have done the same work, so one seed decides.
func differs(r *result.GateRow) bool { return r.Limit == tolerance && awaitsJudgement(r) }

func (c *changedRun) rowsIn(g *result.Gate) []*result.GateRow {
	return lists.Map(c.rows, func(i int) *result.GateRow { return &g.Rows[i] })
}

// noteChanges finds the changed runs of s, whose rows start at g.Rows[from], for [Options.judgeChanges].
func (o *Options) noteChanges(g *result.Gate, from int, s *Source, fresh *result.File) {
	for _, runs := range lists.GroupBy(s.simulated(), func(r *result.Run) string { return r.Protocol }) {
		protocol := runs.Key
		c := &changedRun{source: s, first: runs.Values[0]}
		for i := from; i < len(g.Rows); i++ {
			if finding.ProtocolOf(&g.Rows[i]) == protocol {
				c.rows = append(c.rows, i)
			}
		}
		s.changed = s.changed || slices.ContainsFunc(c.rowsIn(g), differs)
		config := s.Config.Only(o.Protocols, protocol)
		c.accepted = o.accept(c.rowsIn(g), config, fresh)
		if !slices.ContainsFunc(c.rowsIn(g), differs) {
			continue
		}
		c.old = sampler{name: s.Name, config: config, run: s.runOld, samples: s.samples(protocol)}
		c.old.tolerates = func(_ int, err error) bool { return !errors.Is(err, bench.ErrInterrupted) }
		c.now = sampler{name: s.Name, config: config, run: o.inProcess(None)}
		c.now.samples = (&Source{File: fresh}).samples(protocol)
		if s.revision {
			c.now.name = workingTreeName(s.workload)
			c.now.run = s.runNew
		}
		o.changed = append(o.changed, c)
	}
}

// judgeChanges compares the runs that have changed since its last call on further seeds, the most harmed first.
// One message more or less shifts all later random numbers, so a single seed cannot tell worse from different.
func (o *Options) judgeChanges(ctx context.Context, g *result.Gate) error {
	all := o.changed
	o.changed = nil
	worst := map[*changedRun]*result.GateRow{}
	for _, c := range all {
		worst[c] = slices.MinFunc(c.rowsIn(g), finding.CompareGateRows)
	}
	slices.SortStableFunc(all, func(a, b *changedRun) int { return finding.CompareGateRows(worst[a], worst[b]) })
	confirmed := false
	for i, c := range all {
		looks := seedLooks(o.seedsFor(c))
		switch {
		case looks == nil:
			o.markRest(c.rowsIn(g), result.JudgedInconclusive)
			o.warnOfOneSeed(g)
		case confirmed && i >= alwaysJudged:
			o.markRest(c.rowsIn(g), result.JudgedSkipped)
			skipAfterRegression(g, c.source.Name, "further seeds", c.first.Protocol+" "+c.source.workload)
		default:
			o.Progress.Stage(fmt.Sprintf("comparing further seeds: %s (%d of %d)", c.first.Protocol, i+1, len(all)))
			judgements, err := c.compare(ctx, o.metricsFor(g, c), looks, significance/float64(len(all)*len(looks)))
			if err != nil {
				return err
			}
			o.record(g, c, judgements)
			confirmed = confirmed || slices.ContainsFunc(c.rowsIn(g), isRegression)
		}
	}
	return nil
}

// seedsFor returns the most seeds on which both sides of c can be compared.
func (o *Options) seedsFor(c *changedRun) int {
	switch {
	case o.Update: // Both sides have all their seeds.
		return min(len(c.old.samples), len(c.now.samples))
	case c.source.revision:
		return o.seeds()
	case o.Seeds > 0:
		return min(o.Seeds, len(c.old.samples))
	}
	return len(c.old.samples)
}

func (o *Options) warnOfOneSeed(g *result.Gate) {
	const warning = "A baseline has too few seeds to tell worse from different. " +
		"To add them, run the gate with --update on the unchanged code."
	if !o.Update && o.Seeds != 1 && !slices.Contains(g.Warnings, warning) {
		g.Warnings = append(g.Warnings, warning)
	}
}

// metricsFor returns the metrics of c that the seeds decide.
func (o *Options) metricsFor(g *result.Gate, c *changedRun) []measure.Metric {
	rows := c.rowsIn(g)
	old := reference{config: &c.old.config}
	return lists.Filter(judgedMetrics, func(m measure.Metric) bool {
		own := lists.Filter(rows, func(r *result.GateRow) bool { return r.Metric == m.Name })
		hasThreshold := own != nil && !slices.ContainsFunc(own, hasDefaultLimit)
		withinLimit := counted(m.Name) && !slices.ContainsFunc(own, awaitsJudgement)
		redefined := values.Redefined(c.first, c.source.File.Environment.Definitions, m.Name)
		tooNew := predates(&c.source.File.Environment, m.Name, ifKnown(values.Of(c.first, m.Name)))
		return old.judges(m) && !hasThreshold && !withinLimit && !redefined && !tooNew && !slices.Contains(c.accepted, m.Name)
	})
}

// compare adds seeds until every metric is decided, or up to the last look.
func (c *changedRun) compare(
	ctx context.Context, metrics []measure.Metric, looks []int, level float64,
) (all []*judgement, _ error) {
	for i, n := range looks {
		if err := c.extend(ctx, n); err != nil {
			return nil, err
		}
		old := reference{config: &c.old.config, run: c.first, samples: c.old.samples}
		all = old.compare(metrics, c.now.samples[:n], level, i == len(looks)-1)
		if all != nil && !slices.ContainsFunc(all, func(j *judgement) bool { return j.open }) {
			break
		}
	}
	return all, nil
}

// extend gives both sides n samples. This build must complete each seed that the old side completes.
func (c *changedRun) extend(ctx context.Context, n int) error {
	failures := make([]error, n)
	c.now.tolerates = func(i int, err error) bool {
		failures[i] = err
		return incomplete(err)
	}
	group, ctx := errgroup.WithContext(ctx)
	limiter := parallel.NewLimiter(2)
	for _, side := range []*sampler{&c.old, &c.now} {
		release := limiter.Acquire(max(parallel.RunMemory(&side.config), parallel.Unmeasured))
		group.Go(func() error {
			defer release()
			return side.extend(ctx, n)
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for i, err := range failures {
		if err != nil && len(c.old.samples[i]) > 0 {
			return err
		}
	}
	return nil
}

// record stores the judgements in the rows of c. A metric that is equal and did not change with the first seed
// keeps its row.
func (o *Options) record(g *result.Gate, c *changedRun, judgements []*judgement) {
	if judgements == nil { // too few seeds completed
		o.markRest(c.rowsIn(g), result.JudgedInconclusive)
	}
	for _, j := range judgements {
		rows := c.rowsIn(g)
		i := slices.IndexFunc(rows, func(r *result.GateRow) bool { return r.Metric == j.metric.Name && hasDefaultLimit(r) })
		if j.verdict == result.JudgedEqual && (i < 0 || !awaitsJudgement(rows[i])) {
			continue
		}
		if i < 0 { // The first seed had nothing to compare.
			i = len(rows)
			c.rows = append(c.rows, len(g.Rows))
			row := c.source.row(c.first)
			row.Metric, row.Unit = j.metric.Name, j.metric.Unit
			row.Limit = tolerance
			g.Rows = append(g.Rows, row)
		}
		row := &g.Rows[c.rows[i]]
		j.store(row)
		row.Outcome = o.outcomeOf(j.verdict)
	}
	o.markRest(c.rowsIn(g), result.JudgedDetail)
}

// markRest gives a judgement to the rows that await one. They keep the figures of the first seed.
func (o *Options) markRest(rows []*result.GateRow, judgement string) {
	for _, r := range lists.Filter(rows, awaitsJudgement) {
		r.Judgement = judgement
		r.Outcome = o.outcomeOf(judgement)
	}
}

// outcomeOf returns the outcome of a changed row with the given judgement.
func (o *Options) outcomeOf(judgement string) string {
	switch {
	case o.Update || judgement == result.JudgedAccepted:
		return Changed
	case !o.WarnOfChanges || judgement == result.JudgedWorse:
		return stat.Fail.String()
	case judgement == result.JudgedInconclusive:
		return stat.Inconclusive.String()
	}
	return Changed
}

// isRegression reports whether r failed because it is worse or misses a limit, and not only because it differs.
func isRegression(r *result.GateRow) bool {
	return r.Outcome == stat.Fail.String() && (r.Judgement == "" || r.Judgement == result.JudgedWorse)
}

// regressed reports whether g has a confirmed regression. All changed runs must have been judged.
func regressed(g *result.Gate) bool { return slices.ContainsFunc(lists.Pointers(g.Rows), isRegression) }

// skipAfterRegression lists a check that could no longer change the verdict. run may be empty.
func skipAfterRegression(g *result.Gate, source, check, run string) {
	g.Skipped = append(g.Skipped, result.GateSkip{
		Source: source, Run: strings.TrimSpace(run), Check: check,
		Reason: result.SkipAfterRegression, Why: check + ": skipped, because a regression was already confirmed",
	})
}
