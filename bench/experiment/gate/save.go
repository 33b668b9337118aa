package gate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// Save runs the standard suite and writes one baseline for each workload to dir, which it creates. It returns
// the paths of the files. It writes nothing unless every run was correct, and replaces existing files only
// if o.Update is set. [Blame] classifies its errors.
func (o *Options) Save(ctx context.Context, dir string) (paths []string, _ error) {
	runs := o.suiteRuns()
	for _, run := range runs {
		path := filepath.Join(dir, run.workload+".json")
		if _, err := os.Lstat(path); err == nil && !o.Update {
			return nil, usageError{fmt.Errorf("--save: %s exists; add --update to replace the files of the suite", path)}
		}
		paths = append(paths, path)
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, usageError{fmt.Errorf("--save: %w", err)}
	}
	if err := o.buildProgram(ctx); err != nil {
		return nil, err
	}
	ctx = bench.WithHeap(ctx)
	var files []*result.File
	for _, run := range runs {
		o.Progress.Stage("simulating " + run.workload)
		file, err := runChecked(ctx, run.workload, run.config, o.Run, o.Protocols, o.Progress.Run)
		if err != nil {
			return nil, err
		}
		file.Rerun = config.Command("run", run.input.RunFlags())
		files = append(files, file)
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
