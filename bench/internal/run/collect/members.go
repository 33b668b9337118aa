package collect

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// memberships returns the voters over time, in the time of the cluster. The caller must not change them.
func (r *Run) memberships() []measure.Voters {
	if r.voters != nil {
		return r.voters
	}
	core := r.quorumConfig()
	initial := core.InitialMembership().Voters
	for _, w := range r.Outcome.Witnesses {
		if w.Votes {
			initial.Add(int(w.Node) - 1)
		}
	}
	all := []measure.Voters{r.votersFrom(-smr.Never, initial)}
	for _, op := range r.Operations {
		for _, c := range op.Changes {
			all = append(all, r.votersFrom(r.From+smr.Time(c.At), setOf(c.Voters)))
		}
	}
	r.voters = all
	return all
}

// quorumConfig returns the settings that determine the voters and the sizes of their quorums.
func (r *Run) quorumConfig() smr.Config {
	return smr.Config{Peers: make([]smr.NodeID, r.Config.Nodes), Q1: r.Config.Q1, Q2: r.Config.Q2}
}

func (r *Run) votersFrom(from smr.Time, set smr.Set) measure.Voters {
	core := r.quorumConfig()
	q1, q2 := core.QuorumSizes(set.Len())
	return measure.Voters{From: from, Set: set, Q1: q1, Q2: q2}
}

// forcedVotersAt returns the voters that a forced operation was putting in force at a time since the start of the measured
// period. Such a change is recorded only once it is complete, although the cluster can depend on the new voters earlier.
func (r *Run) forcedVotersAt(at smr.Time) (next measure.Voters, isPending bool) {
	for _, op := range r.events().forced {
		requested := changeRequested(op)
		completesLater := op.Status == result.OperationDone && int64(at) < *op.Until
		inProgress := completesLater || op.Status == result.OperationUnfinished
		if int64(at) <= requested || !inProgress {
			continue
		}
		voters := numbersOf(measure.VotersAt(r.memberships(), r.From+at).Set)
		others := lists.Filter(voters, func(id uint32) bool { return id != op.Node })
		switch op.Action {
		case fault.Remove.String():
			voters = others
		case fault.Replace.String():
			voters = append(others, op.With)
		default:
			voters = append(others, op.Node)
		}
		if len(voters) > 0 && !slices.Contains(voters, 0) { // A target that was never resolved is 0.
			return r.votersFrom(r.From+smr.Time(requested), setOf(voters)), true
		}
	}
	return next, false
}

// forcesVoters reports whether op has started, was forced and can change the voters.
func forcesVoters(op *result.Operation) bool {
	isAction := func(v fault.Verb) bool { return v.String() == op.Action }
	changesVoters := slices.ContainsFunc([]fault.Verb{fault.Remove, fault.Replace, fault.Add, fault.Promote}, isAction)
	return op.Forced && op.At != nil && changesVoters
}

// changeRequested returns when an operation that has started asked for its new voters, which is after any catch-up.
func changeRequested(op *result.Operation) int64 {
	if op.CatchUp == nil {
		return *op.At
	}
	return *op.At + op.CatchUp.Time
}

// neededVoters is like [Run.memberships], but a forced change that took the quorum away counts from its request. That
// explains why the leader stepped down.
func (r *Run) neededVoters() []measure.Voters {
	all := slices.Clone(r.memberships())
	for _, op := range r.events().forced {
		at := smr.Time(changeRequested(op)) + 1
		old := r.obstaclesAt(at)
		if next, isPending := r.forcedVotersAt(at); isPending && old.hub() != smr.None && r.hubAt(at, false) == smr.None {
			all = append(all, next)
		}
	}
	slices.SortStableFunc(all, func(a, b measure.Voters) int { return cmp.Compare(a.From, b.From) })
	return all
}

func numbersOf(set smr.Set) []uint32 {
	return lists.Map(set.IDs(), func(id smr.NodeID) uint32 { return uint32(id) })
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
		case fault.Transfer.String(), fault.Prefer.String():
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
