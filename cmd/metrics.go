//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

const metricsAbout = `Print the definitions of all metrics, or of those whose names contain NAME.

In a run with a topology, a metric can be restricted to the clients in one
region, as in response.p99@eu-west-1. This works for response.*, service.*,
read.*, write.*, offered, acknowledged, unavailable, downtime and availability.

In a run with faults, operations or phases, a metric can be restricted to a
period, as in response.p50@after. The periods are before (until the first fault
or operation), during (while a fault that later ends is in force), after (the
last period), and phase1, phase2 and so on. An upgrade has the periods old,
mixed and new. This works for throughput, offered, acknowledged, lag.*, at_risk
and the latencies response.*, read.*, write.* and commit.*.`

func (p program) metricsCommand() command {
	return command{
		use: "metrics [NAME ...]", short: "print the definitions of all metrics, or of the named ones",
		about:        metricsAbout,
		completeArgs: completeMetrics,
		run: func(in *invocation) error {
			some, err := chosen(in.args)
			if err != nil {
				return err
			}
			return writeMetrics(in.stdout, some)
		},
	}
}

func completeMetrics(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	names := lists.Map(measure.Metrics(), func(m measure.Metric) string { return m.Name })
	return names, cobra.ShellCompDirectiveNoFileComp
}

// chosen returns the metrics that match words. A word matches the metric with that name or alias,
// or else every metric whose name contains it. With no words, all metrics match.
func chosen(words []string) ([]measure.Metric, error) {
	all := measure.Metrics()
	if len(words) == 0 {
		return all, nil
	}
	wanted := map[string]bool{}
	var errs []error
	for _, word := range words {
		m, err := measure.Find(strings.ToLower(word))
		if err == nil {
			m = measure.Lookup(m.Name)
			if !measure.IsRegistered(m.Name) && !wanted[m.Name] {
				all = append(all, m)
			}
			wanted[m.Name] = true
			continue
		}
		some := false
		for _, m := range all {
			if word != "" && strings.Contains(m.Name, strings.ToLower(word)) {
				wanted[m.Name], some = true, true
			}
		}
		if !some {
			errs = append(errs, fmt.Errorf("metrics: %w", err))
		}
	}
	return slices.DeleteFunc(all, func(m measure.Metric) bool { return !wanted[m.Name] }), errors.Join(errs...)
}

// checkRegion returns an error if m names a region or a period for which the runs of cfg will not have it.
// It leaves mistakes in the topology to the validation of cfg.
func (p program) checkRegion(m measure.Metric, cfg *config.Config) error {
	metric, region := measure.SplitRegion(m.Name)
	if region == "" || len(cfg.ValidateRegions()) > 0 {
		return nil
	}
	world := cfg.World()
	isRegion := world != nil && slices.Contains(world.Regions, region)
	if measure.IsPeriod(region) && !isRegion {
		return checkPeriod(m, cfg)
	}
	if isRegion && !measure.HasRegions(metric) {
		return fmt.Errorf("%s: %s is a region of the topology, and %s is not measured per region", m.Name, region, metric)
	}
	if world == nil && len(cfg.Faults)+len(cfg.Phases) > 0 {
		return fmt.Errorf("%s: %q is not a period, and the run has no topology with regions; "+
			"the periods are before, during, after, phase1, phase2 and so on", m.Name, region)
	}
	if world == nil {
		return fmt.Errorf("%s names a region or a period, but the run has neither; add a topology, such as "+
			"--topology wan5, or a fault or phase for the periods before, during, after, phase1 and so on", m.Name)
	}
	regions := lists.Map(cfg.ClientPlaces(), func(at int) string { return world.Regions[at] })
	valid := "the regions with clients are " + strings.Join(regions, ", ")
	switch {
	case !slices.Contains(world.Regions, region):
		return fmt.Errorf("%s: unknown region %q; %s%s", m.Name, region, valid, suggest.TypoHint(region, regions))
	case !slices.Contains(regions, region):
		return fmt.Errorf("%s: %s has no clients (see --client-regions); %s", m.Name, region, valid)
	}
	return nil
}

