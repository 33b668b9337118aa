package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// obstacles describes what kept the voters from forming a quorum at one time.
type obstacles struct {
	voters []smr.NodeID
	quorum int

	rule      result.QuorumRule
	witnesses []smr.NodeID // those among the voters

	down    map[smr.NodeID]bool // crashed, paused, stopped or without a log
	stalled map[smr.NodeID]bool // its disk completes no write
	cut     map[fault.Link]bool

	disconnected map[connection]bool // in one direction or in both
	forwards     bool                // a follower can forward the commands of clients

	slowed map[smr.NodeID]smr.Time // the longest time that a fault adds to its syncs
}

// connection joins the clients of a region and a replica.
type connection struct {
	region string
	node   smr.NodeID
}

// obstaclesAt returns the obstacles at a time since the start of the measured period.
func (r *Run) obstaclesAt(at smr.Time) obstacles {
	voters := measure.VotersAt(r.memberships(), r.From+at)
	o := obstacles{
		voters: lists.Filter(cluster.Members(len(r.Replicas)), voters.Has), quorum: max(voters.Q1, voters.Q2),
		down: map[smr.NodeID]bool{}, stalled: map[smr.NodeID]bool{}, cut: map[fault.Link]bool{},
		slowed: map[smr.NodeID]smr.Time{}, rule: r.Outcome.QuorumRule, witnesses: r.votingWitnesses(),
		disconnected: map[connection]bool{}, forwards: r.Config.ForwardOf(r.Protocol) != "",
	}
	for _, s := range r.events().inForce.At(at) {
		impact := s.Action.Fault.Verb.Impact()
		for _, id := range s.Effect.Nodes {
			switch impact {
			case fault.Kills, fault.Suspends:
				o.down[id] = true
			case fault.BlocksWrites:
				o.stalled[id] = true
			}
			if slowsDisks(s) {
				o.slowed[id] = max(o.slowed[id], s.Action.Fault.Amount.Max)
			}
		}
		if s.Action.Fault.Silences() {
			for _, l := range s.Effect.Links {
				o.cut[l] = true
			}
		}
		for _, l := range s.Effect.ClientLinks {
			o.disconnected[connection{l.Region, l.Node}] = true
		}
	}
	for _, a := range r.events().absences.At(at) {
		o.down[a.node] = true
	}
	return o
}

// votingWitnesses returns the witnesses that have a vote.
func (r *Run) votingWitnesses() (all []smr.NodeID) {
	for _, w := range r.Outcome.Witnesses {
		if w.Votes {
			all = append(all, smr.NodeID(w.Node))
		}
	}
	return all
}

// electorate returns the nodes that count towards a quorum, and how many of them it needs.
func (o *obstacles) electorate() (nodes []smr.NodeID, needed int) {
	switch o.rule {
	case result.QuorumNone:
		return nil, 0
	case result.QuorumWitnesses:
		return o.witnesses, len(o.witnesses)/2 + 1
	}
	return o.voters, o.quorum
}

// reaches reports whether a replica that is up could exchange messages with another.
func (o *obstacles) reaches(id, other smr.NodeID) bool {
	return !o.down[other] && !o.cut[fault.Link{From: id, To: other}] && !o.cut[fault.Link{From: other, To: id}]
}

// reachesQuorum reports whether a replica could exchange messages with a quorum.
func (o *obstacles) reachesQuorum(id smr.NodeID) bool {
	reaches := func(other smr.NodeID) bool { return o.reaches(id, other) }
	electorate, needed := o.electorate()
	return !o.down[id] && lists.Count(electorate, reaches) >= needed
}

// hub returns the first voter that could exchange messages with a quorum, or None.
func (o *obstacles) hub() smr.NodeID {
	if i := slices.IndexFunc(o.voters, o.reachesQuorum); i >= 0 {
		return o.voters[i]
	}
	return smr.None
}

// cutsOff reports whether some voters could exchange messages with a quorum, but the clients of a region with none of them,
// not even through a follower.
func (o *obstacles) cutsOff(region string) bool {
	serving := lists.Filter(o.voters, o.reachesQuorum)
	isConnected := func(id smr.NodeID) bool { return !o.disconnected[connection{region, id}] }
	isReached := func(id smr.NodeID) bool {
		canForward := func(follower smr.NodeID) bool { return isConnected(follower) && o.reaches(id, follower) }
		return isConnected(id) || o.forwards && slices.ContainsFunc(o.voters, canForward)
	}
	return len(serving) > 0 && !slices.ContainsFunc(serving, isReached)
}

// cutOffBy returns [result.Fault.CutOff].
func (r *Run) cutOffBy(f *inject.Applied) []string {
	if len(f.Effect.ClientLinks) == 0 {
		return nil
	}
	at := smr.Time(f.Record.At)
	before, after := r.commitObstaclesAt(at-1), r.commitObstaclesAt(at)
	return lists.Filter(r.Config.RegionsOfClients(), func(region string) bool {
		isAffected := slices.ContainsFunc(f.Effect.ClientLinks, func(l fault.ClientLink) bool { return l.Region == region })
		return isAffected && after.cutsOff(region) && !before.cutsOff(region)
	})
}

func slowsDisks(f *inject.Applied) bool {
	verb := f.Action.Fault.Verb
	return verb.Subject() == fault.OnStorage && verb.AddsLatency()
}

// quorumSlowed returns the time that faults add to the syncs of the fastest quorum, or 0 if there is no quorum.
func (o *obstacles) quorumSlowed() smr.Time {
	serving := lists.Filter(o.voters, func(id smr.NodeID) bool { return o.reachesQuorum(id) && !o.stalled[id] })
	if o.quorum < 1 || len(serving) < o.quorum {
		return 0
	}
	added := lists.Map(serving, func(id smr.NodeID) smr.Time { return o.slowed[id] })
	slices.Sort(added)
	return added[o.quorum-1]
}
