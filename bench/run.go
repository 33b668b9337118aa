package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// ErrInterrupted is returned with a partial result when the context ends a run early.
var ErrInterrupted = errors.New("interrupted")

// ErrAllFailed is wrapped by the error that is returned together with a result in which every run
// failed. The result then tells how, for example in [result.Run.Stalled].
var ErrAllFailed = errors.New("no run succeeded")

// Run runs each protocol of cfg in turn and returns the measurements. The known protocols are those
// that cfg may name, and progress may be nil.
//
// A run that fails has its Error field set. Run returns an error only if the configuration is invalid
// or needs too much memory (see [CheckMemory]), every run failed or ctx is cancelled. The file is
// never nil when the error is nil, [ErrInterrupted] or [ErrAllFailed]. An INCORRECT verdict is not an
// error, so the caller must check [result.Run.Outcome]. No further run follows one that left an
// external cluster unhealthy.
//
// Run changes the garbage collector's target percentage for the whole process until it returns. It
// also changes GOMAXPROCS if logs are on disk or replicas use TCP. Live runs should therefore not
// overlap.
func Run(ctx context.Context, cfg Config, known []smr.Protocol, progress Progress) (*result.File, error) {
	cfg = cfg.Completed()
	if err := cfg.Validate(known); err != nil {
		return nil, err
	}
	if err := CheckMemory(cfg, known); err != nil {
		return nil, err
	}
	defer debug.SetGCPercent(debug.SetGCPercent(cfg.GOGC))
	hasReplicas := slices.ContainsFunc(cfg.Protocols, func(name string) bool {
		return !plan{&cfg}.chooseBackend(cfg.Protocol(known, name)).hidden.Has(result.AspectProcesses)
	})
	if cfg.Network != NetworkSim && hasReplicas { // the client of an external cluster has no logs to sync
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(plan{&cfg}.processors(machine.Available())))
	}
	file := &result.File{
		Schema: result.Schema, Started: time.Now().UTC().Format(time.RFC3339), Config: cfg.JSON(),
		Environment: Describe(&cfg), Runs: []result.Run{},
	}
	file.Environment.Floors = Floors(cfg.Dir)
	if len(cfg.Cluster) > 0 {
		file.Environment.Floors.Fdatasync = nil // each node reports the value for its own disk
	}
	if progress == nil {
		progress = func(Update) {}
	}
	var failures []error
	for i := range len(cfg.Protocols) * cfg.Repetitions() {
		name, cfg, rep := cfg.Repetition(i)
		protocol := cfg.Protocol(known, name)
		debug.SetGCPercent(plan{&cfg}.gcPercent(protocol))
		runtime.GC() // each run starts with an empty heap whose pages are already mapped
		run, err := runOne(ctx, &cfg, *protocol, progress)
		if protocol.Service != nil { // startExternal may have lowered the setting
			recordClientGOGC(&file.Environment, debug.SetGCPercent(cfg.GOGC))
		}
		if hasNetworks && cfg.Elsewhere() { // drivers and fault commands may repeat a secret in any text
			secrets := cfg.Secrets(os.Environ())
			secrets.RedactFields(run)
			err = secrets.Error(err)
		}
		if run != nil {
			run.Rep = rep
			file.Runs = append(file.Runs, *run)
		}
		failed := result.Run{Protocol: name, Network: cfg.Network, Nodes: cfg.Nodes, Seed: cfg.Seed, Rep: rep}
		if unhealthy, ok := errors.AsType[*unhealthyError](err); ok {
			failed.Error, failed.Health = err.Error(), unhealthy.health
			failed.Hide(unhealthy.hidden)
			file.Runs = append(file.Runs, failed)
		}
		if errors.Is(err, context.Canceled) {
			file.Interrupted = true
			return file, ErrInterrupted
		}
		if failed.Health.Worse() || run != nil && run.Health.Worse() {
			return file, allFailed(file) // the cluster must be repaired before it gets more load
		}
		if err == nil {
			continue
		}
		if stall, ok := errors.AsType[*stallError](err); ok {
			failed.Stalled = stall.phase
		} else {
			err = fmt.Errorf("%s: %w", name, err)
			failures = append(failures, err)
		}
		failed.Error = err.Error()
		file.Runs = append(file.Runs, failed)
	}
	if len(failures) == len(cfg.Protocols)*cfg.Repetitions() {
		return nil, errors.Join(failures...)
	}
	return file, allFailed(file)
}

// allFailed returns an error that wraps [ErrAllFailed] if every run in the file has an error.
func allFailed(file *result.File) error {
	var reasons []error
	for i := range file.Runs {
		r := &file.Runs[i]
		if r.Error == "" {
			return nil
		}
		reasons = append(reasons, fmt.Errorf("%s: %s", r.Protocol, r.Error))
	}
	return fmt.Errorf("%w: %w", ErrAllFailed, errors.Join(reasons...))
}

// Disturbed reports whether a live run has a warning that other programs kept the processors busy.
func Disturbed(run *result.Run) bool { return run.Warned(result.WarnDisturbed) }
