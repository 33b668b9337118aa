package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Defaults returns the default limits of the measured layer. Percentiles above p99 are not
// included, because runs shorter than an hour do not reproduce them.
func Defaults() []stat.Threshold {
	return mustParse("throughput>=-3%", "response.p50<=+5%", "response.p99<=+5%")
}

func mustParse(limits ...string) (all []stat.Threshold) {
	for _, s := range limits {
		t, err := stat.ParseThreshold(s)
		if err != nil {
			panic(err)
		}
		all = append(all, t)
	}
	return all
}

// VirtualOnly reports whether a metric is checked only in simulation. These are the far-tail
// latencies, which live runs do not reproduce, and the instruction count.
func VirtualOnly(metric string) bool {
	metric, _ = measure.SplitRegion(metric)
	if isHeap(metric) {
		return true
	}
	m := measure.Lookup(metric)
	return metric == instructions || m.Quantile > 0.99 || m.Statistic == measure.Maximum
}

// Program is one side of a pair. It runs a configuration with one protocol.
type Program func(context.Context, bench.Config) (*result.File, error)

// batches is the number of independent batches of pairs in which a metric must fail.
const batches = 2

// Trial describes a comparison of two programs in live runs.
type Trial struct {
	Source     string // name of the old program
	Config     bench.Config
	Old, New   Program
	Thresholds []stat.Threshold
	Pairs      int       // pairs per batch before it is first evaluated; see [plan]
	Deadline   time.Time // shared by all protocols
	Progress   func(done, of int, protocol string)

	Looks int              // evaluations after which a batch ends; with 0, it can last until Deadline
	Now   func() time.Time // nil means time.Now

	known []smr.Protocol // decides which options each protocol gets
}

// batch holds the values of the pairs, by metric.
type batch map[string]*series

// series holds the values of one metric in each pair.
type series struct {
	old, new               []float64
	oldAtLeast, newAtLeast bool    // at least one value of that side is a lower bound
	redefined              bool    // at least one old value has an older definition
	precision              float64 // relative error of each value
}

// add appends the values of more.
func (s *series) add(more *series) {
	s.old, s.new = append(s.old, more.old...), append(s.new, more.new...)
	s.oldAtLeast, s.newAtLeast = s.oldAtLeast || more.oldAtLeast, s.newAtLeast || more.newAtLeast
	s.redefined, s.precision = s.redefined || more.redefined, more.precision
}

// limitCheck is a limit on one metric of one protocol, with its current outcome.
type limitCheck struct {
	limit stat.Threshold
	row   result.GateRow
}

func (h *limitCheck) is(o stat.Outcome) bool { return h.row.Outcome == o.String() }

// Measured runs both programs in pairs, alternating their order, and checks the new one against
// the thresholds. While a limit is inconclusive and time remains, it adds pairs according to a
// [schedule] that is fixed in advance. A metric fails only if it also fails in a second batch, and the
// first such failure ends the trial.
//
// The error is [bench.ErrInterrupted], or wraps [ErrIncorrect], [ErrBroken], [ErrNothing] or
// [ErrBudget]. The rows then cover the pairs evaluated so far.
func Measured(ctx context.Context, t Trial) ([]result.GateRow, error) {
	if t.Now == nil {
		t.Now = time.Now
	}
	x := session{Trial: &t}
	start := t.Now()
	warm := batch{}
	for _, p := range t.Config.Protocols {
		if err := t.pair(ctx, 0, 0, p, warm); err != nil {
			return nil, err
		}
	}
	for _, l := range t.Thresholds {
		_, region := measure.SplitRegion(l.Metric.Name) // as in Matches, every protocol needs a regional value
		if s := warm[l.Metric.Name]; s == nil || region != "" && len(s.new) < len(t.Config.Protocols) {
			return nil, fmt.Errorf("threshold %q %w: a live run of %v has no value for %s", l, ErrNothing, t.Config.Duration, l.Metric.Name)
		}
	}
	n, round, left := len(t.Config.Protocols), t.Now().Sub(start), t.Deadline.Sub(t.Now())
	each := round / time.Duration(n)
	if x.schedule = plan(t.Pairs, cmp.Or(t.Looks, maxLooks), n, round, left); x.looks == 0 {
		return nil, fmt.Errorf("%w: a pair of runs takes %v, and two batches of at least %d pairs need %v for %s, but only %v remained", ErrBudget,
			each.Round(time.Millisecond), x.least, (time.Duration(x.least) * (round + each)).Round(time.Second), strings.Join(t.Config.Protocols, ", "), max(left, 0).Round(time.Second))
	}
	for _, p := range t.Config.Protocols {
		s := &stream{protocol: p, values: batch{}, next: x.first, looks: x.looks, last: each}
		s.checks = lists.Map(t.Thresholds, func(l stat.Threshold) *limitCheck { return &limitCheck{limit: l} })
		x.streams = append(x.streams, s)
	}
	err := x.run(ctx)
	stopped := slices.ContainsFunc(x.streams, (*stream).confirmed)
	for _, s := range x.streams[n:] {
		for i, h := range s.failed {
			t.confirm(h, s.checks[i], s, stopped)
		}
	}
	var rows []result.GateRow
	for _, s := range x.streams[:n] {
		for _, h := range s.checks {
			if h.row.Metric != "" {
				rows = append(rows, h.row)
			}
		}
	}
	return rows, err
}

