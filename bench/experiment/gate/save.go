package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// Save runs the standard suite and writes one baseline for each workload to dir, which it creates. It returns
// the paths of the files. It writes nothing if a run was incorrect, and replaces existing files only
// if o.Update is set. [Blame] classifies its errors.
func (o *Options) Save(ctx context.Context, dir string) (paths []string, _ error) {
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
	var files []*result.File
	for _, run := range runs {
		o.Progress.Stage("simulating " + run.workload)
		file, err := o.baselineOf(ctx, run)
		if err != nil {
			return nil, err
		}
		if file != nil {
			files = append(files, file)
			paths = append(paths, pathOf(run))
		}
	}
	for i, path := range paths {
		save, err := o.Open(path)
		if err == nil {
			err = save(files[i])
		}
		if err != nil {
			return nil, errors.Join(ErrReplace, fmt.Errorf("--save: %w", err))
		}
	}
	return paths, nil
}

// baselineOf runs a workload and returns its baseline. A simple protocol may not complete a demanding workload,
// such as an overload. It is then left out with a warning, and the result is nil if no protocol remains.
func (o *Options) baselineOf(ctx context.Context, run suiteRun) (*result.File, error) {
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
	if len(completed) == 0 {
		return nil, nil
	}
	run.config.Protocols = completed
	run.input = run.input.With("protocol", strings.Join(completed, ","))
	return o.baselineOf(ctx, run)
}
