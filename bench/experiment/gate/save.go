package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Scenario is a workload of the user's own for [Save].
type Scenario struct {
	Name     string // as it was typed
	Workload string // the name of its baseline, without the extension
	Config   bench.Config
	Rerun    []string
	Expect   func(*result.File) []result.Expectation
}

// Save runs o.Scenarios, or else the standard suite, and writes a baseline for each to dir, which it creates. It returns
// their paths in its Baselines. It writes nothing if a run was incorrect. It replaces existing files only if o.Update is
// set and they have changed, and its rows then show how. [Blame] classifies its errors.
func Save(ctx context.Context, o *Options, dir string) (*result.Gate, error) {
	runs := lists.Map(o.Scenarios, func(s Scenario) suiteRun { return suiteRun{workload: s.Workload, config: s.Config} })
	if len(runs) == 0 {
		runs = suite{o}.runs()
	}
	pathOf := func(run suiteRun) string { return filepath.Join(dir, run.workload+".json") }
	for _, run := range runs {
		path := pathOf(run)
		if _, err := os.Lstat(path); err == nil && !o.Update {
			return nil, usageError{fmt.Errorf("--save: %s exists; add --update to replace the files of the suite", path)}
		}
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, usageError{fmt.Errorf("--save: %w", err)}
	}
	if err := buildProgram(ctx, o); err != nil {
		return nil, err
	}
	g := newLedger()
	w, exact := recorder{o}, &exactLayer{Options: o}
	files := make([]*result.File, len(runs))
	for i := range runs {
		run := &runs[i]
		o.Progress.Stage("simulating " + run.workload)
		wanted := run.config.Protocols
		var err error
		if len(o.Scenarios) > 0 {
			files[i], err = w.baselineOfScenario(ctx, &o.Scenarios[i])
		} else {
			files[i], err = w.baselineOf(ctx, run)
		}
		if err != nil {
			return nil, err
		}
		g.noteUnrun(run.workload, lists.Filter(wanted, func(p string) bool { return !slices.Contains(run.config.Protocols, p) })...)
	}
	for i, run := range runs {
		if files[i] == nil {
			continue
		}
		if run.workload == steady { // Every suite has this file.
			files[i].Unsaved = g.unrun
		}
		if err := w.complete(ctx, exact, g, &Source{Name: pathOf(run), Config: run.config}, files[i]); err != nil {
			return nil, err
		}
	}
	if err := exact.judgeChanges(ctx, g); err != nil {
		return nil, err
	}
	for i, run := range runs {
		if files[i] == nil || slices.Contains(g.Unchanged, pathOf(run)) {
			continue
		}
		save, err := o.Open(pathOf(run))
		if err == nil {
			err = save(files[i])
		}
		if err != nil {
			return nil, errors.Join(ErrReplace, fmt.Errorf("--save: %w", err))
		}
	}
	g.Verdict = result.GateUpdated
	g.Coverage = nil
	return g.finish(), nil
}

// complete adds further seeds to the new content of the baseline s. It adds to g how that differs from an
// existing file.
func (w recorder) complete(ctx context.Context, exact *exactLayer, g *ledger, s *Source, next *result.File) (err error) {
	if s.File, err = result.LoadLeniently(s.Name); err != nil {
		s.File = new(result.File)
	}
	write, err := w.renew(ctx, s, next)
	if err != nil {
		return err
	}
	g.Baselines = append(g.Baselines, s.Name)
	if !write {
		g.Unchanged = append(g.Unchanged, s.Name)
	}
	return exact.compareRuns(ctx, g, s, next, nil)
}

// baselineOfScenario runs a scenario and returns its baseline, which has its expectations.
func (w recorder) baselineOfScenario(ctx context.Context, s *Scenario) (*result.File, error) {
	file, err := runChecked(ctx, s.Name, s.Config, w.Run, w.Protocols, w.Progress.Run)
	if err != nil {
		return nil, err
	}
	file.Scenario, file.Rerun, file.Expectations = s.Name, s.Rerun, s.Expect(file)
	for _, x := range file.Expectations {
		if !x.Met {
			w.Progress.Warn(fmt.Sprintf("warning: %s: %s misses %s, so the gate will fail", s.Name, x.Protocol, x.Threshold))
		}
	}
	return file, nil
}

// baselineOf runs a workload and returns its baseline. A simple protocol may not complete a demanding workload,
// such as an overload. It is then removed from run with a warning, and the result is nil if no protocol remains.
func (w recorder) baselineOf(ctx context.Context, run *suiteRun) (*result.File, error) {
	file, err := runChecked(ctx, run.workload, run.config, w.Run, w.Protocols, w.Progress.Run)
	if err == nil {
		file.Rerun = config.Command("run", run.input.RunFlags())
		return file, nil
	}
	if !incomplete(err) || run.workload == steady {
		return nil, err
	}
	var completed []string
	if file != nil {
		for i := range file.Runs {
			if file.Runs[i].Outcome() == result.OutcomeCorrect {
				completed = append(completed, file.Runs[i].Protocol)
			}
		}
	}
	w.Progress.Warn("warning: not saved: " + err.Error())
	run.config.Protocols = completed
	if len(completed) == 0 {
		return nil, nil
	}
	run.input = run.input.With("protocol", strings.Join(completed, ","))
	return w.baselineOf(ctx, run)
}
