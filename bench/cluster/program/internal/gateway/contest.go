package gateway

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// A Contender tests several nodes that claim to lead, with requests for one key.
type Contender interface {
	// Seed returns the value that a compare-and-set of the key expects, or 0 if the key has none.
	Seed() uint64
	// Written is called when a node has acknowledged that it has written a value to the key.
	Written(by smr.NodeID, value uint64)
	// Rivals returns the nodes that still claimed to lead after the faults, if there were several.
	Rivals() []smr.NodeID
}

// contestKey returns the key of a [Contender]. It follows [Gateway.finalKey].
func (c *Gateway) contestKey() uint32 { return uint32(c.Opts.Clients.Keys + maxMarkers + 2) }

// AskForContest sends the node a request for the key of the [Contender], and returns the ID of the request.
func (n *Node) AskForContest(now smr.Time, op command.Op) uint64 {
	n.ask(now, op, n.cluster.contestKey())
	return n.cluster.last
}
