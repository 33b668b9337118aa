package collect

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// interruptions knows when faults had stopped or deposed a leader, removed the quorum or cut clients off from it.
// Clients then wait for the cluster and not for a slow response, so the longest gap of such a time is an outage
// whatever its length.
type interruptions struct {
	*Run
	noQuorum  []measure.Gap
	failovers []measure.Gap // each lasts until the next leader is elected
	stops     []stop
	cutOff    map[string][]measure.Gap // by the region of the clients
	terms     [][]leadership           // by group, in order of time
}

// stop is a fault or a restart that took replicas out of service.
type stop struct {
	measure.Gap
	nodes     []smr.NodeID
	hadLeader bool // the injector took one of them for the leader, which helps if the elections are hidden
}

// leadership is the start of a replica's time as the leader.
type leadership struct {
	from   smr.Time
	leader smr.NodeID
}

func (r *Run) findInterruptions() *interruptions {
	in := &interruptions{Run: r, terms: lists.Map(r.Outcome.AllGroups(), r.leaderships), cutOff: map[string][]measure.Gap{}}
	for _, e := range r.elections {
		if e.Crash != nil {
			elected := cmp.Or(e.Elected, new(int64(smr.Never)))
			in.failovers = append(in.failovers, measure.Gap{From: smr.Time(*e.Crash), To: smr.Time(*elected)})
		}
	}
	faults := r.injected()
	ends := slices.Sorted(slices.Values(lists.Map(faults, func(f *inject.Applied) smr.Time { return f.Until })))
	ends = ends[:passed(ends, r.To-r.From)]
	for _, f := range faults {
		at := smr.Time(f.Record.At)
		if nodes := r.takenOutBy(f); len(nodes) > 0 {
			in.stops = append(in.stops, stop{measure.Gap{From: at, To: f.Until}, nodes, f.Leader != smr.None})
		}
		for _, region := range r.cutOffBy(f) {
			in.cutOff[region] = append(in.cutOff[region], measure.Gap{From: at, To: f.Until})
		}
		mayServeWithoutWitnesses := r.Outcome.QuorumRule == result.QuorumWitnesses
		if r.hasQuorum(at) || r.lacksOnlyElectionQuorum(at) || mayServeWithoutWitnesses {
			continue
		}
		lost := measure.Gap{From: at, To: smr.Never}
		if n := len(in.noQuorum); n > 0 && in.noQuorum[n-1].From <= at && at < in.noQuorum[n-1].To {
			lost.To = in.noQuorum[n-1].To
		} else if regained := lists.Find(ends[passed(ends, at):], r.hasQuorum); regained != nil {
			lost.To = *regained
		}
		in.noQuorum = append(in.noQuorum, lost)
	}
	for _, op := range r.Operations {
		// A leader hands over before its restart. Clients that do not follow a leader must fail over.
		followsLeader := r.Protocol.Routing().HasLeader() && !r.forwardsAlways()
		if op.Restart != nil && op.Restart.Down > 0 && !followsLeader {
			down := measure.Gap{From: smr.Time(op.Restart.Stopped()), To: smr.Time(op.Restart.Started)}
			in.stops = append(in.stops, stop{Gap: down, nodes: []smr.NodeID{smr.NodeID(op.Node)}})
		}
	}
	return in
}

// commitObstaclesAt is like [Run.obstaclesAt], with the quorum that a commit needs. With flexible quorums, a leader goes on
// committing although too few voters are left for an election.
func (r *Run) commitObstaclesAt(at smr.Time) obstacles {
	o := r.obstaclesAt(at)
	if r.Protocol.Routing().HasLeader() {
		o.quorum = measure.VotersAt(r.memberships(), r.From+at).Q2
	}
	return o
}

// lacksOnlyElectionQuorum reports whether the voters that could write at a time were too few for an election, but enough
// for a commit.
func (r *Run) lacksOnlyElectionQuorum(at smr.Time) bool {
	election, commit := r.obstaclesAt(at), r.commitObstaclesAt(at)
	maps.Copy(commit.down, commit.stalled)
	return commit.quorum < election.quorum && commit.hub() != smr.None
}

// takenOutBy returns the voters that a fault stopped, or that could no longer reach a quorum for commits because of it.
func (r *Run) takenOutBy(f *inject.Applied) []smr.NodeID {
	before, after := r.commitObstaclesAt(smr.Time(f.Record.At)-1), r.commitObstaclesAt(smr.Time(f.Record.At))
	out := f.Effect.Out(f.Action.Fault, after.voters) // A failed disk stops its replica only at the next write.
	minorityCanCommit := after.quorum <= len(after.voters)/2
	if minorityCanCommit && f.Action.Fault.Silences() {
		out = nil // It lists the replicas that lack a majority.
	}
	return lists.Filter(after.voters, func(id smr.NodeID) bool {
		return slices.Contains(out, id) || before.reachesQuorum(id) && !after.reachesQuorum(id)
	})
}

