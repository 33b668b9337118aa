package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// memberships returns the voters over time, in the time of the cluster.
func (r *Run) memberships() []measure.Voters {
	core := smr.Config{Peers: make([]smr.NodeID, r.Config.Nodes), Q1: r.Config.Q1, Q2: r.Config.Q2}
	var all []measure.Voters
	add := func(from smr.Time, set smr.Set) {
		q1, q2 := core.QuorumSizes(set.Len())
		all = append(all, measure.Voters{From: from, Set: set, Q1: q1, Q2: q2})
	}
	add(-smr.Never, core.InitialMembership().Voters)
	for _, op := range r.Operations {
		for _, c := range op.Changes {
			add(r.From+smr.Time(c.At), setOf(c.Voters))
		}
	}
	return all
}

func setOf(ids []uint32) (set smr.Set) {
	for _, id := range ids {
		set.Add(int(id) - 1)
	}
	return set
}

// handovers returns the operations that can move the leadership on purpose.
func (r *Run) handovers() (all []measure.Handover) {
	for i, op := range r.Operations {
		if op.At == nil || op.Node == 0 && op.Targets == nil && op.Nodes == nil {
			continue
		}
		h := measure.Handover{ID: i, At: r.From + smr.Time(*op.At), Until: r.From + smr.Time(*op.Until)}
		switch op.Action {
		case fault.Transfer.String():
			targets := op.Targets
			if targets == nil {
				targets = []uint32{op.Node}
			}
			for _, id := range targets {
				h.To = smr.NodeID(id)
				all = append(all, h)
			}
			continue
		case fault.Drain.String():
			sources := op.Nodes
			if sources == nil {
				sources = []uint32{op.Node}
			}
			for _, id := range sources {
				h.From = smr.NodeID(id)
				all = append(all, h)
			}
			continue
		case fault.Remove.String(), fault.Restart.String():
			h.From = smr.NodeID(op.Node)
		case fault.Replace.String():
			if op.CatchUp == nil || !op.CatchUp.Complete {
				continue
			}
			h.From, h.At = smr.NodeID(op.Node), h.At+smr.Time(op.CatchUp.Time)
		default:
			continue
		}
		all = append(all, h)
	}
	return all
}

// meanMembers returns the mean number of replicas that received the log in the measured period.
func (r *Run) meanMembers() float64 {
	length, now := float64(r.To-r.From), r.Config.Nodes
	mean := float64(now)
	for _, op := range r.Operations {
		for _, c := range op.Changes {
			n := len(c.Voters) + len(c.Learners)
			mean, now = mean+float64(n-now)*max(length-float64(c.At), 0)/length, n
		}
	}
	return mean
}

// changesMembers reports whether an operation changed the membership.
func (r *Run) changesMembers() bool {
	return slices.ContainsFunc(r.Operations, func(o result.Operation) bool { return len(o.Changes) > 0 })
}
