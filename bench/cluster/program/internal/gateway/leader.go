package gateway

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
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

	service service // of that leader

	// OnMove is called when a status without a term has moved the clients to another node. It may be nil, and so may from.
	OnMove func(from, to *Node)
	// MayMoveTo reports whether the clients may follow the claim of another node. If it is nil, they always may.
	MayMoveTo func(*Node) bool
	// AwaitsReplies keeps the clients from giving up a write when they move. The adapter must then end each request itself.
	AwaitsReplies bool

	Termless bool // a status had no term, so the cluster numbers the leaders itself
	Inferred bool // there are no status messages, but the traffic has shown a leader
}

// SetRole processes a status that has no term.
func (n *Node) SetRole(role smr.Role, leader smr.NodeID) {
	c := n.cluster
	isNewClaim := role == smr.Leader && !n.ClaimsToLead()
	if role != n.Status.Role {
		c.Record("%v is a %v", n.ID, role)
	}
	n.Status.Role, n.Status.Leader = role, leader
	if isNewClaim {
		n.ClaimedAt = c.Now()
	}
	// The clients must hear that their own node is back. Unless they stay, they take any other new claim too, because a
	// deposed leader may not know about its successor.
	if isNewClaim && (n == c.CurrentLeader || !c.traits.ClientsStay) {
		c.moveTo(n)
		return
	}
	c.chooseLeader()
	if isNewClaim && n != c.CurrentLeader { // These reads show whether it acts independently.
		n.audit = c.written
		n.Suspect()
	}
}

// ClaimsToLead reports whether the status of a node is that of a leader. n may be nil.
func (n *Node) ClaimsToLead() bool { return n != nil && n.Status.Role == smr.Leader }

// chooseLeader moves the clients to the newest claim of another node, if their own node no longer claims to lead or
// no longer serves them.
func (c *Gateway) chooseLeader() {
	var successor *Node
	for _, n := range c.Nodes {
		if n == c.CurrentLeader || !n.ClaimsToLead() || c.MayMoveTo != nil && !c.MayMoveTo(n) {
			continue
		}
		isWanted := !c.CurrentLeader.ClaimsToLead() || c.traits.ClientsStay && c.leavesFor(n)
		if isWanted && (successor == nil || n.ClaimedAt > successor.ClaimedAt) {
			successor = n
		}
	}
	if successor != nil {
		c.moveTo(successor)
	}
}

// moveTo makes a node that claims to lead the leader of a new term.
func (c *Gateway) moveTo(n *Node) {
	former := c.CurrentLeader
	n.Status.Term = c.Term + 1
	c.Announce(n, c.Term+1)
	if c.OnMove != nil && former != n {
		c.OnMove(former, n)
	}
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
	n.servesSince, c.service = c.announcedAt, service{}
	if c.announcedAt < c.Opts.Measured.From() {
		c.FirstLeader = n.ID
	}
	n.audit = c.written
	c.AnnounceMembers()
	n.notify(command.Answer{Status: command.Serving, Term: term})
}

// Presume takes a node for the leader, unless the nodes report their status.
func (c *Gateway) Presume(n *Node) {
	if !c.Uses(extension.Status) && (c.CurrentLeader != n || !n.ClaimsToLead()) {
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

// CheckTerms is the name of the check that no term had two leaders.
const CheckTerms = "one leader per term"

// ReportLeaders adds to o what is known about the leaders, apart from their terms.
func (c *Gateway) ReportLeaders(o *cluster.Outcome) {
	if first := c.Opts.First; first != smr.None && c.FirstLeader != smr.None && c.FirstLeader != first {
		o.Warn(result.WarnWrongLeader,
			fmt.Sprintf("%v led when the measured period began, although --leader gave %v a head start", c.FirstLeader, first))
	}
	switch {
	case !c.Uses(extension.Status):
		o.Skip(CheckTerms, "the nodes do not report their status")
	case c.Termless:
		o.Skip(CheckTerms, "the nodes do not report each of their terms")
	default:
		return
	}
	o.Hidden = append(o.Hidden, result.AspectElections)
}
