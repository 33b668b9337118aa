package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// metrics are the metrics of the gate's default thresholds.
var metrics = lists.Map(gate.Defaults(), func(t stat.Threshold) string { return t.Metric.Name })

// Pair holds the measurements of an old and a new run, in the order of Trial.Metrics.
type Pair struct {
	Old     []float64 `json:"old"`
	New     []float64 `json:"new"`
	Swapped bool      `json:"swapped,omitempty"` // the new program ran first
}

// side returns Old for 0 and New for 1.
func (p *Pair) side(i int) *[]float64 { return [...]*[]float64{&p.Old, &p.New}[i] }

// Counts counts comparisons by verdict. A comparison with an incorrect run counts as failed.
type Counts struct {
	Comparisons  int `json:"comparisons"`
	Failed       int `json:"failed"`
	Inconclusive int `json:"inconclusive"`
	Passed       int `json:"passed"`
	Seconds      int `json:"second_batches"` // comparisons that needed a second batch
}

// Comparison is one live verdict.
type Comparison struct {
	Verdict string           `json:"verdict"`
	Error   string           `json:"error,omitempty"`
	Second  bool             `json:"second_batch"`
	Rows    []result.GateRow `json:"rows"`
}

// Effect is the drop in throughput that an injected delay causes.
type Effect struct {
	Burn  time.Duration `json:"burn_ns"` // CPU time added to every proposal
	Pairs int           `json:"pairs"`
	Fall  float64       `json:"fall"` // the relative drop in throughput
	Low   float64       `json:"low"`
	High  float64       `json:"high"`
}

// Trial is the whole experiment.
type Trial struct {
	Schema      string             `json:"schema"`
	Started     string             `json:"started"`
	Environment result.Environment `json:"environment"`
	Settings    Settings           `json:"settings"`
	Config      bench.Config       `json:"config"`
	Metrics     []string           `json:"metrics"`
	Took        time.Duration      `json:"took_ns"`

	Live      Counts             `json:"live"`
	Broken    []string           `json:"broken"` // errors of the comparisons that were repeated
	Resampled Counts             `json:"resampled"`
	Blocks    Counts             `json:"resampled_blocks"`
	Follows   map[string]float64 `json:"follows"`      // correlation of the log-ratios of consecutive pairs
	Second    map[string]Bounds  `json:"second_place"` // ratio of the second run of a pair to the first

	Sees            float64  `json:"sees"` // median of the smallest throughput drops that live comparisons claimed to detect
	Calibration     []Effect `json:"calibration"`
	Injected        Effect   `json:"injected"`
	Caught          Counts   `json:"caught"`
	CaughtLooking   Counts   `json:"caught_with_all_looks"`
	LiveCaught      Counts   `json:"caught_live"`
	Verdict         string   `json:"verdict"` // "held", "failed", or empty for an unfinished or quick trial
	Why             []string `json:"why"`     // the checks that failed
	Comparisons     []Comparison
	LiveInjected    []Comparison
	Pairs           []Pair `json:"pairs"`            // the protocol against itself
	Changed         []Pair `json:"injected_pairs"`   // the protocol against its slowed version
	CalibratedPairs int    `json:"calibrated_pairs"` // pairs run during calibration
}

// liveRows returns the rows of a metric in the live comparisons of the protocol with itself.
func (t *Trial) liveRows(metric string) []result.GateRow {
	rows := lists.FlatMap(t.Comparisons, func(c Comparison) []result.GateRow { return c.Rows })
	return lists.Filter(rows, func(r result.GateRow) bool { return r.Metric == metric })
}

// Bounds is an estimate with its 95% confidence interval.
type Bounds struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

func newTrial(s Settings) Trial {
	c := s.config()
	t := Trial{
		Schema: schema, Started: time.Now().UTC().Format(time.RFC3339), Environment: bench.Describe(&c), Settings: s, Config: c, Metrics: metrics,
		Comparisons: []Comparison{}, LiveInjected: []Comparison{}, Pairs: []Pair{}, Changed: []Pair{}, Calibration: []Effect{}, Why: []string{}, Broken: []string{},
	}
	t.Environment.Floors = bench.Floors(c.Dir)
	return t
}

