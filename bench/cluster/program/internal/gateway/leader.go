package gateway

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// leadership is what the cluster knows about its leaders.
type leadership struct {
	CurrentLeader *Node      // the last one that was announced to the clients; nil if there is none
	Term          uint64     // of that announcement
	ledSince      uint64     // the first term of that leader; a described server keeps it if it is announced again
	announcedAt   smr.Time   // or when it last served a probe
	servedIn      uint64     // the last term whose leader has served a client
	FirstLeader   smr.NodeID // the leader when the measured period began

	Termless bool // a status had no term, so the cluster numbers the leaders itself
	Inferred bool // there are no status messages, but the traffic has shown a leader
}

// SetRole processes a status that has no term. The latest claim to lead counts, because a deposed leader may not know
// about its successor. If that claim ends, an earlier one that still stands counts again.
func (n *Node) SetRole(role smr.Role, leader smr.NodeID) {
	c := n.cluster
	changed := role != n.Status.Role
	if changed {
		c.Record("%v is a %v", n.ID, role)
	}
	n.Status.Role, n.Status.Leader = role, leader
	leads := func(other *Node) bool { return other != nil && other.Status.Role == smr.Leader }
	successor := n
	if isNewClaim := changed && leads(n); !isNewClaim {
		i := slices.IndexFunc(c.Nodes, leads)
		if leads(c.CurrentLeader) || i < 0 {
			return
		}
		successor = c.Nodes[i]
	}
	successor.Status.Term = c.Term + 1
	c.Announce(successor, c.Term+1)
}

// Announce sends the clients to a node.
func (c *Gateway) Announce(n *Node, term uint64) {
	if c.CurrentLeader != nil && c.CurrentLeader != n {
		c.CurrentLeader.Suspect()
	}
	if c.CurrentLeader != n || !c.traits.Polled {
		c.ledSince = term
	}
	c.CurrentLeader, c.Term, c.announcedAt = n, term, c.Now()
	n.servesSince = c.announcedAt
	if c.announcedAt < c.Opts.Measured.From() {
		c.FirstLeader = n.ID
	}
	n.audit = c.written
	c.AnnounceMembers()
	n.notify(command.Answer{Status: command.Serving, Term: term})
}

// Presume takes a node for the leader, unless the nodes report their status.
func (c *Gateway) Presume(n *Node) {
	if !c.Uses(extension.Status) && (c.CurrentLeader != n || n.Status.Role != smr.Leader) {
		c.appoint(n)
	}
}

// appoint takes a node without status messages for the leader of a new term.
func (c *Gateway) appoint(n *Node) {
	if c.CurrentLeader != nil {
		c.CurrentLeader.Status.Role = smr.Follower
	}
	n.Status = smr.Status{Role: smr.Leader, Term: c.Term + 1}
	c.Announce(n, c.Term+1)
}
