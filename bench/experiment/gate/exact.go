package gate

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Limits of the exact layer.
const (
	Tolerance      = 0.001 // relative change of an exact metric, in either direction
	AllocTolerance = 0.01  // additional allocations per command
	WorkTolerance  = 0.02  // relative increase in instructions per command
	AllocSlack     = 1000  // additional allocations per run, if that is more; covers the runtime's own
)

var tolerance = fmt.Sprintf("+-%g%%", 100*Tolerance)

const (
	allocs         = "allocs/commit"
	allocsPerOp    = "allocs/op"
	instructions   = "instructions/commit"
	restartCatchUp = "restart.catch_up"
)

// counted reports whether a metric is checked in simulation although the seed does not fully
// determine it. Such metrics are counts that vary very little.
func counted(metric string) bool { return isAllocs(metric) || isHeap(metric) || metric == instructions }

func isAllocs(metric string) bool { return metric == allocs || metric == allocsPerOp }

// Source is a result file to repeat, with its configuration.
type Source struct {
	Name   string // the path of the file, or the revision
	File   *result.File
	Config bench.Config

	revision       bool    // a revision produced File, so there is no file to renew
	workload       string  // the name of the revision's workload in the standard suite
	runOld, runNew Program // run further seeds, if revision is set
	changed        bool    // exact figures of this build differ

	followsDefaults bool                // Config has this build's defaults for the settings that File did not set
	changedDefaults []config.Difference // from the stored configuration to Config
}

// simulated returns the runs that can be repeated exactly.
func (s *Source) simulated() []*result.Run {
	return lists.Filter(lists.Pointers(s.File.Runs), func(r *result.Run) bool { return r.Network == bench.NetworkSim })
}

// live returns the runs that cannot be repeated exactly.
func (s *Source) live() []result.Run {
	return lists.Filter(s.File.Runs, func(r result.Run) bool { return r.Network != bench.NetworkSim })
}

// title returns the run's name, followed by its seed if another run has the same name.
func (s *Source) title(r *result.Run) string {
	if slices.ContainsFunc(s.simulated(), func(other *result.Run) bool { return other != r && other.Name() == r.Name() }) {
		return fmt.Sprintf("%s seed %d", r.Name(), r.Seed)
	}
	return r.Name()
}

// Virtual returns the number of simulated runs.
func (s *Source) Virtual() int { return len(s.simulated()) }

// Skipped lists the live runs, which are not repeated.
func (s *Source) Skipped() []result.GateSkip {
	return lists.Map(s.live(), func(r result.Run) result.GateSkip {
		return result.GateSkip{Source: s.Name, Run: r.Name(), Why: "a live run cannot be repeated exactly; use --against to check it"}
	})
}

// Usable returns an error if the file's simulated runs cannot serve as a baseline. It accepts a
// file without simulated runs, because other baselines may have some.
func (s *Source) Usable() error {
	if s.File.Interrupted {
		return fmt.Errorf("%s: interrupted: true: an interrupted run cannot be a baseline", s.Name)
	}
	runs := s.simulated()
	for i := range s.File.Runs {
		r := &s.File.Runs[i]
		field := func(name, format string, args ...any) error {
			return fmt.Errorf("%s: runs[%d].%s: %s", s.Name, i, name, fmt.Sprintf(format, args...))
		}
		switch {
		case r.Network != bench.NetworkSim:
		case r.Error != "":
			return field("error", "a failed run cannot be a baseline: %s", r.Error)
		case r.Interrupted:
			return field("interrupted", "an interrupted run cannot be a baseline")
		case len(r.Verdict.Checks) == 0:
			return field("verdict.checks", "empty: an unverified run cannot be a baseline")
		case !r.Verdict.Correct || slices.ContainsFunc(r.Verdict.Checks, func(c result.Check) bool { return !c.OK }):
			return field("verdict", "an incorrect run cannot be a baseline")
		case r.Totals.Commits == 0 && (r.Reads == nil || r.Reads.Acknowledged == 0):
			return field("totals.commits", "0: a run that committed nothing cannot be a baseline")
		}
	}
	for _, p := range s.Config.Protocols {
		if len(runs) > 0 && !slices.ContainsFunc(runs, func(r *result.Run) bool { return r.Protocol == p }) {
			return fmt.Errorf("%s: runs: there is no run of %s, although the file's configuration lists it", s.Name, p)
		}
	}
	return errors.Join(s.checkSamples(), checkExpectations(s))
}

