package collect

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// region returns the results of one worker, whose clients are all in one region. l is its ledger.
func (r *Run) region(worker int, l *client.Ledger) result.Region {
	m, at, records := r.Config.World(), r.Config.ClientPlaces()[worker], r.Clients.Records()[worker:worker+1]
	clients := allClients.inRegionOf(worker)
	unfinished := r.findUnfinished(clients).any()
	out := result.Region{
		Name: m.Regions[at], Clients: records[0].Clients, Offered: l.Issued, Acknowledged: l.Acknowledged,
		Response: ranked(l.Response, unfinished), Service: ranked(l.Service, unfinished),
	}
	roundTrip := func(to smr.NodeID) int64 { return int64(r.Config.ClientTrip(m, at, m.Of(to))) }
	if r.Leader != smr.None {
		out.ToLeader = new(roundTrip(r.Leader))
	}
	if r.Protocol.Routing() == smr.ToNearest {
		out.ToReplica = new(roundTrip(r.nearestReplica(worker)))
	}
	if log := records[0].Ledger.Log; log != nil {
		out.Medians = r.medians(log)
	}
	if l.Issued > 0 {
		longest, atLeast := r.longestGap(clients)
		out.Unavailable, out.UnavailableAtLeast = &longest, atLeast
		out.Downtime = r.downtimeOf(clients)
		out.Availability, out.AvailabilityAtLeast = r.availability(l, unfinished)
	}
	return out
}

// medians returns [result.Region.Medians] for the responses of one worker.
func (r *Run) medians(log *measure.ResponseLog) []*int64 {
	_, step := r.Series.Span()
	medians := make([]*int64, (r.To-r.From+step-1)/step)
	for _, slot := range measure.NewResponses(r.From, log).Slots(step, measure.AllCommands) {
		if i := int(slot.From / step); i < len(medians) {
			medians[i] = new(int64(slot.Median))
		}
	}
	return medians
}

// nearestReplica returns the first of the replicas with the shortest round trip to the clients of a worker.
func (r *Run) nearestReplica(worker int) smr.NodeID {
	m, at := r.Config.World(), r.Config.ClientPlaces()[worker]
	return slices.MinFunc(cluster.Members(r.Config.Nodes), func(a, b smr.NodeID) int {
		return cmp.Compare(r.Config.ClientTrip(m, at, m.Of(a)), r.Config.ClientTrip(m, at, m.Of(b)))
	})
}

// crossRegion returns the traffic between regions, or nil if it was not counted.
func (r *Run) crossRegion() *result.CrossRegion {
	before, after := r.Before.CrossRegion, r.After.CrossRegion
	if !after.Counted {
		return nil
	}
	return &result.CrossRegion{ReplicaBytes: after.Replicas - before.Replicas, ClientBytes: after.Clients - before.Clients}
}
