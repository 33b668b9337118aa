package gate

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// traceChanges records in g the changed functions that no workload executes. It runs the simulations, and each
// protocol once on the network of the live runs, in a build of the working tree with coverage counters.
//
// It returns the simulations whose instruction count the changes can affect. If it cannot trace the changes,
// it warns and returns all. The only error is [bench.ErrInterrupted].
func (o *Options) traceChanges(
	ctx context.Context, g *result.Gate, all []*simulation, live []string, old, now *revision.Binary,
) ([]*simulation, error) {
	traced := slices.Clone(all)
	if o.Config.Network != bench.NetworkSim {
		traced = append(traced, perProtocol("live", o.Config, live)...)
	}
	changes, err := revision.Compare(ctx, old, now)
	var reaching []*simulation
	if err == nil && len(changes.Packages()) > 0 {
		reaching, err = o.trace(ctx, g, traced, changes, now)
	}
	switch {
	case ctx.Err() != nil:
		return nil, bench.ErrInterrupted
	case err != nil:
		g.Warnings = append(g.Warnings, "The gate could not find out which changed functions ran: "+err.Error()+".")
		return all, nil
	case changes.Widespread:
		return all, nil
	}
	return lists.Filter(all, func(s *simulation) bool { return s.primary() || slices.Contains(reaching, s) }), nil
}

// trace sets g.Coverage.NotRun, and returns the runs that executed a changed function.
func (o *Options) trace(
	ctx context.Context, g *result.Gate, runs []*simulation, changes *revision.Changes, now *revision.Binary,
) (reaching []*simulation, _ error) {
	covered, err := now.Instrument(ctx, changes.Packages())
	if err != nil {
		return nil, err
	}
	var mutex sync.Mutex
	total := revision.Profile{}
	err = o.forEach(ctx, "tracing the changed code", runs, func(ctx context.Context, s *simulation) error {
		profile, err := covered.Profile(ctx, s.named, s.config)
		mutex.Lock()
		defer mutex.Unlock()
		total.Add(profile)
		if changes.Reached(profile) {
			reaching = append(reaching, s)
		}
		return err
	})
	if err == nil {
		g.Coverage.NotRun = changes.NotRun(total)
	}
	return reaching, err
}

// The user's own workload can be of any size, so only its beginning runs under valgrind.
const (
	countedDuration = 500 * time.Millisecond
	countedWarmup   = 50 * time.Millisecond
)

// countInstructions stores the instructions per command in the runs of both sides. It records in g what it
// could not count. The only error is [bench.ErrInterrupted].
func (o *Options) countInstructions(ctx context.Context, g *result.Gate, all []*simulation, old, now *revision.Binary) error {
	var mutex sync.Mutex
	skips := map[*simulation]result.GateSkip{}
	err := o.forEach(ctx, "counting instructions", all, func(ctx context.Context, s *simulation) error {
		err := s.countInstructions(ctx, old, now)
		if err == nil || errors.Is(err, bench.ErrInterrupted) {
			return err
		}
		mutex.Lock()
		defer mutex.Unlock()
		skips[s] = o.uncounted(s, err)
		return nil
	})
	for _, s := range all {
		if skip, ok := skips[s]; ok && !slices.Contains(g.Skipped, skip) {
			g.Skipped = append(g.Skipped, skip)
		}
	}
	return err
}

var errSchedule = errors.New("the run under valgrind is too short for faults and phases")

func (s *simulation) countInstructions(ctx context.Context, old, now *revision.Binary) error {
	c := s.config
	if s.workload == "" {
		if len(c.Faults)+len(c.Phases) > 0 {
			return errSchedule
		}
		c.Duration = countedDuration
		c.Warmup = countedWarmup
	}
	counts, err := revision.Instructions(ctx, c, s.named, old, now)
	if err != nil {
		return err
	}
	for side, file := range []*result.File{s.source.File, s.fresh} {
		for i := range file.Runs {
			file.Runs[i].Instructions = counts[side]
		}
	}
	return nil
}

// uncounted explains why the instructions of s were not counted.
func (o *Options) uncounted(s *simulation, err error) result.GateSkip {
	skip := result.GateSkip{Source: o.Against, Run: "instructions"}
	switch {
	case errors.Is(err, revision.ErrNoValgrind):
		skip.Reason = result.SkipNoValgrind
		skip.Why = err.Error() + ", so CPU time rests on live runs alone"
		if o.Config.Network == bench.NetworkSim {
			skip.Why = err.Error() + ", so CPU time was not checked"
		}
	case errors.Is(err, errSchedule):
		skip.Why = "not counted: " + err.Error()
	default:
		skip.Why = "not counted for " + s.title() + ": " + err.Error()
	}
	return skip
}
