package gateway

import (
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

const (
	// ExploreAudit replaces [options.Options.Audit].
	ExploreAudit = 2
	// strayEvery is the number of acknowledged writes per update at a node that is not the leader.
	strayEvery = 5
	// leaderReads is the most markers that each new leader is asked for.
	leaderReads = 8
	// deposedReadsPerWrite exceeds the number of requests that the leader gets for each successful write.
	deposedReadsPerWrite = 4
	// maxDeposedReads limits the entries that a deposed leader must keep and later discard.
	maxDeposedReads = 300
)

// explore sends the requests of [cluster.Options.Explore] after n has acknowledged a write of key.
func (c *Gateway) explore(now smr.Time, n *Node, key uint32) {
	if c.writes%strayEvery == 0 { // A follower may forward an update wrongly, and a deposed leader may accept it.
		turn := c.writes / strayEvery
		op := [...]command.Op{command.CompareAndSwap, command.Write}[turn/len(c.Nodes)%2]
		if other := c.Nodes[turn%len(c.Nodes)]; other != n && other.takesRequests() {
			other.ask(now, op, key)
		}
	}
	if n == c.CurrentLeader && c.markers.readIn != c.Term { // The final proof may reach only the last leader.
		c.markers.readIn = c.Term
		c.deposedReads = 0
		for _, other := range c.Nodes {
			if other != n && other.ClaimsToLead() { // It does not know yet that it has been deposed.
				other.Suspect()
			}
		}
		step := 1 + c.markers.count/leaderReads
		for marker := c.markers.count; marker > 0; marker -= step {
			n.ask(now, command.Read, uint32(c.Opts.Clients.Keys+marker))
		}
	}
	c.readAtDeposed(now, key)
}

// readAtDeposed sends reads to the nodes that wrongly believe that they lead, because their clients have left. If reads
// go through the log, such a node ends up with a longer log than its successor, and must still lose the next election.
func (c *Gateway) readAtDeposed(now smr.Time, key uint32) {
	for _, n := range c.Nodes {
		isDeposed := n != c.CurrentLeader && n.ClaimsToLead()
		if !isDeposed || n.Hindered() || !n.takesRequests() || c.deposedReads >= maxDeposedReads {
			continue
		}
		for range deposedReadsPerWrite {
			n.ask(now, command.Read, key)
		}
		c.deposedReads += deposedReadsPerWrite
	}
}

// sendAimedUpdate follows an aimed read with a write or a compare-and-swap, if the node may believe that it leads. A
// deposed or resumed leader may acknowledge the write without a quorum, or compare with a value that is out of date.
func (n *Node) sendAimedUpdate(now smr.Time) {
	c := n.cluster
	if n.ClaimsToLead() || !c.Uses(extension.Status) {
		op := [...]command.Op{command.Write, command.CompareAndSwap}[n.aim.left%2]
		n.ask(now, op, c.written)
	}
}
