//go:build !js

package cmd

import (
	"context"
	"errors"
	"runtime"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// findCapacities runs the search of --clients max for each configuration. Its error has an exit status.
func (ex *execution) findCapacities(
	ctx context.Context, known []smr.Protocol, names []string, configs []config.Config,
) ([]*result.Capacity, error) {
	bench.Floors(configs[0].Dir) // Measure the hardware before parallel runs start.
	o := sweep.Options{
		Jobs: runtime.GOMAXPROCS(0), Run: ex.runner(known),
		Progress: func(p sweep.Progress) { ex.progress.tell(ex.progress.prefix + p.Now) },
	}
	found, err := sweep.FindCapacities(ctx, o, names, configs)
	switch {
	case errors.Is(err, bench.ErrInterrupted):
		return nil, &failure{ex.status(), errors.New("interrupted during the search of --clients max, so nothing was measured")}
	case err != nil:
		return nil, ex.stoppedBy(err)
	}
	return found, nil
}

// saturateRun replaces --clients max in cfg with the result of a search for each protocol, and returns those results.
func (in *invocation) saturateRun(ctx context.Context, ex *execution, cfg *config.Config) ([]*result.Capacity, error) {
	configs := lists.Map(cfg.Protocols, func(name string) config.Config { return cfg.Only(in.known(), name) })
	found, err := ex.findCapacities(ctx, in.known(), cfg.Protocols, configs)
	if err != nil {
		return nil, err
	}
	cfg.SetClients(lists.Map(found, func(c *result.Capacity) int { return c.Clients }))
	sweep.SuitPeak(cfg, found, !slices.ContainsFunc(scheduleSettings, in.IsSet), !in.IsSet("warmup"))
	return found, nil
}

// reportProbe returns the outcome of a run whose search ended with err. An incorrect probe takes the place of the
// run, because another run might not show the same bug.
func reportProbe(err error) (*outcome, error) {
	probe, incorrect := errors.AsType[*sweep.IncorrectProbe](err)
	if !incorrect {
		return nil, err
	}
	o := &outcome{file: probe.File, status: result.OutcomeIncorrect.ExitStatus(), messages: []error{probe}}
	probe.File.Rerun = config.Command("run", config.RerunFlags(probe.Config))
	o.document, err = runreport.Brief(probe.File, probe.File.Rerun)
	return o, failed(err)
}

// flagsAfterSearch returns the run flags of the command line, with the values in cfg that --clients max decided.
func (in *invocation) flagsAfterSearch(cfg *config.Config) []config.Flag {
	fixed := in.Input
	for _, name := range []string{"clients", "duration", "warmup", "keys"} {
		setting := config.RunSettings.Find(name)
		before, _ := fixed.Resolve()
		if value := setting.Value(cfg).String(); value != setting.Value(&before).String() {
			fixed = fixed.With(name, value)
		}
	}
	return fixed.RunFlags()
}

// saturateSides gives each side with --clients max the result of its own search. All sides keep a common duration.
func (k *comparing) saturateSides(ctx context.Context, ex *execution, c *invocation, sides []compare.Side) error {
	fresh := lists.Filter(lists.Pointers(sides), func(s *compare.Side) bool { return s.File == nil })
	searched := lists.Filter(fresh, func(s *compare.Side) bool { return s.Config.Saturate })
	if len(searched) == 0 {
		return nil
	}
	names := lists.Map(searched, func(s *compare.Side) string { return s.Name })
	configs := lists.Map(searched, func(s *compare.Side) config.Config { return s.Config })
	found, err := ex.findCapacities(ctx, c.protocols, names, configs)
	if err != nil {
		return err
	}
	for i, s := range searched {
		s.Capacity, s.Config.Clients = found[i], found[i].Clients
	}
	for _, s := range fresh {
		sweep.SuitPeak(&s.Config, found, k.anyDuration, k.anyWarmup)
	}
	return nil
}