// experiment is a trial in progress.
type experiment struct {
	Trial
	run   func(ctx context.Context, c bench.Config, burn time.Duration) (*result.File, error)
	save  func(*Trial) error
	log   io.Writer
	began time.Time

	now     func() time.Time
	until   time.Time     // when the budget of this invocation ends
	entries float64       // entries per second in the last run without a delay
	pair    time.Duration // the most recent measurement of how long a pair takes
}

// errTime reports that the budget is used up. The measurements so far are saved.
var errTime = errors.New("the time budget is used up; continue with -resume (and optionally a larger -budget)")

func (e *experiment) say(format string, args ...any) {
	if e.log != nil {
		fmt.Fprintf(e.log, "%6.0fs  %s\n", e.now().Sub(e.began).Seconds(), fmt.Sprintf(format, args...))
	}
}

// all runs the remaining stages of the trial.
func (e *experiment) all(ctx context.Context) error {
	if e.now == nil {
		e.now = time.Now
	}
	e.began, e.until = e.now().Add(-e.Took), e.now().Add(e.Settings.Budget)
	keep := func() error {
		e.Took = e.now().Sub(e.began).Round(time.Second)
		return e.save(&e.Trial)
	}
	// Measure the duration of a pair and the rate of proposals. Do it twice, because the first pair is
	// slow.
	for range 2 {
		if _, err := e.record(ctx, 0, 1); err != nil {
			return errors.Join(err, keep())
		}
	}
	e.say("a pair of runs takes %v, so the whole trial needs about %v", e.pair.Round(time.Millisecond), (time.Duration(e.left()) * e.pair).Round(time.Second))
	for len(e.Comparisons) < e.Settings.Comparisons {
		c, pairs, err := e.compare(ctx, 0)
		if err != nil {
			return errors.Join(err, keep())
		}
		if c.Error != "" && c.Verdict != stat.Fail.String() {
			e.Broken = append(e.Broken, c.Error)
			e.say("comparison %d ended with an error and will be repeated: %s", len(e.Comparisons)+1, c.Error)
			if err := keep(); err != nil || len(e.Broken) > maxBroken {
				return errors.Join(fmt.Errorf("%d comparisons ended with an error; the last error was: %s", len(e.Broken), c.Error), err)
			}
			continue
		}
		e.Comparisons, e.Pairs = append(e.Comparisons, c), append(e.Pairs, pairs...)
		e.Live.add(c)
		e.say("comparison %d of %d: %s; %v of %v left", len(e.Comparisons), e.Settings.Comparisons, c.Verdict, e.until.Sub(e.now()).Round(time.Second), e.Settings.Budget)
		if err := keep(); err != nil {
			return err
		}
	}
	if len(e.Pairs) == 0 {
		return errors.New("no comparison recorded any pairs: " + e.Comparisons[0].Error)
	}
	e.describe()
	e.say("resampling comparisons from %d pairs", len(e.Pairs))
	e.Resampled = e.resample(ctx, e.Pairs, 1, 0, 1)
	e.Blocks = e.resample(ctx, e.Pairs, block, 0, 2)
	e.say("resampled: %d of %d comparisons failed (%d with block resampling)", e.Resampled.Failed, e.Resampled.Comparisons, e.Blocks.Failed)
	if err := e.inject(ctx, keep); err != nil {
		return errors.Join(err, keep())
	}
	e.judge()
	return keep()
}

// maxBroken is how many comparisons may be repeated after an error.
const maxBroken = 3

// left estimates the remaining work, in pairs.
func (e *experiment) left() int {
	s := &e.Settings
	n := (s.Comparisons - len(e.Comparisons)) * (s.Pairs + 1)
	if len(e.Changed) == 0 {
		n += 6*s.Pairs + s.Injected
	}
	return n + (s.LiveInjected-len(e.LiveInjected))*(2*s.Pairs+1)
}

