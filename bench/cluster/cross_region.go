package cluster

import (
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/netsim"
)

// CrossRegion counts the bytes that travel from one region to another. It is nil in a run without regions.
type CrossRegion struct {
	// These report whether the two ends of a link are in different regions.
	SeparatesReplicas func(a, b smr.NodeID) bool
	SeparatesClients  func(worker int, node smr.NodeID) bool

	replicas, clients atomic.Uint64
}

// CrossRegionBytes is a reading of a [CrossRegion].
type CrossRegionBytes struct {
	Counted  bool   // false if the run has no regions, or its backend cannot count their traffic
	Replicas uint64 // between replicas
	Clients  uint64 // between clients and replicas, in both directions
}

// Read returns the bytes so far.
func (c *CrossRegion) Read() CrossRegionBytes {
	if c == nil {
		return CrossRegionBytes{}
	}
	return CrossRegionBytes{Counted: true, Replicas: c.replicas.Load(), Clients: c.clients.Load()}
}

// Port returns the port of replica id, wrapped to count the frames that it receives from other regions. Counting at
// the sender would include the frames for a replica that is down or cut off, which a real connection never sends.
func (c *CrossRegion) Port(id smr.NodeID, nodes int, port netsim.Port) netsim.Port {
	if c == nil {
		return port
	}
	p := &crossRegionPort{Port: port, bytes: &c.replicas}
	for _, peer := range Members(nodes) {
		p.isRemote[peer] = c.SeparatesReplicas(id, peer)
	}
	return p
}

// counterOf returns the counter for the bytes of a link, or nil if they do not count.
func (c *CrossRegion) counterOf(link ClientLink) *atomic.Uint64 {
	if c == nil || !c.SeparatesClients(link.Worker, link.Node) {
		return nil
	}
	return &c.clients
}

type crossRegionPort struct {
	netsim.Port
	isRemote [smr.MaxNodes + 1]bool // by the ID of the sender
	bytes    *atomic.Uint64
}

func (p *crossRegionPort) Next() (netsim.Mail, bool) {
	m, ok := p.Port.Next()
	if ok && p.isRemote[m.From] {
		p.bytes.Add(uint64(m.Size()))
	}
	return m, ok
}

// Lend implements [netsim.Lender].
func (p *crossRegionPort) Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	netsim.Lend(p.Port, now, to, channel, head, body, at)
}
