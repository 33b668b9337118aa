//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// needLessMemory is the advice for a command that has run out of memory.
const needLessMemory = "use fewer nodes, groups, clients or parallel jobs, smaller commands or a lower --retain"

// withinMemory runs a command and interrupts it shortly before memory runs out. Like any interrupted
// command, it then reports and saves what it has measured. Lack of memory is a usage error, because
// the fix is a smaller configuration.
func withinMemory(parent context.Context, command func(context.Context) error) error {
	exit := func(err error) {
		fmt.Fprintln(os.Stderr, "\nconsbench:", err) // A progress line may be unfinished.
		os.Exit(exitUsage)
	}
	ctx, stop := machine.MemoryLimits().Guard(parent, needLessMemory, exit)
	defer stop()
	err := command(ctx)
	f, _ := errors.AsType[*failure](err)
	if err == nil || f != nil && f.status == result.OutcomeIncorrect.ExitStatus() {
		return err
	}
	for _, cause := range []error{context.Cause(ctx), err} {
		if short, ok := errors.AsType[*machine.MemoryError](cause); ok {
			return &failure{exitUsage, short}
		}
	}
	return err
}

// refusals tracks whether all runs of an experiment were refused for lack of memory. If only some
// are, the experiment reports them as failed and keeps the others.
type refusals struct {
	last    atomic.Pointer[machine.MemoryError]
	started atomic.Bool
}

// runFunc executes one run of an experiment.
type runFunc = func(context.Context, bench.Config, bench.Progress) (*result.File, error)

// runner returns a function that calls runBench, and records the loops of the run and whether it was refused.
func (ex *execution) runner(known []smr.Protocol) runFunc {
	run := runBench(bench.Options{Notify: ex.progress.notice, Announce: ex.progress.announce})
	return func(ctx context.Context, cfg bench.Config, p bench.Progress) (*result.File, error) {
		ex.loops.add(&cfg)
		file, err := run(ctx, cfg, known, p)
		if short, ok := errors.AsType[*machine.MemoryError](err); ok {
			ex.refusals.last.Store(short)
		} else {
			ex.refusals.started.Store(true)
		}
		if cfg.Saturate && file != nil && len(file.Runs) > 0 {
			file.Runs[0].ExpectSaturation()
		}
		return file, err
	}
}

// err returns the reason if all runs were refused, and nil otherwise.
func (r *refusals) err() error {
	if short := r.last.Load(); short != nil && !r.started.Load() {
		return short
	}
	return nil
}
