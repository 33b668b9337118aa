//go:build !js

package cmd

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/workers"
	"github.com/consbench/consbench/bench/smr"
)

// isWholeProgram reports whether this process would call [Main] with the same arguments if it were started again.
// That is not so if another program, such as a test, has called Main for a part of its work.
func isWholeProgram(args []string, stdout io.Writer) bool {
	return stdout == os.Stdout && slices.Equal(args, os.Args[1:])
}

// serveAsWorker executes the simulated runs of the gate that has started this process, and returns the exit status.
func serveAsWorker(protocols []smr.Protocol, stderr io.Writer) int {
	if err := workers.Serve(runBench, protocols, needLessMemory, os.Stdin, os.Stdout); err != nil {
		say(stderr, err.Error())
		return exitFailed
	}
	return exitGood
}

// setRunners decides where the runs of the gate execute. The caller must call release.
func (k *gating) setRunners(ctx context.Context, ex *execution) (release func()) {
	o := &k.options
	runner, release := runBench, func() {}
	if pool := k.startWorkers(ctx); pool != nil {
		o.Workers = pool
		runner, release = pool.Runner, pool.Release
	}
	var runs atomic.Int64
	o.Run = keepingEvidence(runner(bench.Options{Heap: true, Notify: ex.progress.notice}), ex.evidence(), &runs)
	o.RunWithoutHeap = keepingEvidence(runner(bench.Options{Notify: ex.progress.notice}), ex.evidence(), &runs)
	return release
}

// startWorkers returns the processes that simulate the runs of baselines, or nil if this process must do that.
func (k *gating) startWorkers(ctx context.Context) *workers.Pool {
	simulatesBaselines := !k.options.SelfTest && (k.save != "" || len(k.baselines) > 0)
	isProfiled := k.IsSet("cpuprofile") || k.IsSet("memprofile")
	if !simulatesBaselines || isProfiled || !k.isWhole {
		return nil
	}
	pool, err := workers.Start(ctx, runBench, k.protocols, k.stderr)
	if err != nil && !errors.Is(err, bench.ErrInterrupted) {
		k.warn("the gate uses only one core, because " + err.Error())
	}
	return pool
}