// Matches returns an error for each threshold whose metric no simulated run or trial has. Such a
// threshold would check nothing.
func Matches(sources []Source, thresholds []stat.Threshold, trials ...Trials) []error {
	var errs []error
	for _, t := range thresholds {
		if err := matchesRegion(sources, t); err != nil {
			errs = append(errs, fmt.Errorf("--threshold %s: %w", config.Quote(t.String()), err))
			continue
		}
		found := slices.ContainsFunc(trials, func(s Trials) bool { return s.has(t.Metric.Name) })
		for i := range sources {
			for _, r := range sources[i].simulated() {
				_, known := values.OfRun(r, t.Metric.Name)
				found = found || known && (t.Metric.Exact || counted(t.Metric.Name))
			}
		}
		needed := measure.Needs(t.Metric.Name)
		switch {
		case found:
		case needed != nil && !needed.On(capability.Simulation):
			errs = append(errs, fmt.Errorf("threshold %q matches nothing: a simulation does not model %s; it needs live runs with --against", t, t.Metric.Name))
		case !t.Metric.Exact && !counted(t.Metric.Name):
			errs = append(errs, fmt.Errorf("threshold %q matches nothing: %s is measured in wall-clock time and needs live runs with --against", t, t.Metric.Name))
		default:
			errs = append(errs, fmt.Errorf("threshold %q matches nothing: no simulated run has a value for %s", t, t.Metric.Name))
		}
	}
	return errs
}

// matchesRegion returns an error if t names a region in which no simulated run has clients, or if a run
// that has clients there lacks the metric.
func matchesRegion(sources []Source, t stat.Threshold) error {
	_, region := measure.SplitRegion(t.Metric.Name)
	if region == "" {
		return nil
	}
	var regions []string
	for i := range sources {
		s := &sources[i]
		for _, r := range s.simulated() {
			for k := range r.Regions {
				name := r.Regions[k].Name
				if _, known := values.Of(r, t.Metric.Name); name == region && !known {
					return fmt.Errorf("%s: %s has no value for %s, because the run has too few samples or does not measure it", s.Name, s.title(r), t.Metric.Name)
				}
				regions = append(regions, name)
			}
		}
	}
	switch {
	case len(regions) == 0:
		return errors.New("no simulated run has regions; create the baseline with consbench run --topology")
	case !slices.Contains(regions, region):
		return fmt.Errorf("no simulated run has clients in %q; the regions with clients are %s", region, strings.Join(lists.Unique(regions), ", "))
	}
	return nil
}

// Exact compares the simulated runs of fresh with those of s. A threshold replaces the default
// tolerance of its metric. A metric of a single region is checked only if a threshold names it.
//
// A metric is skipped if it differs but was redefined after the baseline was recorded, or if both
// values are the same lower bound.
func Exact(s *Source, fresh *result.File, thresholds []stat.Threshold) ([]result.GateRow, []result.GateSkip) {
	redefined := renew(s.Name)
	if s.revision {
		redefined = otherRevisions
	}
	return setAside(exactRows(s, fresh, thresholds), &s.File.Environment, redefined)
}

