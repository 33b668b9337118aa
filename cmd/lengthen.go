//go:build !js

package cmd

import (
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// A run is not lengthened beyond these limits, which take some seconds to simulate.
const (
	longestChosenDuration = time.Hour
	mostChosenCommands    = 2_000_000
)

// neededDuration returns a longer duration for a plain simulation of cfg, if the runs in file were too short for their
// throughput, for the rare stalls of their disks, or for a percentile with a limit. Otherwise it returns 0. A longer run
// would dilute the effect of a schedule.
func (in *invocation) neededDuration(cfg *config.Config, file *result.File, expected []scenario.Expected) time.Duration {
	hasSchedule := slices.ContainsFunc(scheduleSettings, func(name string) bool { return name != "duration" && in.IsSet(name) })
	isPlain := cfg.Network == config.NetworkSim && !cfg.RunsProgram() && !cfg.Saturate && !hasSchedule
	isUnusual := func(r result.Run) bool { return r.Outcome() != result.OutcomeCorrect || r.State != result.StateSteady }
	if !isPlain || file == nil || file.Interrupted || slices.ContainsFunc(file.Runs, isUnusual) {
		return 0
	}
	rate := lists.MaxOf(file.Runs, func(r result.Run) float64 { return r.Throughput })
	wanted := lists.Map(evaluate(expected, file), func(x result.Expectation) time.Duration {
		return finding.DurationForSamples(file.RunOf(&x), x.Metric)
	})
	wanted = append(wanted, lists.Map(lists.Pointers(file.Runs), (*result.Run).DurationForPrecision)...)
	if cfg.MissesStalls() {
		wanted = append(wanted, cfg.DiskSpan())
	}
	var needed time.Duration
	for _, d := range wanted {
		isAffordable := d <= longestChosenDuration && d.Seconds()*rate <= mostChosenCommands
		if d > cfg.Duration && isAffordable {
			needed = max(needed, d)
		}
	}
	return needed
}

// choosesDuration reports whether the command may lengthen its run. The first attempt must not have written a transcript.
func (in *invocation) choosesDuration() bool {
	repeatsResult := in.scenario != nil && in.scenario.Result != nil
	return !in.IsSet("duration") && !in.IsSet("transcript") && !repeatsResult
}

// withDuration returns rerun with the flag --duration, unless it has that already.
func withDuration(rerun []string, d time.Duration) []string {
	const flag = "--duration "
	if slices.ContainsFunc(rerun, func(part string) bool { return strings.HasPrefix(part, flag) }) {
		return rerun
	}
	return append(rerun, flag+workload.FormatDuration(d))
}
