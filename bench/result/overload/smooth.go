package overload

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// This file has the test for a slight overload, which only a long and smooth simulation allows.

// The size of a decisive run.
const (
	DecisiveCommands = 2000    // with constant arrivals
	poissonCommands  = 200_000 // with Poisson arrivals
	decisiveDuration = 2 * time.Second
	DecisiveTrips    = 50 // multiples of the shortest response time

	slightGrowth = 0.005 // the highest growth of a decisive run that is steady
)

// Settling returns how long a run like this one must be, so that neither its start nor the
// variation of its response times looks like growth.
func Settling(run *result.Run) time.Duration {
	if shortest := run.Latency.Response.Min; shortest != nil && run.Commands.Acknowledged > 0 {
		return max(decisiveDuration, DecisiveTrips*time.Duration(*shortest))
	}
	return decisiveDuration
}

// Decisive reports whether a run is a simulation that is so long and smooth that [Judge] needs no margin for chance.
func Decisive(run *result.Run, cfg *config.Config) bool {
	enough := uint64(poissonCommands)
	if cfg.Arrival == workload.ArrivalConstant {
		enough = DecisiveCommands
	}
	isLong := run.Commands.Offered >= enough && time.Duration(run.Measured) >= Settling(run)
	return cfg.Network == config.NetworkSim && Stationary(cfg) && isLong
}

// Suspected reports whether the margins of [Judge] may hide overload in a stationary run. Its commands then spent most
// of their time waiting, or its response time grew faster than its arrivals explain.
func Suspected(run *result.Run, cfg *config.Config) bool {
	l := &run.Latency.Response
	isQueued := l.Mean != nil && l.Min != nil && *l.Mean > 2*float64(*l.Min)
	g, known := growth(run, 0, 1, 3)
	return Stationary(cfg) && (isQueued || known && g > growthMargin(run, cfg, run.Measured/2))
}

// slightlyBehind tests a decisive run for a backlog that grows slowly. Lost messages and slow syncs can raise the
// response time as much, but they do not raise it in every quarter and keep it above that of the whole first one.
func slightlyBehind(run *result.Run, cfg *config.Config) string {
	g, known := growth(run, 0, 1, 3)
	if !Decisive(run, cfg) || !known || g <= slightGrowth {
		return ""
	}
	for quarter := range 3 {
		if step, _ := growth(run, 0, quarter, quarter+1); step <= 0 {
			return ""
		}
	}
	worstAtFirst, bestAtLast := int64(0), int64(math.MaxInt64)
	for _, i := range run.Series {
		switch {
		case i.Longest == nil:
		case i.T < run.Measured/4:
			worstAtFirst = max(worstAtFirst, *i.Longest)
		case i.T >= run.Measured/4*3:
			bestAtLast = min(bestAtLast, *i.Longest)
		}
	}
	if bestAtLast <= worstAtFirst {
		return ""
	}
	return shortfall((1-g)*OfferedRate(run), OfferedRate(run))
}
