package gate

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// simulation is one workload of one protocol, which both sides of --against simulate.
type simulation struct {
	workload string       // empty for the user's own workload
	config   bench.Config // has one protocol
	named    []string     // the settings for which each side must not use its own default

	source *Source      // the revision's runs; nil until they exist, or if they are skipped
	fresh  *result.File // the working tree's runs
	skip   string       // why the revision has no usable run
}

// primary reports whether s has the load of the live runs. Absolute limits are meant for that load.
func (s *simulation) primary() bool { return s.workload == "" || s.workload == steady }

func (s *simulation) protocol() string { return s.config.Protocols[0] }

// title names s in messages.
func (s *simulation) title() string {
	if s.workload == "" {
		return s.protocol()
	}
	return s.protocol() + " " + s.workload
}

// perProtocol returns one simulation for each protocol of c.
func perProtocol(workload string, c bench.Config, named []string) []*simulation {
	return lists.Map(c.Protocols, func(protocol string) *simulation {
		s := &simulation{workload: workload, config: c, named: named}
		s.config.Protocols = []string{protocol}
		return s
	})
}

// simulations returns the runs of the standard suite, or else those of the user's workload c.
func (s suite) simulations(c bench.Config, named []string) []*simulation {
	if !s.Suite {
		return lists.FlatMap(c.Protocols, func(protocol string) []*simulation {
			return perProtocol("", c.Only(s.Protocols, protocol), named)
		})
	}
	return lists.FlatMap(s.runs(), func(run suiteRun) []*simulation {
		return perProtocol(run.workload, run.config, lists.Filter(config.RunSettings.Names(), run.input.IsSet))
	})
}

// forEach calls do for the simulations in parallel, and stops at the first error.
func (r *revisionGate) forEach(
	ctx context.Context, stage string, all []*simulation, do func(context.Context, *simulation) error,
) error {
	group, ctx := errgroup.WithContext(ctx)
	limiter := parallel.NewLimiter(runtime.GOMAXPROCS(0))
	var progress sync.Mutex
	for i, s := range all {
		release := limiter.Acquire(childMemory(&s.config))
		group.Go(func() error {
			defer release()
			if ctx.Err() != nil {
				return bench.ErrInterrupted
			}
			progress.Lock()
			r.Progress.Step(stageOf(stage+":", s.title(), len(all)-i))
			progress.Unlock()
			return do(ctx, s)
		})
	}
	return group.Wait()
}

// childMemory estimates the bytes that a simulation of c needs in a child process.
func childMemory(c *bench.Config) int64 { return max(parallel.RunMemory(c), parallel.Unmeasured) }

// side returns the program of one side of a gate, which uses its own defaults for the settings that are not named.
type side func(named ...string) Program

// simulate runs the simulations on both sides.
//
// A revision may lack a feature, or have a bug in it that the working tree fixes. If it has no usable run
// of a workload other than the primary one, that workload is skipped. The working tree then need not complete it
// either, but it must not be incorrect.
func (r *revisionGate) simulate(ctx context.Context, all []*simulation, old, now side) error {
	return r.forEach(ctx, "simulating", all, func(ctx context.Context, s *simulation) error {
		var err error
		s.source, err = revisionSource(ctx, r.Against, old(s.named...), s.config)
		switch {
		case err == nil:
			s.source.workload = s.workload
			s.source.runOld = old(s.named...)
			s.source.runNew = now(s.named...)
		case s.primary() || errors.Is(err, bench.ErrInterrupted):
			return err
		default:
			s.skip = err.Error()
		}
		s.fresh, err = now(s.named...)(ctx, s.config)
		err = checkResult(workingTreeName(s.workload), s.fresh, err)
		if s.source == nil && incomplete(err) || onlyStuck(s.fresh, err) {
			return nil
		}
		return err
	})
}

// workingTreeName names the working tree's run of a workload in errors.
func workingTreeName(workload string) string {
	if workload == "" {
		return "the working tree"
	}
	return "the working tree, workload " + workload
}

// incomplete reports whether err says only that runs failed or were undecided.
func incomplete(err error) bool { return errors.Is(err, ErrBroken) && !errors.Is(err, ErrIncorrect) }

// compared returns the simulations that have runs of both sides.
func compared(all []*simulation) []*simulation {
	return lists.Filter(all, func(s *simulation) bool { return s.source != nil })
}

// judge adds the comparisons of the simulations to g. It checks the working tree against the revision's runs,
// the thresholds and the scenario's expectations. A threshold that matches none of its runs is a usage error.
func (x *exactLayer) judge(ctx context.Context, g *ledger, all []*simulation) error {
	// Instructions are counted later, and only for builds of consbench.
	thresholds := lists.Filter(x.Thresholds, func(t stat.Threshold) bool { return !limitsInstructions(t) || x.Exec != "" })
	if err := x.matchThresholds(compared(all), thresholds); err != nil {
		return err
	}
	for _, s := range all {
		if s.source == nil {
			g.skipRun(x.Against, s.title(), s.skip)
			g.noteUnrun(s.workload, s.protocol())
			continue
		}
		if x.Expect != nil && x.Config.Network == bench.NetworkSim && s.primary() {
			s.source.File.Expectations = x.Expect(s.source.File)
		}
		if err := x.compareRuns(ctx, g, s.source, s.fresh, lists.Filter(x.Thresholds, s.applies)); err != nil {
			return err
		}
	}
	if err := x.judgeChanges(ctx, g); err != nil {
		return err
	}
	return x.explain(ctx, g)
}

// applies reports whether a threshold applies to s.
func (s *simulation) applies(t stat.Threshold) bool { return t.Relative || s.primary() }

// matchThresholds returns a usage error for each threshold that neither a simulation nor a live run can check.
func (x *exactLayer) matchThresholds(all []*simulation, thresholds []stat.Threshold) error {
	var errs []error
	for _, t := range thresholds {
		if x.Config.Network != bench.NetworkSim && !VirtualOnly(t.Metric.Name) {
			continue
		}
		limited := slices.DeleteFunc(slices.Clone(all), func(s *simulation) bool { return !s.applies(t) })
		sources := lists.Map(limited, func(s *simulation) Source { return *s.source })
		for _, err := range Matches(sources, []stat.Threshold{t}) {
			errs = append(errs, usageError{err})
		}
	}
	return errors.Join(errs...)
}

// revisionSource runs a simulation in the revision and returns its result as a baseline.
func revisionSource(ctx context.Context, name string, run Program, c bench.Config) (*Source, error) {
	file, err := run(ctx, c)
	if err != nil {
		return nil, brokenRun(name, err)
	}
	s := &Source{Name: name, File: file, Config: c, revision: true}
	if err := s.Usable(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBroken, err)
	}
	return s, nil
}