func exactRows(s *Source, fresh *result.File, thresholds []stat.Threshold) (rows []result.GateRow) {
	for _, old := range s.simulated() {
		i := indexOfRun(fresh, old)
		if i < 0 {
			rows = append(rows, result.GateRow{
				Layer: result.LayerExact, Source: s.Name, Run: s.title(old), Name: s.File.ConfigName(old), Metric: "run", Outcome: stat.Fail.String(), Note: "the baseline has this run, but this build did not produce it",
			})
			continue
		}
		row := s.row(old)
		for _, m := range checked(thresholds) {
			if !m.Exact && !counted(m.Name) {
				continue
			}
			row.Metric, row.Unit = m.Name, m.Unit
			f := figures{
				old: ifKnown(values.Of(old, m.Name)), new: ifKnown(values.Of(&fresh.Runs[i], m.Name)),
				redefined: values.Redefined(old, s.File.Environment.Definitions, m.Name),
				oldHeap:   old.Heap, newHeap: fresh.Runs[i].Heap,
			}
			if predates(&s.File.Environment, m.Name, f.old) {
				f.old = nil
			}
			rows = append(rows, judgeExact(row, f, allocLimit(old, m.Name), thresholds)...)
		}
		rows = append(rows, expectations(s, old, &fresh.Runs[i])...)
	}
	return rows
}

// indexOfRun returns the index of the run in file that repeats old, or -1.
func indexOfRun(file *result.File, old *result.Run) int {
	return slices.IndexFunc(file.Runs, func(r result.Run) bool {
		return r.Protocol == old.Protocol && r.Seed == old.Seed && r.Rep == old.Rep
	})
}

// row returns a row without a metric for a run of s.
func (s *Source) row(r *result.Run) result.GateRow {
	return result.GateRow{
		Layer: result.LayerExact, Source: s.Name, Workload: s.workload, Run: s.title(r), Name: s.File.ConfigName(r),
	}
}

// checked returns the metrics of the registry, followed by the regional ones that thresholds name.
func checked(thresholds []stat.Threshold) []measure.Metric {
	limited := lists.Map(thresholds, func(t stat.Threshold) measure.Metric { return t.Metric })
	return lists.Unique(append(measure.Metrics(), limited...))
}

// Changes returns the rows for --update. Any difference counts as a change, however small, except
// that allocations and retained memory must differ by more than their tolerance in either direction.
func Changes(s *Source, fresh *result.File) []result.GateRow {
	return changed(exactRows(s, fresh, nil))
}

func changed(rows []result.GateRow) []result.GateRow {
	rows = slices.DeleteFunc(rows, func(r result.GateRow) bool { // equal lower bounds are not known to be unchanged
		return r.OldAtLeast && r.NewAtLeast && *r.Old == *r.New
	})
	for i := range rows {
		r := &rows[i]
		same := r.Change != nil && *r.Change == 0 && r.OldAtLeast == r.NewAtLeast
		if isAllocs(r.Metric) && r.Old != nil && r.New != nil {
			same = r.Outcome == stat.Pass.String() && r.Note != allocsFell
		}
		if isHeap(r.Metric) {
			same = r.Outcome == stat.Pass.String() && r.Note != heapFell
		}
		if r.Outcome = stat.Pass.String(); !same {
			r.Outcome = Changed
		}
	}
	return rows
}

// Replacement returns the new content of the baseline: fresh, plus the live runs of s.
func (s *Source) Replacement(fresh *result.File) *result.File {
	out := *fresh
	out.Unsaved = s.File.Unsaved
	out.Scenario, out.Expectations = s.File.Scenario, reevaluate(s, fresh.Runs)
	out.Runs, out.Rerun = append(slices.Clone(fresh.Runs), s.live()...), s.rerun()
	return &out
}

// allocsFell is the note of a row whose allocations fell by more than they may rise.
const allocsFell = "this build allocates less"

// allocLimit returns the number of additional allocations per command that a run may make.
func allocLimit(r *result.Run, metric string) float64 {
	commands := r.Totals.Commits
	if metric == allocsPerOp {
		commands = r.Commands.Acknowledged
	}
	return max(AllocTolerance, math.Ceil(100*AllocSlack/float64(max(commands, 1)))/100)
}

