package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// EndState is the state of a cluster at the end of the measured period.
type EndState uint8

// States of a cluster. The first that applies describes it.
const (
	EndRecovered     EndState = iota // none of the others applies
	EndInOutage                      // an outage had not ended
	EndPartialOutage                 // an outage of one region, or of reads or writes alone, had not ended
	EndInFailover                    // a failover of the cluster, or of one of its groups, had not finished
	EndOverloaded                    // the cluster was falling behind its load
	EndCatchingUp                    // responses were as slow as in EndSlow, but the cluster was working off a backlog
	EndSlow                          // responses took more than [SlowFactor] times as long as before the first fault
)

// SlowFactor is the growth of the longest response time above which a cluster has not recovered.
const SlowFactor = 10

// EndStateOf decides whether the cluster of a complete run had recovered.
func EndStateOf(c *config.Config, r *result.Run) EndState {
	switch {
	case r.UnavailableAtLeast:
		return EndInOutage
	case endsInPartialOutage(c, r):
		return EndPartialOutage
	case endsInFailover(r):
		return EndInFailover
	case c.Rate > 0 && overload.Evidence(r, c) != "":
		return EndOverloaded
	case endsSlow(c, r) && overload.CatchingUp(r, c):
		return EndCatchingUp
	case endsSlow(c, r):
		return EndSlow
	}
	return EndRecovered
}

func endsInPartialOutage(c *config.Config, r *result.Run) bool {
	for _, k := range []*result.Kind{r.Reads, r.Writes} {
		// In a closed loop, a lower bound can also mean that the clients were waiting for the other kind.
		if k != nil && k.UnavailableAtLeast && c.Rate > 0 {
			return true
		}
	}
	if o := r.WriteOutage; o != nil && o.UnavailableAtLeast && c.Rate > 0 {
		return true
	}
	return slices.ContainsFunc(r.Regions, func(g result.Region) bool { return g.UnavailableAtLeast })
}

func endsInFailover(r *result.Run) bool {
	for _, f := range r.Faults {
		if s := f.GroupRecovery; s.Max > 0 && f.At+s.Max >= r.Measured {
			return true
		}
	}
	return slices.ContainsFunc(r.Elections, func(e result.Election) bool {
		end := cmp.Or(e.Elected, e.Until)
		return e.Crash != nil && end != nil && *end >= r.Measured
	})
}

// endsSlow reports whether the last two intervals with responses were both slow. One is not enough, because
// the first interval after an outage always has its delayed commands. Response times below the
// election timeout are never slow, because noise or a more distant leader can cause them.
func endsSlow(c *config.Config, r *result.Run) bool {
	first := lists.Find(r.Faults, func(f result.Fault) bool { return f.Skipped == "" })
	if first == nil || len(c.Phases) > 0 { // With phases, a higher load may be the cause.
		return false
	}
	var before, after []int64
	for i, s := range r.Series {
		switch {
		case s.Longest == nil || s.T >= r.Measured:
		case i+1 < len(r.Series) && r.Series[i+1].T <= first.At:
			before = append(before, *s.Longest)
		default:
			after = append(after, *s.Longest)
		}
	}
	if len(before) == 0 || len(after) < 2 {
		return false
	}
	limit := max(SlowFactor*slices.Max(before), int64(c.ElectionMax))
	return slices.Min(after[len(after)-2:]) > limit
}

// diskStall is the action that results store for a stalled disk.
const diskStall = "disk stall"

// SlowTakeover returns the first failover in which a slow state machine explains why the new leader acknowledged
// nothing for more than an election timeout, and the nanoseconds of that wait. It returns nil if there is none.
func SlowTakeover(c *config.Config, r *result.Run) (*result.Election, values.Figure) {
	if c.ApplyLatency == 0 {
		return nil, values.Figure{}
	}
	for i := range r.Elections {
		e := &r.Elections[i]
		end := cmp.Or(e.FirstCommit, e.Until)
		if e.Crash == nil || e.Elected == nil || end == nil {
			continue
		}
		mayExplainWait := func(f result.Fault) bool {
			overlaps := f.Skipped == "" && f.At < *end && (f.Until == nil || *f.Until > *e.Elected)
			slowsCommits := f.Amount != "" || f.Action == diskStall
			return overlaps && (f.At > *e.Elected || slowsCommits)
		}
		if wait := *end - *e.Elected; wait > int64(c.ElectionMax) && !slices.ContainsFunc(r.Faults, mayExplainWait) {
			return e, values.Figure{Value: float64(wait), AtLeast: e.FirstCommit == nil}
		}
	}
	return nil, values.Figure{}
}
