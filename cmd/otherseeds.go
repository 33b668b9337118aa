//go:build !js

package cmd

import (
	"context"
	"fmt"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// The length of an outage depends on random timeouts, and on which replica happens to lead. Under random loss or a long
// delay, every figure depends on which timeouts expire. If one simulated run meets a limit that bad luck could break, the
// command tries the limit on other seeds.

// confirmingRuns is the number of faults, or of seeds, that must meet such a limit.
const confirmingRuns = 20

// timeoutFactor is the factor by which a figure under random loss or a long delay can be worse in another run, because
// the timeouts of TCP double, and can stall a connection for seconds.
const timeoutFactor = 4

// mayBeLuck reports whether x is a met limit that other timeouts or one more round of an election would have broken.
func mayBeLuck(cfg *config.Config, file *result.File, x *result.Expectation) bool {
	limit, err := stat.ParseLimit(x.Threshold)
	if err != nil || !x.Met {
		return false
	}
	run := file.RunOf(x)
	breaks := func(value float64) bool { return !values.Figure{Value: value}.Meets(limit) }
	dependsOnTimeouts := (cfg.HasRandomLoss() || cfg.DelayTimesOutTCP()) && !limit.Metric.IsCost()
	if dependsOnTimeouts && (breaks(*x.Value*timeoutFactor) || breaks(*x.Value/timeoutFactor)) {
		return true
	}
	hasFewFaults := len(run.Faults) > 0 && len(run.Faults) < confirmingRuns && cfg.MayStopService()
	if _, scope := measure.SplitRegion(limit.Metric.Name); !hasFewFaults && !dependsOnTimeouts || scope == measure.Before {
		return false
	}
	return breaks(withLongerOutage(run, limit.Metric, *x.Value, float64(cfg.ElectionMax)))
}

// withLongerOutage estimates the worst value of m if the outage of a run had been longer by extra nanoseconds.
func withLongerOutage(run *result.Run, m measure.Metric, value, extra float64) float64 {
	downtime, _ := values.OfRun(run, "downtime")
	added := extra / float64(run.Measured)            // the share of the commands that only the longer outage delays
	delayed := added + downtime/float64(run.Measured) // the share that it delays in all
	isWaitOfClients := m.Kind == measure.LongestGap || m.IsTotal() || m.Concern == measure.FailoverTime
	isInTail := m.Statistic == measure.Maximum || m.Statistic == measure.Percentile && delayed > 1-m.Quantile
	switch {
	case m.Kind == measure.FailureCount:
		return value + float64(added*float64(run.Commands.Offered))
	case m.Better == measure.Higher && m.Has(measure.OfOutages|measure.OfFailures|measure.OfRate):
		return value * (1 - added)
	case m.Has(measure.OfOutages) && isWaitOfClients, m.IsLatency() && isInTail:
		return value + extra
	case m.IsLatency() && m.Statistic == measure.Mean:
		return value + float64(extra*delayed)
	}
	return value
}

// confirmOnOtherSeeds makes each expectation in file inconclusive that may be luck, and that another run misses.
func (in *invocation) confirmOnOtherSeeds(
	ctx context.Context, ex *execution, cfg config.Config, expected []scenario.Expected, file *result.File,
) {
	isSingleSimulation := cfg.Network == config.NetworkSim && !cfg.RunsProgram() && cfg.Repeat <= 1
	narrow := lists.Filter(lists.Pointers(file.Expectations), func(x *result.Expectation) bool {
		return mayBeLuck(&cfg, file, x)
	})
	if !isSingleSimulation || len(narrow) == 0 {
		return
	}
	cfg.Protocols = lists.Distinct(narrow, func(x *result.Expectation) string { return x.Protocol })
	cfg.Transcript, cfg.Evidence = nil, ""
	ex.progress.tell(fmt.Sprintf("confirming %s with further runs", narrow[0].Threshold))

	// confirm withdraws the limits that a run of variant does not meet. explain gets the number of those runs.
	confirm := func(variant config.Config, explain func(misses int) string) {
		var judged []result.Expectation
		if others, err := runBench(bench.Options{})(ctx, variant, in.known(), ex.progress.update); err == nil {
			judged = evaluate(expected, others)
		}
		for _, x := range lists.Filter(narrow, func(x *result.Expectation) bool { return x.Met }) {
			same := lists.Filter(judged, func(other result.Expectation) bool {
				return other.Protocol == x.Protocol && other.Threshold == x.Threshold
			})
			misses := lists.Count(same, func(other result.Expectation) bool { return !other.Met })
			switch {
			case len(same) < variant.Repeat:
				x.Doubts = []string{"the runs that were to confirm it did not finish"}
			case misses > 0:
				x.Doubts = []string{explain(misses)}
			}
			x.Met = len(x.Doubts) == 0
		}
	}

	otherSeeds := cfg
	otherSeeds.Seed, otherSeeds.Repeat = cfg.Seed+1, confirmingRuns-1
	confirm(otherSeeds, func(misses int) string {
		return fmt.Sprintf("%d of %d other seeds do not meet it; see them with --repeat %d", misses, otherSeeds.Repeat, confirmingRuns)
	})
	overTCP := cfg
	overTCP.Packets, overTCP.Repeat = "cubic", 1
	if cfg.Packets == "" && cfg.DelayTimesOutTCP() && overTCP.Validate(in.known()) == nil {
		confirm(overTCP, func(int) string {
			return "the delay makes TCP time out, and that run does not meet it; see it with --packets cubic"
		})
	}
}
