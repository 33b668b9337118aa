package advise

import (
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
)

// The search for the maximum load watches only the clients, which the fastest quorum serves. Its runs are also too
// short to show a slowly growing lag. So one longer run checks that every voter sustains the rate that it found.
const (
	sustainedCommands = 300_000 // the length of that run, within the following bounds
	longestSustained  = 2 * time.Minute

	leastReduction = 0.05 // of a rate that a voter does not sustain
)

// slowVoter is a voter that did not sustain a rate.
type slowVoter struct {
	result.AdvisedVoter
	share float64 // of that rate, which it probably sustains
}

// lengthened returns cfg with a duration that is long enough to see a lag grow.
func lengthened(cfg bench.Config) bench.Config {
	length := time.Duration(sustainedCommands/cfg.Rate) * time.Second
	cfg.Duration = max(2*cfg.Duration, min(length, longestSustained))
	return cfg
}

// slowestVoter returns nil if every voter sustains the rate of cfg.
func (a *advisor) slowestVoter(cfg bench.Config) (slowest *slowVoter, err error) {
	file, err := a.carryOut(a.ctx, lengthened(cfg), nil)
	if err != nil {
		return nil, err
	}
	run := &file.Runs[0]
	if err := run.Err(); err != nil || run.Lag == nil {
		return nil, err
	}
	for _, replica := range run.Lag.Replicas {
		voter := slowVoter{share: 1 - leastReduction}
		voter.Node, voter.Region = replica.Node, cfg.NodeRegions()[replica.Node-1]
		// Close to its limit, a lossy link keeps a voter behind, although the lag rises and falls.
		mostlyBehind := 2*replica.NotCurrent > run.Measured
		if g := replica.Growth; g != nil {
			voter.Limit = g.Limit
			voter.share = min(voter.share, max(1-g.Rate-precision, 0.25)) // A lag grows by the share of the load that is left over.
		} else if !mostlyBehind {
			continue
		}
		if slowest == nil || voter.share < slowest.share {
			slowest = &voter
		}
	}
	return slowest, nil
}

// lowerToSustained returns the highest rate up to the given one that every voter sustains, and the voter that did not
// sustain the next higher one. That voter is nil if the rate is unchanged. The rate is 0 if no rate is sustained.
func (a *advisor) lowerToSustained(at configAt, rate sweep.Value) (_ sweep.Value, limiting *result.AdvisedVoter, _ error) {
	for rate.Number >= 1 {
		cfg, err := at(rate)
		if err != nil {
			return rate, nil, err
		}
		slow, err := a.slowestVoter(cfg)
		if err != nil || slow == nil {
			return rate, limiting, err
		}
		if limiting == nil || slow.Limit != nil || slow.Node != limiting.Node {
			limiting = &slow.AdvisedVoter
		}
		rate = sweep.Rate.Round(rate.Number * slow.share)
	}
	return sweep.Value{}, limiting, nil
}
