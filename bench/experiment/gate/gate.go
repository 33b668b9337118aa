package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/experiment/gate/workers"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Changed is the outcome of a row that differs and does not fail the gate, because of --update, --accept or
// --changes warn.
const Changed = "changed"

// DefaultBudget is the default time limit for the live runs of a gate.
const DefaultBudget = 5 * time.Minute

// Options describe what a gate checks. The gate never changes them. Fields that are named after a flag of
// consbench gate have the meaning of that flag.
type Options struct {
	Scenarios []Scenario // replace the standard suite in [Save]
	// ReadScenario loads the scenario of a baseline. The named flags override its settings with their values in saved.
	ReadScenario func(name string, saved *bench.Config, flags []string) (Scenario, error)

	Protocols  []smr.Protocol
	Run        Runner // runs a benchmark in this process, with [bench.Options.Heap]
	Thresholds []stat.Threshold
	Allow      []stat.Threshold // each replaces the default live limit of its metric
	Progress   Progress

	KeepDefaults bool // --threshold default: Thresholds replace no default limit

	// TrialsCommand returns the command line of consbench elections that repeats a setting. It may be nil.
	TrialsCommand func(result.ElectionConfig) []string

	// RunWithoutHeap, if it is not nil, replaces Run where memory is not judged. Measuring the heap forces garbage
	// collections, which take a third of the time of a short run.
	RunWithoutHeap Runner

	// Workers, if it is not nil, executes the simulations of Run and RunWithoutHeap, so that their calls may overlap.
	Workers Workers

	Exec, Build string // Protocols must include smr.Exec(Exec) if Exec is set

	Only []string // the protocols of the baselines that are repeated; nil means all

	Seeds         int  // 0 means [DefaultSeeds], or all that a baseline has
	WarnOfChanges bool // --changes warn

	// Cases is the number of cases of consbench check for each protocol in Go. If it is nil, a baseline has the number
	// that it has saved, and a revision or a new suite has the default.
	Cases *int
	// SaveCase shrinks a case that fails the gate, saves it, and enters its files and its replay command in v.
	SaveCase func(_ context.Context, _ smr.Protocol, _ *swarm.Case, v *result.GateViolation) error

	Update bool
	// Open checks that a baseline file is writable. Even with an error, it returns a function that replaces the file, or
	// else keeps its content elsewhere.
	Open func(path string) (save func(file any) error, err error)

	Against  string
	Accepted []Baseline // of --accept, from [ReadAccepted]
	SelfTest bool
	Pairs    int
	Budget   time.Duration // limits only the live runs; see [PreparationLimit]
	Deadline time.Duration // limits the whole gate, unless it is 0
	// FitsBudget lets the live runs of slow nodes exceed Budget, so that they reach a verdict.
	FitsBudget bool

	// Tree returns the source of the build under test; see [revision.WorkingTree].
	Tree func(context.Context) (*revision.Binary, error)
	// Named lists the run settings that the user set. A revision uses its own defaults for the others.
	// Unless it includes "protocol", the protocols that the revision lacks are omitted.
	Named []string

	Replacing []string     // the flags that replace the standard suite
	Suite     bool         // Against simulates the standard suite instead of Simulated
	Config    bench.Config // what Against and SelfTest run
	Simulated bench.Config // Config, adapted for simulation
	Scenario  string       // name of the scenario that Expect belongs to
	// Expect evaluates the scenario's expectations on a result. It is nil if there are none.
	Expect func(*result.File) []result.Expectation
}

// Workers are the processes that execute the simulated runs of a gate; see [workers.Pool].
type Workers interface {
	Size() int // returns the number of runs that they execute at a time
	Release()  // ends the processes until they are needed again
}

// jobs returns the number of calls of o.Run that may overlap.
func (o *Options) jobs() int {
	if o.Workers == nil {
		return 1
	}
	return o.Workers.Size()
}

// Progress holds the callbacks through which a gate reports what it is doing. All must be set.
type Progress struct {
	Stage  func(text string)                        // a new stage begins, such as the build
	Step   func(text string)                        // the stage advances
	Warn   func(text string)                        // a problem that does not affect the verdict
	Run    bench.Progress                           // progress of a simulated run
	Trials func(c *result.ElectionConfig, done int) // progress of election trials
	Pair   func(done, of int, protocols string)     // a pair of live runs begins
}

// stageOf describes the work on a workload. left includes that workload, and comes first because names can be long.
func stageOf(work, workload string, left int) string {
	return strings.TrimSpace(fmt.Sprintf("%d left: %s %s", left, work, workload))
}

