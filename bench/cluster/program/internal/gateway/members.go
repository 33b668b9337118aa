package gateway

import "github.com/consbench/consbench/bench/internal/encoding/command"

// Votes reports whether the node is a voter.
func (n *Node) Votes() bool { return n.cluster.Members.Votes(n.ID) }

// AnnounceMembers tells the clients which nodes they can use, if that can change.
func (c *Gateway) AnnounceMembers() {
	if !c.Opts.Replica.Core.Reconfigures {
		return
	}
	c.notices++
	c.answer = command.AppendMembers(c.answer[:0], uint32(c.CurrentLeader.ID), c.notices, c.Members.Membership)
	for _, to := range c.CurrentLeader.clients {
		to.Send(c.answer)
	}
}