// figures holds a metric of the baseline and of this build. A figure is nil if it is unknown.
type figures struct {
	old, new  *values.Figure
	redefined bool // old has an older definition of the metric

	oldHeap, newHeap *result.Heap // of the two runs; nil if it was not measured
}

func ifKnown(f values.Figure, known bool) *values.Figure {
	if !known {
		return nil
	}
	return &f
}

// equal reports whether both figures are known, are of the same kind and agree within [Tolerance].
func (f figures) equal() bool {
	return f.old != nil && f.new != nil && f.old.AtLeast == f.new.AtLeast && math.Abs(f.new.Value-f.old.Value) <= Tolerance*math.Abs(f.old.Value)
}

// store sets the values of row. A new definition matters only if the figures differ.
func (f figures) store(row *result.GateRow) {
	if f.old != nil {
		row.Old, row.OldAtLeast = &f.old.Value, f.old.AtLeast
	}
	if f.new != nil {
		row.New, row.NewAtLeast = &f.new.Value, f.new.AtLeast
	}
	if row.Redefined = f.redefined && !f.equal(); f.old != nil && f.new != nil && !row.Redefined {
		row.Change = change(f.old.Value, f.new.Value)
	}
	if row.Metric == heapGrowth && f.old != nil && f.new != nil && f.old.Value != 0 {
		row.Change = new((f.new.Value - f.old.Value) / math.Abs(f.old.Value)) // Either value may be negative.
	}
}

// change returns the relative change, or nil if the value grew from zero.
func change(before, now float64) *float64 {
	if before == now {
		return new(0.0)
	}
	return relative(now / before)
}

// judgeExact completes row with the figures, a limit and an outcome. It returns one row for each
// threshold that applies to the metric, and none if neither figure is known. Allocations may grow by
// allocated per command.
func judgeExact(row result.GateRow, f figures, allocated float64, thresholds []stat.Threshold) []result.GateRow {
	if f.old == nil && f.new == nil {
		return nil
	}
	f.store(&row)
	row.Note = valueNote(&row)
	var rows []result.GateRow
	for _, t := range thresholds {
		if t.Metric.Name == row.Metric {
			rows = append(rows, judgeThreshold(row, f, t))
		}
	}
	if rows != nil {
		return rows
	}
	ok := row.Old != nil && row.New != nil
	switch row.Metric {
	case allocs, allocsPerOp:
		row.Limit = fmt.Sprintf("+%g/cmd", allocated)
		if ok && *row.New < *row.Old-allocated {
			row.Note = allocsFell
		}
		ok = ok && *row.New <= *row.Old+allocated
	case heapLive, heapGrowth:
		row.Limit, ok = judgeHeap(&row, f.oldHeap, f.newHeap)
	case instructions:
		row.Limit = fmt.Sprintf("+%g%%", 100*WorkTolerance)
		ok = ok && *row.New <= *row.Old*(1+WorkTolerance)
	default:
		row.Limit = tolerance
		ok = f.equal()
	}
	row.Outcome = outcome(ok)
	return []result.GateRow{row}
}

func judgeThreshold(row result.GateRow, f figures, t stat.Threshold) result.GateRow {
	row.Limit = limit(t)
	switch {
	case f.new == nil, f.new.AtLeast && !t.AtLeast:
		row.Outcome = outcome(false)
	case !t.Relative:
		row.Outcome = outcome(f.new.Meets(t))
	case row.Redefined:
		row.Outcome = stat.Inconclusive.String()
	default:
		row.Outcome = outcome(f.old != nil && f.new.MeetsAgainst(*f.old, t))
	}
	return row
}

// limit formats a threshold without its metric, such as <=+5%.
func limit(t stat.Threshold) string { return strings.TrimPrefix(t.String(), t.Metric.Name) }

func outcome(ok bool) string {
	if ok {
		return stat.Pass.String()
	}
	return stat.Fail.String()
}
