package program

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

const (
	// exploreAudit replaces [Options.Audit].
	exploreAudit = 2
	// strayEvery is the number of acknowledged writes per update at a node that is not the leader.
	strayEvery = 5
	// leaderReads is the most markers that each new leader is asked for.
	leaderReads = 8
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
		step := 1 + c.markers.count/leaderReads
		for marker := c.markers.count; marker > 0; marker -= step {
			n.ask(now, command.Read, uint32(c.opts.Clients.Keys+marker))
		}
	}
}
