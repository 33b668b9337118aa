package sweep

import (
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/workload"
)

// The size of a run that [overload.Probed] can judge.
const (
	probeCommands   = 2000    // with constant arrivals
	poissonCommands = 200_000 // with Poisson arrivals
	probeDuration   = 2 * time.Second
	probeRoundTrips = 50 // multiples of the shortest response time
)

// settling returns how long a run like this one must be, so that neither its start nor the
// variation of its response times looks like growth.
func settling(run *result.Run) time.Duration {
	if shortest := run.Latency.Response.Min; shortest != nil && run.Commands.Acknowledged > 0 {
		return max(probeDuration, probeRoundTrips*time.Duration(*shortest))
	}
	return probeDuration
}

// conclusive reports whether a simulated run is long and smooth enough for [overload.Probed].
func conclusive(run *result.Run, cfg *bench.Config) bool {
	enough := uint64(poissonCommands)
	if cfg.Arrival == workload.ArrivalConstant {
		enough = probeCommands
	}
	return overload.Stationary(cfg) && run.Commands.Offered >= enough && time.Duration(run.Measured) >= settling(run)
}

// queued reports whether commands spent most of their time waiting, as they do near the capacity.
func queued(run *result.Run) bool {
	l := &run.Latency.Response
	return l.Mean != nil && l.Min != nil && *l.Mean > 2*float64(*l.Min)
}

// probeFor returns the configuration of a conclusive run at the rate of cfg: it has constant
// arrivals and no faults. run is a result of cfg.
func probeFor(run *result.Run, cfg bench.Config) bench.Config {
	cfg.Arrival, cfg.Faults, cfg.Propose = workload.ArrivalConstant, nil, nil
	commands := max(probeCommands/10, min(probeCommands, affordable(&cfg)))
	cfg.Duration = roundUp(max(settling(run).Seconds(), commands/cfg.Rate), longestSimulated)
	return cfg
}