// pair runs a protocol once on either side. i decides which side runs first.
func (t *Trial) pair(ctx context.Context, i int, seed uint64, protocol string, into batch) error {
	c := t.Config.Only(t.known, protocol)
	c.Seed += seed
	var files [2]*result.File
	for turn := range 2 {
		side := turn ^ stat.First(i)
		file, err := t.one(ctx, c, side)
		if err != nil {
			return err
		}
		files[side] = file
	}
	for k, l := range t.Thresholds {
		name := l.Metric.Name
		old, known := values.Of(&files[0].Runs[0], name)
		now, both := values.Of(&files[1].Runs[0], name)
		added := slices.ContainsFunc(t.Thresholds[:k], func(o stat.Threshold) bool { return o.Metric == l.Metric })
		if !known || !both || added {
			continue
		}
		if into[name] == nil {
			into[name] = &series{}
		}
		into[name].add(&series{
			old: []float64{old.Value}, new: []float64{now.Value}, oldAtLeast: old.AtLeast, newAtLeast: now.AtLeast,
			redefined: redefinedLive(files[0], files[1], name), precision: now.Precision,
		})
	}
	return nil
}

// redefinedLive reports whether the two live runs of a pair define a metric differently. Throughput and
// goodput are always comparable: their definitions differ only in how the edges of the measured period
// are counted, which is far below the noise of live runs.
func redefinedLive(old, now *result.File, metric string) bool {
	version := old.Environment.Definitions
	return metric != "throughput" && metric != "goodput" && version != now.Environment.Definitions && values.Redefined(&old.Runs[0], version, metric)
}

// one runs one side of a pair. An incorrect run of the old program is reported as [ErrBroken],
// because it is not the new program's fault but leaves nothing to compare with.
func (t *Trial) one(ctx context.Context, c bench.Config, side int) (*result.File, error) {
	name, program := t.Source, t.Old
	if side == 1 {
		name, program = "this build", t.New
	}
	file, err := program(ctx, c)
	switch {
	case ctx.Err() != nil || errors.Is(err, bench.ErrInterrupted):
		return nil, bench.ErrInterrupted
	case err != nil:
		return nil, fmt.Errorf("%s: %w: %w", name, ErrBroken, err)
	case len(file.Runs) != 1:
		return nil, fmt.Errorf("%s: %w: the result has %d runs instead of one", name, ErrBroken, len(file.Runs))
	}
	if err := checkRuns(name, file); err != nil {
		if side == 0 && errors.Is(err, ErrIncorrect) {
			err = fmt.Errorf("%w: %s", ErrBroken, strings.ReplaceAll(err.Error(), "\n", "; "))
		}
		return nil, err
	}
	return file, nil
}

