package collect

import (
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// clientSet selects the clients whose gaps are measured together. An acknowledgement to one of them ends a gap.
type clientSet struct {
	region  int // 1 plus the number of the region's worker, or anyRegion
	kind    measure.Commands
	replica smr.NodeID // the one that they prefer in a protocol without a leader, or None for any
}

const anyRegion = 0

// The sets that cover all regions and replicas.
var (
	allClients = clientSet{kind: measure.AllCommands}
	allReaders = clientSet{kind: measure.OnlyReads}
	allWriters = clientSet{kind: measure.OnlyWrites}
)

// inRegionOf returns the part of s that belongs to a worker of a run with a topology.
func (s clientSet) inRegionOf(worker int) clientSet { return clientSet{worker + 1, s.kind, s.replica} }

// isLocal reports whether s has only the clients of one region or of one replica.
func (s clientSet) isLocal() bool { return s.region != anyRegion || s.replica != smr.None }

// workersOf returns the records of the workers that have clients in a set.
func (r *Run) workersOf(s clientSet) []*client.Record {
	records := r.Clients.Records()
	if s.region == anyRegion {
		return records
	}
	return records[s.region-1 : s.region]
}

// withRegions returns the given sets, followed by their parts in each region.
func (r *Run) withRegions(sets ...clientSet) []clientSet {
	if r.Config.Topology == "" {
		return sets
	}
	whole := sets
	for worker := range r.Clients.Records() {
		for _, s := range whole {
			sets = append(sets, s.inRegionOf(worker))
		}
	}
	return sets
}

// separatesWrites reports whether the clients recorded the gaps of the writes in a workload without Gets.
func (r *Run) separatesWrites() bool {
	records := r.Clients.Records()
	return len(records) > 0 && records[0].WriteGaps != nil
}

// observedSets returns the sets whose gaps were recorded, the largest first.
func (r *Run) observedSets() []clientSet {
	sets := []clientSet{allClients}
	hasGets := hasKinds(r.Clients.Records())
	if hasGets {
		sets = append(sets, allReaders)
	}
	if hasGets && r.Config.Operations().HasWrites() || !hasGets && r.separatesWrites() {
		sets = append(sets, allWriters)
	}
	sets = r.withRegions(sets...)
	for worker, w := range r.Clients.Records() {
		for _, g := range w.ReplicaGaps {
			clients := clientSet{kind: measure.AllCommands, replica: g.Replica}
			if r.Config.Topology != "" {
				clients = clients.inRegionOf(worker)
			}
			sets = append(sets, clients)
		}
	}
	return lists.Unique(sets)
}

// observe returns the gaps of each observed set.
func (r *Run) observe() map[clientSet]*measure.Outages {
	gaps := map[clientSet]*measure.Outages{}
	for _, s := range r.observedSets() {
		seen := r.seenBy(s)
		if r.isProbed(s) {
			seen.gaps = append(seen.gaps, r.Outcome.Probe)
		}
		gaps[s] = r.outagesIn(seen)
	}
	return gaps
}

// isProbed reports whether the acknowledgements of a probe end the gaps of s. A probe reads only if the workload has no writes.
func (r *Run) isProbed(s clientSet) bool {
	isOfItsKind := s.kind != measure.OnlyReads || !r.Config.Operations().HasWrites()
	return r.Outcome.Probe != nil && !s.isLocal() && isOfItsKind
}

// seenBy returns what a set of clients saw.
func (r *Run) seenBy(s clientSet) observation {
	seen := observation{shortest: smr.Never, ended: r.To - r.From}
	for _, w := range r.workersOf(s) {
		gaps, shortest := w.Gaps, w.Shortest
		switch {
		case s.replica != smr.None:
			own := lists.Find(w.ReplicaGaps, func(g client.ReplicaGaps) bool { return g.Replica == s.replica })
			if own == nil {
				continue
			}
			gaps = own.Gaps
		case s.kind == measure.AllCommands:
		case w.Kinds == nil:
			gaps = w.WriteGaps
		default:
			gaps, shortest = kindOf(w, s).Gaps, kindOf(w, s).Shortest
		}
		seen.gaps = append(seen.gaps, gaps)
		seen.shortest = min(seen.shortest, shortest)
		seen.ended = max(seen.ended, w.Ended-r.From)
	}
	return seen
}

// kindOf returns the statistics of a worker for the readers or for the writers.
func kindOf(w *client.Record, s clientSet) *client.Kind {
	if s.kind == measure.OnlyReads {
		return &w.Kinds.Read
	}
	return &w.Kinds.Write
}

// describe returns the stored form of s.
func (r *Run) describe(s clientSet) (c result.Clients) {
	c.Replica = uint32(s.replica)
	c.Of = [...]string{measure.OnlyReads: "reads", measure.OnlyWrites: "writes"}[s.kind]
	if s.region != anyRegion {
		c.Region = r.regionOf(s)
	}
	return c
}
