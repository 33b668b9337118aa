package values

import (
	"time"

	"github.com/consbench/consbench/bench/result"
)

// addGroups adds the metrics of runs with several groups.
func addGroups(m map[string]ofRun) {
	m["groups.recovery.first"] = worstRecovery(func(s *result.Spread) int64 { return s.Min })
	m["groups.recovery.median"] = worstRecovery(func(s *result.Spread) int64 { return s.P50 })
	m["groups.recovery.last"] = worstRecovery(func(s *result.Spread) int64 { return s.Max })
	m["groups.messages"] = groupRate(func(g *result.Groups) (uint64, int) { return g.Messages, 1 })
	m["groups.frames"] = groupRate(func(g *result.Groups) (uint64, int) { return g.Frames, 1 })
	m["groups.idle_messages"] = groupRate(func(g *result.Groups) (uint64, int) { return g.IdleMessages, g.Count - g.Active })
	m["groups.idle_bytes"] = groupRate(func(g *result.Groups) (uint64, int) { return g.IdleBytes, g.Count - g.Active })
	m["groups.slowest"] = func(r *result.Run) (Figure, bool) {
		if r.Groups == nil {
			return Figure{}, false
		}
		return Figure{Value: r.Groups.Slowest.Mean, AtLeast: r.Latency.Response.Incomplete()}, r.Groups.Slowest.Offered > 0
	}
}

// worstRecovery reads the highest value of a statistic over the faults to which groups lost their leader.
func worstRecovery(read func(*result.Spread) int64) ofRun {
	return func(r *result.Run) (worst Figure, known bool) {
		for i := range r.Faults {
			if s := &r.Faults[i].GroupRecovery; s.Count+s.Never > 0 {
				worst.Value, worst.AtLeast, known = max(worst.Value, float64(read(s))), worst.AtLeast || s.AtLeast(read(s)), true
			}
		}
		return worst, known
	}
}

// groupRate reads a count of traffic, and divides it by a number of shares and by the measured seconds.
func groupRate(read func(*result.Groups) (count uint64, shares int)) ofRun {
	return func(r *result.Run) (Figure, bool) {
		if r.Groups == nil || r.Opaque || r.Measured <= 0 {
			return Figure{}, false
		}
		count, shares := read(r.Groups)
		return exact(float64(count)/float64(max(shares, 1))/time.Duration(r.Measured).Seconds(), shares > 0)
	}
}
