package gate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// followDefaults gives this build's defaults to the settings that a baseline left at their defaults,
// so that the gate measures the effect of a changed default. The file's rerun command says which
// settings were set. Without that command, the stored configuration is repeated as it is.
func (s *Source) followDefaults() error {
	if s.Virtual() == 0 || len(s.File.Rerun) < 2 {
		return nil
	}
	named := config.NamedIn(s.File.Rerun)
	if s.File.Scenario != "" {
		sc, err := scenario.Load(s.File.Scenario)
		if err != nil {
			return nil // the report says that the defaults were not covered
		}
		named = append(named, lists.Filter(config.RunSettings.Names(), sc.Alone().IsSet)...)
	}
	// Following these defaults would change the load or the model, and not the code under test.
	for _, pin := range config.Pins(0, config.Stored{Config: &s.Config, Named: named}) {
		named = append(named, pin.Setting.Name)
	}
	now, err := s.Config.WithDefaults(named)
	if err != nil {
		return fmt.Errorf("%s: config: %w", s.Name, err)
	}
	s.followsDefaults = true
	if s.changedDefaults = config.Differences(s.Config, now); len(s.changedDefaults) > 0 {
		s.Config = now
	}
	return nil
}

// rerun returns the rerun command for the updated baseline.
func (s *Source) rerun() []string {
	if len(s.File.Rerun) > 0 || s.File.Scenario != "" {
		return s.File.Rerun
	}
	return config.Command("run", config.RerunFlags(s.Config))
}

// noteDefaults records changed defaults in g. It records a setting once, although a default that follows
// other settings has different values in different workloads.
func noteDefaults(g *ledger, changed []config.Difference) {
	for _, d := range changed {
		if !slices.ContainsFunc(g.Defaults, func(noted result.GateDefault) bool { return noted.Setting == d.Name }) {
			g.Defaults = append(g.Defaults, result.GateDefault{Setting: d.Name, Old: d.Old, New: d.New})
		}
	}
}

// notingDefaults returns the side of a revision. Its runs record in g the defaults that differ from this build's.
func notingDefaults(g *ledger, old *revision.Binary) side {
	var mutex sync.Mutex
	return func(named ...string) Program {
		return func(ctx context.Context, c bench.Config) (*result.File, error) {
			file, err := old.Program(named...)(ctx, c)
			if err != nil {
				return nil, err
			}
			differences, err := revision.Differences(file, c)
			mutex.Lock()
			defer mutex.Unlock()
			noteDefaults(g, differences)
			return file, err
		}
	}
}

// plainRun returns the configuration of consbench run for the protocols, with further flags as
// alternating names and values.
func plainRun(protocols []string, flags ...string) bench.Config {
	in := config.NewInput(config.RunSettings).With(append(flags, "protocol", strings.Join(protocols, ","))...)
	in.KeepClosedLoop() // The gate limits the throughput.
	c, _ := in.Resolve()
	return c
}

// probe runs each protocol briefly in the revision. It returns the protocols that the revision has, and
// the defaults of consbench run that differ from this build's.
func probe(ctx context.Context, old *revision.Binary, protocols []string) (have []string, changed []config.Difference, _ error) {
	var refused error
	for _, p := range protocols {
		c := plainRun([]string{p}, "duration", "100ms", "warmup", "0s")
		file, err := old.Program("protocol", "duration", "warmup")(ctx, c)
		if revision.LacksProtocol(err) {
			refused = err
			continue
		}
		if err == nil {
			changed, err = revision.Differences(file, c)
		}
		if err != nil {
			return nil, nil, err
		}
		have = append(have, p)
	}
	if len(have) == 0 {
		return nil, nil, refused
	}
	return have, changed, nil
}

// failoverRun returns the simulated run that measures the effect of changed defaults. It overrides
// no default of the cluster, and it crashes the leader because timers have no effect otherwise.
func failoverRun(protocols []string) bench.Config {
	return plainRun(protocols, "duration", "3s", "fault", "crash leader at 1s for 1s")
}
