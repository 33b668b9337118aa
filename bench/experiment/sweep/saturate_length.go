package sweep

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// The lengths of runs with --clients max. The clients of a closed loop tend to send in rounds of one response time,
// so the throughput of a run of n rounds can be off by 1/n.
const (
	simulatedRounds = 32 // of a probe
	liveRounds      = 10 // of a probe, whose noise would outweigh more precision
	// finalFactor lengthens the runs that follow a search. A simulation then has over 50 rounds, and is within 2%.
	finalFactor = 2
	// warmupDivisor gives the warm-up the same share of the duration as in a default run.
	warmupDivisor = 5

	// shortestLiveProbe spans several garbage collections and many time slices of the scheduler.
	shortestLiveProbe = 300 * time.Millisecond
	// A simulated probe lasts for sampleCommands, so that random delays average out, unless that takes over a second.
	sampleCommands = 2000
	// mostCommands take about ten seconds to simulate. A slow protocol does not lengthen the runs of a fast one further.
	mostCommands = 5e6
	// longestNamed keeps an estimated duration within the range of --duration.
	longestNamed = 20 * time.Hour
)

// roundOf returns the mean nanoseconds between two commands of a client in a probe.
func roundOf(cfg *bench.Config, p result.CapacityProbe) float64 {
	return p.Response + float64(cfg.MeanPause())
}

// probeLength returns the duration of a probe of cfg that is expected to resemble p, which may be empty.
func probeLength(cfg *bench.Config, p result.CapacityProbe) time.Duration {
	if cfg.Network != bench.NetworkSim {
		return twoDigits(max(liveRounds*roundOf(cfg, p), float64(min(shortestLiveProbe, cfg.Duration))))
	}
	sampling := shortestLiveProbe.Seconds()
	if p.Throughput > 0 {
		sampling = min(sampleCommands/p.Throughput, 1)
	}
	length := twoDigits(max(simulatedRounds*roundOf(cfg, p), sampling*float64(time.Second)))
	return min(length, longestSimulated)
}

// twoDigits rounds nanoseconds up to whole milliseconds with two significant digits, so that they read well as a flag.
func twoDigits(nanoseconds float64) time.Duration {
	nanoseconds = min(nanoseconds, float64(longestNamed))
	unit := time.Millisecond
	for nanoseconds > float64(100*unit) {
		unit *= 10
	}
	return time.Duration(math.Ceil(nanoseconds/float64(unit))) * unit
}

// SuitPeak sets the duration and the warm-up of cfg, if each may be chosen, to suit the results of all searches.
// A saturated simulation usually needs far less than the defaults. Live runs are only lengthened.
func SuitPeak(cfg *bench.Config, found []*result.Capacity, chooseDuration, chooseWarmup bool) {
	var needed, planned time.Duration
	affordable := longestSimulated
	for _, c := range found {
		p := c.Chosen()
		if p == nil || p.Throughput == 0 {
			continue
		}
		own := twoDigits(finalFactor * liveRounds * roundOf(cfg, *p))
		if cfg.Network == bench.NetworkSim {
			own = finalFactor * probeLength(cfg, *p)
			affordable = min(affordable, max(own, c.Planned, twoDigits(mostCommands/p.Throughput*float64(time.Second))))
		}
		needed, planned = max(needed, own), max(planned, c.Planned)
	}
	duration := min(needed, affordable)
	warmup := twoDigits(float64(duration / warmupDivisor))
	if cfg.Network != bench.NetworkSim || needed == 0 {
		duration, warmup = max(duration, cfg.Duration), max(warmup, cfg.Warmup)
	}
	if chooseDuration {
		cfg.Duration = max(duration, min(planned, affordable))
	}
	if chooseWarmup && !cfg.Cold {
		cfg.Warmup = max(warmup, cfg.TCPWarmup())
	}
}