// leaderships returns the observed elections of a group.
func (r *Run) leaderships(g cluster.Group) (all []leadership) {
	for _, log := range g.Elections {
		for _, e := range log.Events {
			if e.Type == smr.Elected {
				all = append(all, leadership{e.Time - r.From, log.Node})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b leadership) int { return cmp.Compare(a.from, b.from) })
	return all
}

// electedBy returns how many of the leaderships, which are in order of time, began at t or earlier.
func electedBy(terms []leadership, t smr.Time) int {
	return sort.Search(len(terms), func(i int) bool { return terms[i].from > t })
}

// of returns the times in which the given clients of a group could not be served.
func (in *interruptions) of(clients clientSet, group int) []measure.Gap {
	mayReadAnywhere := in.Config.ReadMode == smr.ReadStale || in.separatesWrites()
	if mayReadAnywhere && clients.kind != measure.OnlyWrites {
		return nil
	}
	var terms []leadership
	if group < len(in.terms) {
		terms = in.terms[group]
	}
	times := slices.Concat(in.noQuorum, in.failovers)
	if len(in.cutOff) > 0 {
		times = append(times, in.cutOff[in.regionOf(clients)]...)
	}
	for _, s := range in.stops {
		next := electedBy(terms, s.From)
		if !in.stoppedServerOf(clients, s, terms[:next]) {
			continue
		}
		if next < len(terms) {
			s.To = min(s.To, terms[next].from)
		}
		times = append(times, s.Gap)
	}
	return times
}

// regionOf returns the region that has all of the clients, or "".
func (r *Run) regionOf(clients clientSet) string {
	switch names := r.Config.RegionsOfClients(); {
	case clients.region != anyRegion:
		return names[clients.region-1]
	case len(names) == 1:
		return names[0]
	}
	return ""
}

// stoppedServerOf reports whether s stopped the replica that all of the clients used. earlier has the elections of their
// group until then.
func (in *interruptions) stoppedServerOf(clients clientSet, s stop, earlier []leadership) bool {
	switch routing := in.Protocol.Routing(); {
	case in.forwardsAlways() && in.stoppedOwnReplica(clients, s):
		return true
	case routing == smr.ToNearest || clients.replica != smr.None && !in.forwardsAlways():
		return in.stoppedOwnReplica(clients, s)
	case routing == smr.ToAny && in.Config.Proposers == "all":
		return false
	case len(earlier) > 0:
		return slices.Contains(s.nodes, earlier[len(earlier)-1].leader)
	}
	return s.hadLeader && !in.Groups.Many()
}

// stoppedOwnReplica is [interruptions.stoppedReplicaInUse] for clients that prefer one replica, or else the nearest.
func (in *interruptions) stoppedOwnReplica(clients clientSet, s stop) bool {
	if clients.replica != smr.None {
		return in.stoppedReplicaInUse(clients, clients.replica, s)
	}
	return clients.region != anyRegion && in.stoppedReplicaInUse(clients, in.nearestReplica(clients.region-1), s)
}

// forwardsAlways reports whether the clients send to the nearest replica, which forwards their commands to the leader.
func (r *Run) forwardsAlways() bool { return r.Config.ForwardOf(r.Protocol) == config.ForwardAlways }

// stoppedReplicaInUse reports whether s stopped the replica that the clients prefer, or the one that they had failed over to.
func (in *interruptions) stoppedReplicaInUse(clients clientSet, preferred smr.NodeID, s stop) bool {
	usedStopped := func(w *client.Record) bool {
		return slices.Contains(s.nodes, w.ReplicaBefore(in.From+s.From, preferred))
	}
	return slices.Contains(s.nodes, preferred) || slices.ContainsFunc(in.workersOf(clients), usedStopped)
}

// longestIn returns the longest of the gaps that overlap each of the times. The gaps must be sorted and disjoint.
func longestIn(times, gaps []measure.Gap) map[measure.Gap]bool {
	found := map[measure.Gap]bool{}
	for _, t := range times {
		var longest measure.Gap
		for _, g := range overlapping(gaps, t) {
			if g.Length() > longest.Length() {
				longest = g
			}
		}
		found[longest] = true
	}
	return found
}

// overlapping returns the gaps that overlap a time. The gaps must be sorted by both ends.
func overlapping(gaps []measure.Gap, t measure.Gap) []measure.Gap {
	end := sort.Search(len(gaps), func(i int) bool { return gaps[i].From >= t.To })
	first := sort.Search(end, func(i int) bool { return gaps[i].To > t.From })
	return gaps[first:end]
}
