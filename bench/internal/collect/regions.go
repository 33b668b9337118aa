package collect

import (
	"github.com/consbench/consbench/bench/internal/client"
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
	if length := r.To - r.From; l.Issued > 0 {
		o := r.outagesIn(r.seenBy(records, length), length)
		out.Unavailable, out.UnavailableAtLeast = new(int64(o.Longest())), o.Unfinished(0, smr.Never)
	}
	return out
}
