package gate

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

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
		o.Progress.Stage(stageOf("simulating", run.workload, len(runs)-i))
		wanted := run.config.Protocols
		var err error
		if len(o.Scenarios) > 0 {
			files[i], err = w.baselineOfScenario(ctx, &o.Scenarios[i], dir)
		} else {
			files[i], err = w.baselineOf(ctx, run)
		}
		if err != nil {
			return nil, err
		}
		g.noteUnrun(run.workload, lists.Filter(wanted, func(p string) bool { return !slices.Contains(run.config.Protocols, p) })...)
	}
	var renewals []*renewal
	for i, run := range runs {
		if files[i] == nil {
			continue
		}
		if run.workload == steady { // Every suite has this file.
			files[i].Unsaved = g.unrun
		}
		old, err := result.LoadLeniently(pathOf(run))
		if err != nil {
			old = new(result.File)
		}
		g.Baselines = append(g.Baselines, pathOf(run))
		renewals = append(renewals, w.plan(ctx, &Source{Name: pathOf(run), File: old, Config: run.config}, files[i]))
	}
	if err := exact.renew(ctx, g, "--save", renewals); err != nil {
		return nil, err
	}
	g.Coverage = nil
	return g.finish(), nil
}

// baselineOfScenario runs a scenario and returns a baseline for dir that follows it.
func (w recorder) baselineOfScenario(ctx context.Context, s *Scenario, dir string) (*result.File, error) {
	file, err := runChecked(ctx, s.Name, s.Config, w.Run, w.Protocols, w.Progress.Run)
	if err != nil {
		return nil, err
	}
	file.Scenario, file.Rerun, file.Expectations = s.Name, s.command(s.Flags), s.Expect(file)
	file.Follows, err = s.partsFrom(dir)
	return file, err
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
