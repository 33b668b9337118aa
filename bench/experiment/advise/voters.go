package advise

import (
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
)

// The search for the maximum load watches only the clients, which the fastest quorum serves. Its runs are also too
// short to show a slowly growing lag. So every voter must sustain the long run that repeats its answer.

const (
	leastReduction = 0.05 // of a rate that a voter does not sustain
	// longestLowered limits the runs at lower rates, because a lossy link can take many of them.
	longestLowered = 2 * time.Minute
)

// longRun is a run with the length that the search chose to confirm its answer.
type longRun struct {
	*result.Run
	config bench.Config
}

// slowVoter is a voter that did not sustain a rate.
type slowVoter struct {
	result.AdvisedVoter
	share float64 // of that rate, which it probably sustains
}

// slowestVoter returns nil if every voter sustained the rate of a run.
func slowestVoter(run longRun) (slowest *slowVoter) {
	if run.Lag == nil {
		return nil
	}
	for _, replica := range run.Lag.Replicas {
		voter := slowVoter{share: 1 - leastReduction}
		voter.Node, voter.Region = replica.Node, run.config.NodeRegions()[replica.Node-1]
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
	return slowest
}

// lowerToSustained returns a run at the highest rate up to that of the given run that every voter sustains, and the voter
// that did not sustain the next higher one. That voter is nil if the rate is unchanged. The run is empty if no rate is
// sustained.
func (a *advisor) lowerToSustained(at configAt, run longRun) (_ longRun, limiting *result.AdvisedVoter, _ error) {
	for {
		slow := slowestVoter(run)
		if slow == nil {
			return run, limiting, nil
		}
		if limiting == nil || slow.Limit != nil || slow.Node != limiting.Node {
			limiting = &slow.AdvisedVoter
		}
		rate := sweep.Rate.Round(run.config.Rate * slow.share)
		if rate.Number < 1 {
			return longRun{}, limiting, nil
		}
		cfg, err := at(rate)
		if err != nil {
			return run, nil, err
		}
		cfg.Duration = min(run.config.Duration, longestLowered)
		file, err := a.carryOut(a.ctx, cfg, nil)
		if err == nil {
			err = file.Runs[0].Err()
		}
		if err != nil {
			return run, nil, err
		}
		run = longRun{&file.Runs[0], cfg}
	}
}
