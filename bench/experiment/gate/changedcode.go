package gate

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// checkChangedCode counts the instructions of the simulations that the changes can affect, and finds the changed
// code that did not run. It starts with the primary workload of the protocols that use a changed package, and skips
// what remains after a confirmed regression. live names the settings of the live runs.
func (r *revisionGate) checkChangedCode(
	ctx context.Context, g *ledger, all []*simulation, live []string, old, now *revision.Binary,
) error {
	changes, compareErr := revision.Compare(ctx, old, now)
	limits := lists.Filter(r.Thresholds, limitsInstructions)
	near := lists.Filter(all, func(s *simulation) bool {
		return compareErr != nil || limits != nil || changes.Affects(config.Find(r.Protocols, s.protocol()), r.Protocols)
	})
	first := lists.Filter(near, (*simulation).primary)
	rest := slices.DeleteFunc(slices.Clone(near), (*simulation).primary)
	if err := r.countInstructions(ctx, g, first, old, now); err != nil {
		return err
	}
	switch {
	case g.regressed():
		g.skipAfterRegression(r.Against, "the search for code that did not run", "")
	case compareErr != nil:
		warnUntraced(g, compareErr)
	default:
		reaching, err := r.traceChanges(ctx, g, all, live, changes, now)
		if err != nil {
			return err
		}
		rest = lists.Filter(all, func(s *simulation) bool {
			affected := slices.Contains(reaching, s) || changes.Widespread && slices.Contains(near, s)
			return affected && !slices.Contains(first, s)
		})
	}
	for _, s := range all {
		if s.primary() && !slices.Contains(first, s) && !slices.Contains(rest, s) {
			why := "instructions were not counted, because its runs use no changed package"
			g.skipRun(r.Against, s.protocol(), why)
		}
	}
	for batch := range slices.Chunk(rest, 2*runtime.GOMAXPROCS(0)) {
		if err := r.countInstructions(ctx, g, batch, old, now); err != nil {
			return err
		}
	}
	if g.regressed() {
		return nil
	}
	return r.exact.matchThresholds(all, limits)
}

func limitsInstructions(t stat.Threshold) bool { return t.Metric.Name == instructions }

func warnUntraced(g *ledger, err error) {
	g.warnf("The gate could not find out which changed functions ran: %s.", err.Error())
}

// traceChanges records in g the changed functions that no workload executes. It runs the simulations, and each
// protocol once on the network of the live runs, in a build of the working tree with coverage counters.
//
// It returns the simulations that execute a changed function. If it cannot trace the changes,
// it warns and returns all. The only error is [bench.ErrInterrupted].
func (r *revisionGate) traceChanges(
	ctx context.Context, g *ledger, all []*simulation, live []string, changes *revision.Changes, now *revision.Binary,
) ([]*simulation, error) {
	if len(changes.Packages()) == 0 {
		return nil, nil
	}
	traced := slices.Clone(all)
	if r.Config.Network != bench.NetworkSim {
		traced = append(traced, perProtocol("live", r.Config, live)...)
	}
	reaching, err := r.trace(ctx, g, traced, changes, now)
	switch {
	case ctx.Err() != nil:
		return nil, bench.ErrInterrupted
	case err != nil:
		warnUntraced(g, err)
		return all, nil
	}
	return reaching, nil
}

// trace sets g.Coverage.NotRun, and returns the runs that executed a changed function.
func (r *revisionGate) trace(
	ctx context.Context, g *ledger, runs []*simulation, changes *revision.Changes, now *revision.Binary,
) (reaching []*simulation, _ error) {
	covered, err := now.Instrument(ctx, changes.Packages())
	if err != nil {
		return nil, err
	}
	var mutex sync.Mutex
	total := revision.Profile{}
	err = r.forEach(ctx, "tracing the changed code", runs, func(ctx context.Context, s *simulation) error {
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

// countInstructions compares the instructions per command of both sides. It records in g what it
// could not count. The only error is [bench.ErrInterrupted].
func (r *revisionGate) countInstructions(ctx context.Context, g *ledger, all []*simulation, old, now *revision.Binary) error {
	if g.regressed() {
		for _, s := range all {
			g.skipAfterRegression(r.Against, "instruction counts", s.title())
		}
		return nil
	}
	var mutex sync.Mutex
	skips := map[*simulation]result.GateSkip{}
	err := r.forEach(ctx, "counting instructions", all, func(ctx context.Context, s *simulation) error {
		err := s.countInstructions(ctx, old, now)
		if err == nil || errors.Is(err, bench.ErrInterrupted) {
			return err
		}
		mutex.Lock()
		defer mutex.Unlock()
		skips[s] = r.uncounted(s, err)
		return nil
	})
	for _, s := range all {
		skip, skipped := skips[s]
		if !skipped {
			g.add(s.instructionChecks(lists.Filter(r.Thresholds, s.applies))...)
		} else if !slices.Contains(g.Skipped, skip) {
			g.Skipped = append(g.Skipped, skip)
		}
	}
	return err
}

// instructionChecks compares the instructions that were counted. If the behaviour has changed, the default limit
// grows with the simulated events per command, because the checks of messages and syncs have judged that additional work.
func (s *simulation) instructionChecks(thresholds []stat.Threshold) []*check {
	checks := lists.Filter(s.source.checks(s.fresh, thresholds), func(c *check) bool { return c.metric.Name == instructions })
	growth := eventsPerCommit(s.fresh)/eventsPerCommit(s.source.File) - 1
	if s.source.changed && growth > 0 {
		for _, c := range lists.Filter(checks, (*check).hasDefaultLimit) {
			c.limit = increaseOf(WorkTolerance + growth)
			c.outcome = passIf(*c.change <= c.limit.slack)
		}
	}
	return checks
}

func eventsPerCommit(file *result.File) float64 {
	totals := &file.Runs[0].Totals
	return float64(totals.Events) / float64(totals.Commits)
}

var (
	errSchedule    = errors.New("the run under valgrind is too short for faults and phases")
	errOtherEvents = errors.New("its faults took another course, so the two builds did different work")
)

func (s *simulation) countInstructions(ctx context.Context, old, now *revision.Binary) error {
	c := s.config
	if s.workload == "" {
		if len(c.Faults) > 0 || c.LoadVaries() {
			return errSchedule
		}
		c.Duration = countedDuration
		c.Count = 0
		c.Warmup = countedWarmup
	}
	if disturbed(&c) && s.source.changed {
		return errOtherEvents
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
func (r *revisionGate) uncounted(s *simulation, err error) result.GateSkip {
	skip := result.GateSkip{Source: r.Against, Run: "instructions"}
	switch {
	case errors.Is(err, revision.ErrNoValgrind):
		skip.Reason = result.SkipNoValgrind
		skip.Why = err.Error() + ", so CPU time rests on live runs alone"
		if r.Config.Network == bench.NetworkSim {
			skip.Why = err.Error() + ", so CPU time was not checked"
		}
	case errors.Is(err, errSchedule):
		skip.Why = "not counted: " + err.Error()
	default:
		skip.Why = "not counted for " + s.title() + ": " + err.Error()
	}
	return skip
}
