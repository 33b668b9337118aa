package servers

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// succession is a change of leader that a poll has shown, and that the clients have followed. It happened between earliest
// and seen.
type succession struct {
	leader         smr.NodeID
	earliest, seen smr.Time
	planned        bool // an operation asked for it
}

// clientsMoved is [gateway.Gateway.OnMove].
func (c *Cluster) clientsMoved(_, to *gateway.Node) {
	n := c.nodes[to.ID-1]
	s := succession{n.ID, n.followedAt, n.ClaimedAt, c.order != nil && c.order.step == described.Transfer}
	if last := len(c.successions) - 1; last >= 0 && s.seen <= c.successions[last].seen { // They return to an earlier claim.
		s.earliest, s.seen = c.Now(), c.Now()
	}
	c.successions = append(c.successions, s)
}

// AddFacts completes the result, and adds the changes of leader to its faults.
func (c *Cluster) AddFacts(o *cluster.Outcome, run *result.Run) {
	c.CompleteResult(o, run, "client", 1) // The messages between servers do not pass the event loop.
	addNewLeaders(run, c.successions, c.Opts.Measured.From(), c.Opts.Replica.Core.ElectionMax)
}

// addNewLeaders gives each unplanned succession of the measured period, which began at start, to the latest fault that
// hit the former leader. That fault must not have ended more than an election timeout before, unless its outage lasted.
func addNewLeaders(run *result.Run, successions []succession, start, electionMax smr.Time) {
	var formerSince int64
	for _, s := range successions {
		seen := int64(s.seen - start)
		f := latestHit(run.Faults, formerSince, seen)
		formerSince = seen
		if f == nil || s.planned || seen > run.Measured {
			continue
		}
		wasInForce := f.Until == nil || seen <= *f.Until+int64(electionMax)
		outageLasted := f.UnavailableAtLeast || f.Resumed != nil && seen <= *f.Resumed
		if wasInForce || outageLasted {
			f.NewLeader = &result.PolledLeader{Node: uint32(s.leader), Earliest: max(int64(s.earliest-start), f.At), Seen: seen}
		}
	}
}

// latestHit returns the last fault that hit the leader between two times, or nil.
func latestHit(faults []result.Fault, from, until int64) *result.Fault {
	for i, f := range slices.Backward(faults) {
		if f.HitLeader != nil && *f.HitLeader && from <= f.At && f.At < until {
			return &faults[i]
		}
	}
	return nil
}
