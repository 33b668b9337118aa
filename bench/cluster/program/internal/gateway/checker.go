package gateway

import (
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// A checker collects the evidence for the verdict on the answers. A run has one of two: [linearizability] keeps a
// history, and [newKeys] counts the lost writes. The methods take a copy of a request, because a pointer would make
// each request escape to the heap.
type checker interface {
	// chooseKey returns the key that a request is to use, before it is sent.
	chooseKey(r Request) uint32
	// observe takes a request that n has answered, or that has been abandoned.
	observe(n *Node, r Request)
	// finished is called when the command of a client has its final response.
	finished(t ticket)
	// wrote is called when n has acknowledged the write of a client, unless the final proof has begun.
	wrote(now smr.Time, n *Node)

	// planProof returns the keys that the final proof is to read at each running node. It may instead skip the proof.
	planProof(p *finalProof, running []*Node) (keys []uint32)
	// takeFinal reports whether an answered request after the load is the checker's own, and then handles it. failure
	// describes the answer if that is an error.
	takeFinal(r Request, failure string) bool

	// report adds the checks and the omissions to o. The nodes must have ended.
	report(o *cluster.Outcome)
}

func newChecker(c *Gateway) checker {
	if c.Opts.AllowLostWrites {
		return newKeysOf(c)
	}
	return linearizability{c}
}

// ReportChecker adds to o what the run's checker has found, and what it could not check. The nodes must have ended.
func (c *Gateway) ReportChecker(o *cluster.Outcome) { c.checker.report(o) }

// linearizability is the [checker] that keeps the history of the keys, which the verdict then checks.
type linearizability struct{ *Gateway }

func (linearizability) chooseKey(r Request) uint32 { return r.Key }

func (linearizability) finished(ticket) {}

func (linearizability) takeFinal(Request, string) bool { return false }

func (c linearizability) observe(n *Node, r Request) {
	if c.isMarker(r.Key) || c.isFinal(&r) {
		o := r.Checked(0)
		o.Node = n.ID
		o.Stale = c.ObservedStale && o.OnlyReads() && !r.settled
		c.Audits = append(c.Audits, o)
		return
	}
	c.Observed.AddAt(r.Operation, n.ID)
	value := r.Op.Do(r.Found, r.Expect, r.ID)
	mayBeStale := c.ObservedStale && r.Op == command.Read
	if r.Return == smr.Never || value == consistency.Unreported || mayBeStale {
		return
	}
	c.values[r.Key] = value
	if c.Sized != nil {
		c.Sized.lengths[r.Key] = r.Size
	}
}

func (c linearizability) wrote(now smr.Time, n *Node) {
	if !c.Opts.Simulated || c.ObservedStale {
		n.sendMarkers(now)
	}
}

// planProof chooses the markers, and those keys of the clients whose writes are in the history.
func (c linearizability) planProof(p *finalProof, running []*Node) (keys []uint32) {
	if len(running) <= c.Members.Voters.Len()/2 && !c.traits.NoMajorityNeeded {
		p.Skipped = "no majority of the nodes is running, because they cannot restart without a data directory"
		return nil
	}
	written := map[uint32]bool{}
	for _, o := range c.Observed.Operations {
		if o.Op != command.Read {
			written[o.Key] = true
		}
	}
	keys = cluster.FinalSample(slices.Sorted(maps.Keys(written)))
	for i := range c.markers.count {
		keys = append(keys, uint32(c.Opts.Clients.Keys+1+i))
	}
	withValue := lists.Count(c.values, func(value uint64) bool { return value != 0 })
	p.Keys = len(keys)
	p.AllKeys = max(len(written), withValue) + c.markers.count
	if c.ObservedStale {
		p.latest = c.latestWrites()
		keys = slices.Insert(keys, 0, c.finalKey())
	}
	return keys
}

func (c linearizability) report(o *cluster.Outcome) {
	if c.traits.Polled {
		c.reportFollowerReads(o)
	}
	c.reportSwaps(o)
	c.reportStale(o)
}