// Check runs the gate on the baselines from [ReadBaselines] and on the revision, or runs
// the self-test. It returns the verdict and the errors that occurred.
func Check(parent context.Context, o *Options, baselines []Baseline) (_ *result.Gate, errs []error) {
	ctx, cancel := withDeadline(parent, o)
	defer cancel()
	if err := buildProgram(parent, o); err != nil {
		return Unchecked(o, err), []error{err}
	}
	g := newLedger()
	warnIfStale(ctx, o, g)
	exact := &exactLayer{Options: o}
	if !o.SelfTest {
		errs = exact.checkBaselines(ctx, g, baselines)
		if o.Workers != nil {
			o.Workers.Release() // The builds and the live runs need their memory.
		}
		g.noteOtherVersions(parent, o, baselines)
		warnOfMissingWorkloads(o, g, baselines)
	} else if err := selfTest(ctx, o, g); err != nil {
		Blame(g.Gate, err)
		errs = append(errs, err)
	}
	if o.Against != "" && g.Verdict != result.GateInterrupted && g.Violation == nil {
		saved := sourcesOf(slices.Concat(baselines, o.Accepted))
		errs = append(errs, (&revisionGate{Options: o, exact: exact, saved: saved}).against(ctx, g)...)
		g.explainIgnored(o.Accepted)
		keepsFaults := o.Exec != "" && o.Config.Network != bench.NetworkSim
		if len(o.Replacing) > 0 && !keepsFaults {
			g.warnf("Because of %s, one workload replaces the standard suite and its faults.", doc.And(o.Replacing))
		}
	}
	if o.Against != "" && g.Violation != nil {
		g.Unjudged = append(g.Unjudged, "the comparison with "+o.Against)
	}
	if g.Interrupted && parent.Err() == nil && errors.Is(context.Cause(ctx), errDeadline) {
		errs = exact.expire(parent, g, errs)
	}
	g.Warnings = append(g.Warnings, thresholdWarnings(o.Thresholds)...)
	return g.conclude(o), errs
}

// buildProgram runs the command of --build in the working tree, if there is one.
func buildProgram(ctx context.Context, o *Options) error {
	if o.Build != "" {
		o.Progress.Stage("building the working tree")
	}
	return revision.BuildProgram(ctx, "the working tree", "", o.Build)
}

// Unchecked returns the verdict of a gate that could not start because the working tree did not build.
func Unchecked(o *Options, err error) *result.Gate {
	g := newLedger()
	Blame(g.Gate, errors.Join(err, errTree))
	return g.conclude(o)
}

// Refused returns the verdict of a gate whose arguments or files are unusable. files is as in [result.Gate].
func Refused(files []string, err error) *result.Gate {
	g := newLedger()
	g.Files, g.Coverage = files, nil
	g.Verdict, g.Why = result.GateMisused, strings.ReplaceAll(err.Error(), "\n", "; ")
	return g.finish()
}

// Conclude counts the rows and derives the verdict from them.
func Conclude(g *result.Gate) {
	count := func(outcome string) int {
		return lists.Count(g.Rows, func(r result.GateRow) bool { return r.Outcome == outcome })
	}
	g.Passed, g.Failed, g.Changed = count(stat.Pass.String()), count(stat.Fail.String()), count(Changed)
	g.Inconclusive = len(g.Rows) - g.Passed - g.Failed - g.Changed
	switch {
	case g.Verdict != "" && g.Verdict != result.GateBroken && g.Verdict != result.GateInconclusive: // already decided
	case g.Failed > 0:
		g.Verdict = result.GateFail
	case g.Verdict == result.GateBroken:
	case g.Verdict == result.GateInconclusive || g.Inconclusive > 0:
		g.Verdict = result.GateInconclusive
	case g.Passed+g.Changed > 0:
		g.Verdict = result.GatePass
	default:
		g.Verdict = result.GateBroken // a gate that compared nothing must not pass
	}
}

// Blame records in g the verdict that err implies, unless g already has a more serious one.
func Blame(g *result.Gate, err error) {
	switch {
	case errors.Is(err, ErrIncorrect):
		g.Verdict = result.GateIncorrect
		g.Evidence = lists.Unique(append(g.Evidence, strings.Split(err.Error(), "\n")...))
	case g.Verdict == result.GateIncorrect:
	case errors.Is(err, bench.ErrInterrupted):
		g.Verdict = result.GateInterrupted
	case errors.Is(err, ErrUsage) || errors.Is(err, ErrNothing):
		g.Verdict = result.GateMisused
	case errors.Is(err, ErrBudget):
		g.Verdict = cmp.Or(g.Verdict, result.GateInconclusive)
	case g.Verdict == "" || g.Verdict == result.GateInconclusive:
		g.Verdict = result.GateBroken
	}
	if (g.Verdict == result.GateBroken || g.Verdict == result.GateInconclusive) && g.Why == "" {
		g.Why = briefReason(err)
	}
	g.FailedRuns = lists.Unique(append(g.FailedRuns, failedRuns(err)...))
	g.Interrupted = g.Interrupted || errors.Is(err, bench.ErrInterrupted)
}

