package sweep

import (
	"context"
	"math"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The limits of the test that a simulated peak is steady. They are shares of the throughput, and leave room for
// chance below the 10% within which a peak should hold.
const (
	mostDisagreement = 0.05 // between two runs
	mostNoise        = 0.03 // the standard error of one run
	// seedEffect is a difference between two seeds that a standard error of mostNoise rarely explains.
	seedEffect = 0.08
	// contending is the share of the peak from which a short probe might be the best one in a longer run.
	contending = 0.75
	// lengthStep multiplies the duration after a failed test, which halves the noise.
	lengthStep = 4
)

// needAt returns the duration that runs like p need, and the longest one that fits into the given work.
func (s *capacitySearch) needAt(p result.CapacityProbe, a accuracy, budget float64) (_ result.Need, longest time.Duration) {
	cfg := s.config
	cfg.Clients = p.Clients
	load := steadyLoad{&cfg, p.Throughput}
	return longestNeed(load.need(a), needForSyncs(&cfg, a)), load.longestWithin(budget, s.eventRates[p.Clients])
}

// lengthenProbes discards the probes near the peak if they were too short, and makes later probes long enough. It
// returns the clients with which the search must resume, or 0 if the probes can stay.
func (s *capacitySearch) lengthenProbes(ctx context.Context) (resume int, err error) {
	chosen := s.chosen()
	need, longest := s.needAt(chosen, probeAccuracy, s.budget()/4) // About four probes follow.
	need.Duration = min(need.Duration, longest)
	if !need.IsUnmet(time.Duration(chosen.Measured)) {
		return 0, nil
	}
	s.shortest = need.Duration
	if s.lengthened, err = s.measure(ctx, chosen.Clients, probeLength(&s.config, chosen)); err != nil {
		return 0, err
	}
	for i, p := range s.probes {
		isNearPeak := p.Busy >= result.Saturation || p.Throughput > contending*s.lengthened.Throughput
		if p == chosen || isNearPeak {
			s.probes = s.probes[:i]
			return p.Clients, nil
		}
	}
	return 0, nil
}

// planFinalRun sets the duration that the peak needs, and the part of it that the budget allows. It may
// correct the choice of clients.
func (s *capacitySearch) planFinalRun(ctx context.Context, found *result.Capacity) (err error) {
	chosen := s.chosen()
	need, longest := s.needAt(chosen, peakAccuracy, s.budget())
	if s.virtual {
		round := time.Duration(roundOf(&s.config, chosen))
		need = longestNeed(need, needOf(round.Seconds()/peakAccuracy.pause, result.NeedRounds))
		need, err = s.testSteadiness(ctx, need, longest)
	}
	found.Need, found.Planned = need, min(need.Duration, longest)
	if err == nil && need.Cause == result.NeedVariation {
		err = s.repeatContenders(ctx, min(need.Duration, longest)/lengthStep)
		found.Clients = s.chosen().Clients
	}
	return err
}

// repeatContenders measures the probes near the best one again for the given duration. If the throughput varies
// much, luck has decided among them.
func (s *capacitySearch) repeatContenders(ctx context.Context, duration time.Duration) error {
	s.shortest, s.lengthened = duration, result.CapacityProbe{}
	least := contending * s.best().Throughput
	for i, p := range s.probes {
		if p.Throughput < least || 2*time.Duration(p.Measured) > duration {
			continue
		}
		longer, err := s.measure(ctx, p.Clients, probeLength(&s.config, p))
		if err != nil {
			return err
		}
		s.probes[i] = longer
	}
	return nil
}

// testSteadiness finds the variation that the settings do not predict, such as that of lost messages. The chosen
// probe must agree with a longer run of another seed. Otherwise, both seeds run for longer until they agree. It
// returns the predicted need, or a longer one.
func (s *capacitySearch) testSteadiness(ctx context.Context, need result.Need, longest time.Duration) (result.Need, error) {
	chosen := s.chosen()
	usual := finalFactor * probeLength(&s.config, chosen)
	if need.Duration > max(usual, longest/2) { // The test would double a wait that is already long.
		return need, nil
	}
	cfg := s.config
	cfg.Clients, cfg.Duration = chosen.Clients, max(usual, need.Duration)
	cfg.Warmup = max(usual/warmupDivisor, cfg.TCPWarmup())
	for shorter := chosen.Throughput; ; {
		longer := needOf(lengthStep*cfg.Duration.Seconds(), result.NeedVariation)
		reseeded := cfg
		reseeded.Seed++
		other, err := s.runProbe(ctx, reseeded)
		if err != nil {
			return longer, err
		}
		isSmooth := throughputNoise(other) <= mostNoise
		if isSmooth && disagreement(other.Throughput, shorter) <= mostDisagreement {
			return need, nil
		}
		own, err := s.runProbe(ctx, cfg)
		if err != nil {
			return longer, err
		}
		isSmooth = isSmooth && throughputNoise(own) <= mostNoise
		isSettled := isSmooth && disagreement(own.Throughput, shorter) <= mostDisagreement
		betweenSeeds := disagreement(own.Throughput, other.Throughput)
		switch {
		case isSettled && betweenSeeds > seedEffect && need.Cause == result.NeedVariation:
			return result.Need{Duration: cfg.Duration, Cause: result.NeedSeeds}, nil
		case isSmooth && betweenSeeds <= mostDisagreement && (isSettled || s.shortest > 0):
			return need, nil // A probe that had to be lengthened is too coarse to show a trend.
		case longer.Duration > longest:
			return longer, nil
		}
		need, cfg.Duration, shorter = longer, longer.Duration, own.Throughput
	}
}

// disagreement returns the share by which the higher of two throughputs exceeds the lower one.
func disagreement(a, b float64) float64 { return max(a, b)/min(a, b) - 1 }

// throughputNoise estimates the relative standard error of the throughput of a run by the method of batch means.
// It returns 0 if the series of the run is too short for that.
func throughputNoise(run *result.Run) float64 {
	const parts = 6                         // Shorter parts would mistake regular pauses for noise.
	length := (len(run.Series) - 1) / parts // The last interval may be incomplete.
	if length == 0 {
		return 0
	}
	var sum, squares float64
	for i := range parts {
		count := lists.SumOf(run.Series[i*length:][:length], func(i result.Interval) float64 { return float64(i.Acknowledged) })
		sum += count
		squares += float64(count * count)
	}
	return math.Sqrt(max(parts*squares/(sum*sum)-1, 0) / (parts - 1))
}
