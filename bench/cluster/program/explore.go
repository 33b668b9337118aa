package program

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

const (
	// exploreAudit replaces [Options.Audit].
	exploreAudit = 2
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
func (c *Cluster) explore(now smr.Time, n *node, key uint32) {
	if c.writes%strayEvery == 0 { // A follower may forward an update wrongly, and a deposed leader may accept it.
		turn := c.writes / strayEvery
		op := [...]command.Op{command.CompareAndSwap, command.Write}[turn/len(c.nodes)%2]
		if other := c.nodes[turn%len(c.nodes)]; other != n && other.takesRequests() {
			other.ask(now, op, key)
		}
	}
	if n == c.leader && c.markers.readIn != c.term { // The final proof may reach only the last leader.
		c.markers.readIn = c.term
		c.deposedReads = 0
		for _, other := range c.nodes {
			if other != n && other.status.Role == smr.Leader { // It does not know yet that it has been deposed.
				other.suspect()
			}
		}
		step := 1 + c.markers.count/leaderReads
		for marker := c.markers.count; marker > 0; marker -= step {
			n.ask(now, command.Read, uint32(c.opts.Clients.Keys+marker))
		}
	}
	c.readAtDeposed(now, key)
}

// readAtDeposed sends reads to the nodes that wrongly believe that they lead, because their clients have left. If reads
// go through the log, such a node ends up with a longer log than its successor, and must still lose the next election.
func (c *Cluster) readAtDeposed(now smr.Time, key uint32) {
	for _, n := range c.nodes {
		isDeposed := n != c.leader && n.status.Role == smr.Leader
		if !isDeposed || n.hindered() || !n.takesRequests() || c.deposedReads >= maxDeposedReads {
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
func (n *node) sendAimedUpdate(now smr.Time) {
	c := n.cluster
	if n.status.Role == smr.Leader || !c.Uses(Status) {
		op := [...]command.Op{command.Write, command.CompareAndSwap}[n.aim.left%2]
		n.ask(now, op, c.written)
	}
}