// briefReason summarizes the error that prevented a verdict, for the last line of the report.
func briefReason(err error) string {
	kinds := []error{
		ErrBudget, errPreparation, errUndecided, revision.ErrForeign, revision.ErrOwner, revision.ErrVendor, errTree, ErrBuild, ErrReplace,
		workers.ErrLost,
	}
	for _, kind := range kinds {
		if errors.Is(err, kind) {
			return cmp.Or(briefReasons[kind], kind.Error())
		}
	}
	return "a run failed"
}

// briefReasons describes the errors whose own text is only a part of a longer message.
var briefReasons = map[error]string{
	ErrBudget:      "--budget was too short for the live runs",
	errPreparation: "the builds and simulated runs took too long",
	errUndecided:   "a run was UNDECIDED",
}

// Errors that [Blame] maps to verdicts.
var (
	ErrBuild     = errors.New("the revision could not be built")
	ErrReplace   = errors.New("a baseline could not be replaced")
	ErrIncorrect = errors.New("INCORRECT")       // a run failed a correctness check
	ErrUsage     = errors.New("usage")           // the arguments are invalid
	ErrBroken    = errors.New("the run failed")  // a run could not be completed
	ErrNothing   = errors.New("matches nothing") // no run has the metric of a threshold
	ErrBudget    = errors.New("not enough time") // the time limit does not allow enough runs
)

// errTree marks an error that occurred while building the working tree.
var errTree = errors.New("the working tree could not be built")

// errUndecided accompanies [ErrBroken] if the correctness checks of a run could not finish.
var errUndecided = errors.New("UNDECIDED")

// Runner runs a configuration. It is [bench.Run] except in tests.
type Runner func(context.Context, bench.Config, []smr.Protocol, bench.Progress) (*result.File, error)

// Repeat runs the simulated runs of s again. The error is [bench.ErrInterrupted], or wraps
// [ErrIncorrect] or [ErrBroken].
func Repeat(ctx context.Context, s *Source, run Runner, known []smr.Protocol, progress bench.Progress) (*result.File, error) {
	c := s.Config
	c.Dir, c.Listen = "", "" // these were valid on the machine that recorded the file
	return runChecked(ctx, s.Name, c, run, known, progress)
}

// runChecked runs c and returns an error unless every run completed and was correct.
func runChecked(ctx context.Context, name string, c bench.Config, run Runner, known []smr.Protocol, progress bench.Progress) (*result.File, error) {
	file, err := run(ctx, c, known, progress)
	switch {
	case errors.Is(err, bench.ErrInterrupted):
		if file != nil {
			if err := checkRuns(name, file); errors.Is(err, ErrIncorrect) {
				return file, err
			}
		}
		return file, bench.ErrInterrupted
	case err != nil:
		return nil, brokenRun(name, err)
	}
	return file, checkRuns(name, file)
}

// checkResult is like [checkRuns] for all that a [Program] has returned.
func checkResult(name string, file *result.File, err error) error {
	if err != nil {
		return brokenRun(name, err)
	}
	return checkRuns(name, file)
}

// checkRuns returns an error for each run of file that failed or was incorrect or undecided, or
// [bench.ErrInterrupted].
func checkRuns(name string, file *result.File) error {
	var errs []error
	for i := range file.Runs {
		r := &file.Runs[i]
		add := func(err error) {
			failure := runError{error: err, name: r.Name() + " (" + name + ")", status: r.Outcome().Status()}
			if r.Stuck() {
				failure.stuck = r
			}
			errs = append(errs, failure)
		}
		switch o := r.Outcome(); {
		case o == result.OutcomeIncorrect:
			err := fmt.Errorf("%s: %s: %w", name, r.Name(), ErrIncorrect)
			for _, c := range lists.Filter(r.Verdict.Checks, result.Check.Violated) {
				err = fmt.Errorf("%w: %s: %s", err, c.Name, c.Detail)
			}
			if path := cmp.Or(r.Verdict.Evidence, r.Verdict.Trace); path != "" {
				err = fmt.Errorf("%w; see %s", err, path)
			}
			add(err)
		case o == result.OutcomeUndecided:
			add(fmt.Errorf("%s: %s: %w: %w: %s", name, r.Name(), ErrBroken, errUndecided, r.Reason()))
		case o == result.OutcomeFailed:
			add(fmt.Errorf("%s: %s: %w: %s", name, r.Name(), ErrBroken, r.Error))
		case o == result.OutcomeInterrupted || file.Interrupted:
			if err := errors.Join(errs...); errors.Is(err, ErrIncorrect) {
				return err // an interruption does not hide a violation in an earlier run
			}
			return bench.ErrInterrupted
		}
	}
	return errors.Join(errs...)
}
