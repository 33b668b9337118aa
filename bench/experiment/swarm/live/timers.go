package live

import (
	"context"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// maxFailover is how long a search must have waited before it concludes that no node replaces a leader.
const maxFailover = 8 * time.Second

// failoverSamples is the number of failovers that are measured. Their median ignores one split vote or early timeout.
const failoverSamples = 3

// measureElection estimates the longest election timeout of nodes with their own timers. The result is at least the
// configured timeout, so that a user can correct an estimate that is too low.
func (s *session) measureElection(ctx context.Context) time.Duration {
	for wait := 4 * s.Base.ElectionMax; ; wait *= 2 {
		s.announce("measuring the nodes' election timeout")
		failovers := s.measureFailovers(ctx, wait)
		switch {
		case s.failure != nil || ctx.Err() != nil:
			return s.Base.ElectionMax
		case len(failovers) > failoverSamples/2:
			// The first of several random timers ends a failover, so the longest timeout is above the median failover.
			// For two followers with timeouts from T to 2T, a third more covers nine failovers in ten.
			median := failovers[failoverSamples/2]
			estimate := (median + median/3).Round(100 * time.Millisecond)
			return max(estimate, s.Base.ElectionMax)
		case wait >= maxFailover:
			s.warn("no failover", 0, "no node replaced a paused leader in time; set --election-timeout to the nodes' own timeout")
			return s.Base.ElectionMax
		}
	}
}

// measureFailovers pauses the leaders of several clusters. It returns the sorted lengths of the outages that ended
// within wait.
func (s *session) measureFailovers(ctx context.Context, wait time.Duration) (failovers []time.Duration) {
	c := s.newCase(0)
	c.set("duration", wait)
	c.Faults = []string{"pause leader at 0s until healed"}
	s.jobs = min(failoverSamples, s.summary.Jobs)
	for _, a := range s.repeat(ctx, c, failoverSamples) {
		if a.outcome != result.OutcomeCorrect {
			s.settle(ctx, a)
			continue
		}
		for _, f := range a.run.Faults {
			if f.Skipped == "" && f.Until != nil {
				failovers = append(failovers, time.Duration(*f.Until-f.At))
			}
		}
	}
	slices.Sort(failovers)
	return failovers
}
