package collect

import (
	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// region returns the results of one worker, whose clients are all in one region. l is its ledger.
func (r *Run) region(worker int, l *client.Ledger) result.Region {
	m, at, records := r.Config.World(), r.Config.ClientPlaces()[worker], r.Clients.Records()[worker:worker+1]
	out := result.Region{
		Name: m.Regions[at], Clients: records[0].Clients, Offered: l.Issued, Acknowledged: l.Acknowledged,
		Response: ranked(l.Response, r.unfinished.any()), Service: ranked(l.Service, r.unfinished.any()),
	}
	roundTrip := func(to smr.NodeID) int64 { return int64(r.Config.ClientTrip(m, at, m.Of(to))) }
	if r.Leader != smr.None {
		out.ToLeader = new(roundTrip(r.Leader))
	}
	if r.Protocol.Routing() != smr.ToNearest {
		return out
	}
	nearest := int64(smr.Never)
	for i := range r.Config.Nodes {
		nearest = min(nearest, roundTrip(smr.NodeID(i+1)))
	}
	out.ToReplica = &nearest
	if o := r.regionOutages(worker); o != nil {
		out.Unavailable, out.UnavailableAtLeast = new(int64(o.Longest())), o.Unfinished(0, smr.Never)
	}
	return out
}

// regionOutages returns the gaps that the clients of one worker saw. It returns nil unless they are those of one
// region and use the nearest replica, because only then can they wait while the other regions are served.
func (r *Run) regionOutages(worker int) *measure.Outages {
	records := r.Clients.Records()[worker : worker+1]
	if r.Config.Topology == "" || r.Protocol.Routing() != smr.ToNearest || records[0].Ledger.Issued == 0 {
		return nil
	}
	length := r.To - r.From
	return r.outagesIn(r.seenBy(records, length), length)
}
