package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Save runs the standard suite and writes one baseline for each workload to dir, which it creates. It returns
// their paths in g.Baselines. It writes nothing if a run was incorrect. It replaces existing files only if o.Update is
// set and they have changed, and the rows of g then show how. [Blame] classifies its errors.
func (o *Options) Save(ctx context.Context, dir string) (g *result.Gate, _ error) {
	runs := o.suiteRuns()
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
	if err := o.buildProgram(ctx); err != nil {
		return nil, err
	}
	files := make([]*result.File, len(runs))
	for i := range runs {
		run := &runs[i]
		o.Progress.Stage("simulating " + run.workload)
		wanted := run.config.Protocols
		var err error
		if files[i], err = o.baselineOf(ctx, run); err != nil {
			return nil, err
		}
		o.noteUnrun(run.workload, lists.Filter(wanted, func(p string) bool { return !slices.Contains(run.config.Protocols, p) })...)
	}
	g = New()
	for i, run := range runs {
		if files[i] == nil {
			continue
		}
		if run.workload == steady { // Every suite has this file.
			files[i].Unsaved = o.unrun
		}
		if err := o.complete(ctx, g, &Source{Name: pathOf(run), Config: run.config}, files[i]); err != nil {
			return nil, err
		}
	}
	if err := o.judgeChanges(ctx, g); err != nil {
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
	Conclude(g)
	return g, nil
}

// complete adds further seeds to the new content of the baseline s. It adds to g how that differs from an
// existing file.
func (o *Options) complete(ctx context.Context, g *result.Gate, s *Source, next *result.File) (err error) {
	if s.File, err = result.LoadLeniently(s.Name); err != nil {
		s.File = new(result.File)
	}
	write, err := o.renew(ctx, s, next)
	if err != nil {
		return err
	}
	g.Baselines = append(g.Baselines, s.Name)
	if !write {
		g.Unchanged = append(g.Unchanged, s.Name)
	}
	return o.compareRuns(ctx, g, s, next, nil)
}

// baselineOf runs a workload and returns its baseline. A simple protocol may not complete a demanding workload,
// such as an overload. It is then removed from run with a warning, and the result is nil if no protocol remains.
func (o *Options) baselineOf(ctx context.Context, run *suiteRun) (*result.File, error) {
	file, err := runChecked(ctx, run.workload, run.config, o.Run, o.Protocols, o.Progress.Run)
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
	o.Progress.Warn("warning: not saved: " + err.Error())
	run.config.Protocols = completed
	if len(completed) == 0 {
		return nil, nil
	}
	run.input = run.input.With("protocol", strings.Join(completed, ","))
	return o.baselineOf(ctx, run)
}