// share returns the time available for a number of pairs, as their proportion of the remaining budget.
func (e *experiment) share(pairs int) time.Duration {
	return e.until.Sub(e.now()) / time.Duration(max(e.left(), 1)) * time.Duration(pairs)
}

// compare runs one live comparison within its share of the budget, with the new side slowed by burn.
// It takes only one look. Several looks are tested by resampling.
func (e *experiment) compare(ctx context.Context, burn time.Duration) (Comparison, []Pair, error) {
	if !e.now().Before(e.until) {
		return Comparison{}, nil, errTime
	}
	r := &recorder{e: e}
	share := 2 * e.share(e.Settings.Pairs+1) // the first batch gets half of it
	if burn > 0 {
		share = e.share(2*e.Settings.Pairs + 1)
	}
	// Too few pairs would prove little, so exceed the share and rely on -resume if necessary.
	least := min(minLivePairs, e.Settings.Pairs)
	share = min(max(share, time.Duration(2*least+2)*e.pair*11/10), e.until.Sub(e.now()))
	rows, err := gate.Measured(ctx, gate.Trial{
		Source: "itself", Config: e.Config, Old: r.program(0, 0), New: r.program(1, burn), Looks: 1,
		Thresholds: gate.Defaults(), Pairs: e.Settings.Pairs, Deadline: e.now().Add(share), Now: e.now,
	})
	switch {
	case errors.Is(err, bench.ErrInterrupted):
		return Comparison{}, nil, err
	case errors.Is(err, gate.ErrBudget):
		return Comparison{}, nil, fmt.Errorf("%w: %w", errTime, err)
	}
	r.all = r.all[min(1, len(r.all)):] // without the warm-up
	c := conclude(rows)
	if err != nil {
		c.Verdict, c.Error = result.GateBroken, err.Error()
	}
	if errors.Is(err, gate.ErrIncorrect) {
		c.Verdict = stat.Fail.String()
	}
	return c, r.pairs(), nil
}

// conclude returns the comparison that rows make up, with the gate's verdict.
func conclude(rows []result.GateRow) Comparison {
	g := result.Gate{Rows: rows}
	gate.Conclude(&g)
	second := slices.ContainsFunc(rows, func(r result.GateRow) bool { return r.Batches > 1 })
	return Comparison{Verdict: g.Verdict, Second: second, Rows: rows}
}

func (c *Counts) add(one Comparison) {
	c.Comparisons++
	switch one.Verdict {
	case stat.Pass.String():
		c.Passed++
	case stat.Inconclusive.String():
		c.Inconclusive++
	default:
		c.Failed++
	}
	if one.Second {
		c.Seconds++
	}
}

// recorder collects the measurements of consecutive runs as pairs.
type recorder struct {
	e    *experiment
	runs int
	all  []Pair
}

func (r *recorder) program(side int, burn time.Duration) gate.Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		file, err := r.e.run(ctx, c, burn)
		if err != nil {
			return nil, err
		}
		var measured []float64
		for i := range file.Runs {
			run := &file.Runs[i]
			for _, name := range r.e.Metrics {
				if v, known := values.OfRun(run, name); known { // pairs discards a pair with a missing metric
					measured = append(measured, v)
				}
			}
			if burn == 0 && run.Measured > 0 {
				r.e.entries = float64(run.Totals.Entries) / time.Duration(run.Measured).Seconds()
			}
		}
		if r.runs%2 == 0 {
			r.all = append(r.all, Pair{Swapped: side == 1})
		}
		r.runs++
		*r.all[len(r.all)-1].side(side) = measured
		return file, nil
	}
}

// pairs returns the pairs in which both runs measured every metric.
func (r *recorder) pairs() []Pair {
	n := len(r.e.Metrics)
	return lists.Filter(r.all, func(p Pair) bool { return len(p.Old) == n && len(p.New) == n })
}