// judge checks one metric of one protocol against a limit at the given confidence level.
func (t *Trial) judge(protocol string, l stat.Threshold, s series, confidence float64) result.GateRow {
	before, now := stat.Summarize(s.old).Median, stat.Summarize(s.new).Median
	row := result.GateRow{
		Layer: result.LayerMeasured, Source: t.Source, Run: fmt.Sprintf("%s/%d/%s", protocol, t.Config.Nodes, t.Config.Network),
		Name:   result.NameOfRun(protocol, t.Config.Network, t.Config.Nodes, t.Config.JSON()),
		Metric: l.Metric.Name, Unit: l.Metric.Unit, Limit: limit(l), Old: &before, New: &now, Pairs: len(s.new), Batches: 1,
		OldAtLeast: s.oldAtLeast, NewAtLeast: s.newAtLeast, Redefined: s.redefined,
	}
	if s.redefined && l.Relative {
		row.Outcome, row.Note = stat.Inconclusive.String(), otherRevisions
		return row
	}
	ratio, err := stat.Paired(s.old, s.new, confidence)
	estimate := ratio
	if err == nil && !l.Relative {
		estimate, err = stat.Single(s.new, confidence)
	}
	if err != nil {
		row.Outcome, row.Note = stat.Inconclusive.String(), err.Error()
		return row
	}
	if !l.Relative {
		l = l.Widen(s.precision)
	}
	if !s.redefined {
		row.Change = relative(ratio.Value)
	}
	if s.oldAtLeast || s.newAtLeast {
		row.Outcome, row.Note = s.despiteBounds(l, l.Evaluate(estimate, stat.DefaultPower)).String(), valueNote(&row)
		return row
	}
	if ratio.Bounded() && !s.redefined {
		row.Confidence = confidence
		row.Low, row.High = relative(ratio.Low), relative(ratio.High)
	}
	v := l.Catches(ratio, batches, stat.DefaultPower)
	if math.IsNaN(v) { // the limit is absolute or demands an improvement
		v = ratio.Visible(stat.DefaultPower)
	}
	if !math.IsInf(v, 0) {
		row.Visible = &v
	}
	outcome := l.Evaluate(estimate, stat.DefaultPower)
	row.Outcome = outcome.String()
	if outcome != stat.Inconclusive {
		return row
	}
	if change := math.Abs(l.Limit - 1); l.Relative && change > 0 {
		row.Needs = ratio.PairsFor(change, stat.DefaultPower)
		if row.Needs <= len(s.new) && row.Needs > 0 {
			row.Needs = 2 * len(s.new)
		}
	}
	if len(s.new) < t.Pairs {
		row.Note = fmt.Sprintf("--budget allowed only %d of %d pairs", len(s.new), t.Pairs)
	}
	return row
}

// despiteBounds returns outcome if it holds whatever the true values behind the lower bounds are, and
// is inconclusive otherwise.
func (s *series) despiteBounds(l stat.Threshold, outcome stat.Outcome) stat.Outcome {
	mayPass, mayFail := l.Relative && s.oldAtLeast, s.newAtLeast // for an upper limit
	if l.AtLeast {
		mayPass, mayFail = mayFail, mayPass
	}
	if outcome == stat.Pass && mayFail || outcome == stat.Fail && mayPass {
		return stat.Inconclusive
	}
	return outcome
}

func relative(ratio float64) *float64 {
	if math.IsInf(ratio, 0) || math.IsNaN(ratio) {
		return nil
	}
	return new(ratio - 1)
}

// confirm combines a failure in the first batch with the outcome of the second. If the second
// batch does not fail, the pooled pairs can pass or be inconclusive.
// stopped says that another failure ended the trial.
func (t *Trial) confirm(h, second *limitCheck, s *stream, stopped bool) {
	if second.row.Metric == "" || len(s.values[h.limit.Metric.Name].new) < stat.MinPairs {
		h.row.Outcome, h.row.Note = stat.Inconclusive.String(), "failed in the first batch of pairs, but --budget left no time for a second"
		if stopped {
			h.row.Note = "failed in the first batch of pairs; the gate confirmed another failure and stopped before the second"
		}
		return
	}
	if second.is(stat.Fail) {
		h.row = second.row
		h.row.Note, h.row.Batches = "failed in two batches of pairs", batches
		return
	}
	h.row = t.pooled(s, h.limit)
	if h.is(stat.Fail) {
		h.row.Outcome = stat.Inconclusive.String()
	}
	h.row.Note, h.row.Batches = "failed in the first batch of pairs but not in the second", batches
}

// pooled judges a limit on the pairs of the second batch s and of its first batch together.
func (t *Trial) pooled(s *stream, l stat.Threshold) result.GateRow {
	var both series
	both.add(s.first.values[l.Metric.Name])
	both.add(s.values[l.Metric.Name])
	return t.judge(s.protocol, l, both, stat.DefaultConfidence)
}