// checkPeriod returns an error if no run of cfg can have m, which names a period.
func checkPeriod(m measure.Metric, cfg *config.Config) error {
	metric, period := measure.SplitRegion(m.Name)
	if !measure.HasPeriods(metric) {
		return measure.NotPerPeriod(metric)
	}
	switch period {
	case measure.During:
		schedule, err := cfg.Schedule() // The validation of cfg reports an error.
		ends := func(a fault.Action) bool { return a.Undo && a.At < smr.Time(cfg.Duration) || a.Fault.UntilHealed }
		if err == nil && !slices.ContainsFunc(fault.Expand(schedule, smr.Time(cfg.Duration), cfg.Seed), ends) {
			return fmt.Errorf("%s needs a fault that ends within the run, such as --fault 'crash leader at 1s for 2s'; "+
				"for one that lasts, use %s@after", m.Name, metric)
		}
		return nil
	case measure.OldVersion, measure.MixedVersions, measure.NewVersion:
		if cfg.UpgradeTo == "" {
			return fmt.Errorf("%s names a period of an upgrade; add --upgrade-to", m.Name)
		}
		return nil
	case measure.Before, measure.After:
		lastPhaseIsAfter := period == measure.After && len(cfg.Phases) > 0
		if len(cfg.Faults) == 0 && !lastPhaseIsAfter {
			return fmt.Errorf("%s names a period, but the run has no fault or operation; add one with --fault", m.Name)
		}
		return nil
	}
	for i := range cfg.Phases {
		if period == measure.PhaseName(i+1) {
			return nil
		}
	}
	return fmt.Errorf("%s names a phase that the run does not have; it has %s (see --phase)", m.Name, doc.Plural(len(cfg.Phases), "phase"))
}

// checkRegions applies [program.checkRegion] to the thresholds and metrics that a flag gives.
func (p program) checkRegions(flag string, cfg *config.Config, thresholds []stat.Threshold, metrics ...measure.Metric) error {
	errs := lists.Map(thresholds, func(t stat.Threshold) error { return flagged(flag, p.checkRegion(t.Metric, cfg)) })
	for _, m := range metrics {
		errs = append(errs, flagged(flag, p.checkRegion(m, cfg)))
	}
	return errors.Join(errs...)
}

// checkMeasured returns an error for each threshold of a flag whose metric a protocol of cfg neither measures nor models.
func (p program) checkMeasured(flag string, cfg *config.Config, thresholds []stat.Threshold) error {
	var errs flagErrors
	for _, t := range thresholds {
		if needed := measure.Needs(t.Metric.Name); needed != nil {
			refusal := cfg.Refusal(p.protocols, needed)
			errs.addIf(refusal != "", flag, "%s is unknown, because %s", t.Metric.Name, refusal)
		}
	}
	return errors.Join(errs...)
}

// writeMetrics writes what metrics mean. Definitions are indented, so that the names stand out.
func writeMetrics(w io.Writer, metrics []measure.Metric) error {
	var text strings.Builder
	for _, m := range metrics {
		kind := "exact in simulation"
		needs := measure.Needs(m.Name)
		isSimulated := needs == nil || needs.On(capability.Simulation)
		if !m.Exact || !isSimulated {
			kind = "measured"
		}
		better := m.Better.String() + " is better"
		if m.Better == measure.Neither {
			better = "neither direction is better"
		}
		fmt.Fprintf(&text, "%s  (%s; %s; %s)\n", m.Name, m.Unit, better, kind)
		for _, line := range columns.Wrap(m.Doc, width(w)-4) {
			fmt.Fprintf(&text, "    %s\n", line)
		}
	}
	return printText(w, text.String())
}
