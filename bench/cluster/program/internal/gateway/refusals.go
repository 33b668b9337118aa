package gateway

import (
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// A definite error does not say whether the node refuses one request or all of them. Clients therefore leave a node
// only if its status says that it does not lead, or if another node serves what it refuses.

// reject handles a request that had no effect.
func (n *Node) reject(now smr.Time, r *Request, a *Answer) {
	c := n.cluster
	if r.Key == 0 && c.Uses(extension.Status) { // A new leader may not be ready yet.
		r.to.probeAt = now + smr.Time(time.Millisecond)
	}
	switch {
	case c.sent[r.ticket] != r.ID: // No client waits for it.
	case c.isStaleGet(r.ticket):
		r.to.rejectStaleGet(now, r, a)
	case !c.Uses(extension.Status):
		r.to.respond(r, command.Deferred)
		c.searchIfDue(now, r)
	case r.to.ClaimsToLead():
		r.to.respond(r, command.Deferred)
	default:
		r.to.rejected = true
	}
	if r.to != n {
		r.to.ReportRejections()
	}
}

// ReportRejections makes the clients resend the commands that the node has rejected.
func (n *Node) ReportRejections() {
	if n.rejected && n.ClaimsToLead() && n.cluster.Uses(extension.Status) {
		n.notify(command.Answer{Status: command.Lost}) // They should stay with it.
	} else if n.rejected {
		n.notify(command.Answer{Status: command.NotLeader, Node: uint32(n.Status.Leader)})
	}
	n.rejected = false
}

// search looks for a better node while one without status messages refuses all reads, or all writes.
type search struct {
	refuser *Node    // nil if the clients' last request of that kind succeeded
	dueAt   smr.Time // when all nodes get the next probe
	after   uint64   // the probes have a higher msg_id; 0 until one is sent
}

// searchFor returns the search for the kind of r, and the operation of its probes.
func (c *Gateway) searchFor(r *Request) (*search, command.Op) {
	if r.Op == command.Read {
		return &c.readSearch, command.Read
	}
	return &c.writeSearch, command.Write
}

// searchIfDue probes all nodes if requests like r have only been refused for half of the clients' retry timeout.
func (c *Gateway) searchIfDue(now smr.Time, r *Request) {
	s, op := c.searchFor(r)
	next := now + c.Opts.Clients.RetryAfter/2
	if s.refuser == nil {
		s.dueAt = next
	}
	s.refuser = r.to
	if now < s.dueAt || len(c.Nodes) == 1 || c.proof != nil {
		return
	}
	s.dueAt = next
	if s.after == 0 {
		s.after = c.last
	}
	for _, n := range c.Nodes {
		if n.takesRequests() {
			n.ask(now, op, 0)
		}
	}
}

// endSearch is called when n has served r. The clients move to the first node that serves a probe of a search.
func (n *Node) endSearch(r *Request) {
	c := n.cluster
	s, _ := c.searchFor(r)
	isProbe := r.Key == 0 && s.after != 0 && r.ID > s.after
	if isProbe && (n != s.refuser || n != c.CurrentLeader) {
		c.appoint(n)
	}
	if isProbe || r.IsFromClient() {
		*s = search{}
	}
}

// responder returns the node that the client of r is told has served it. After the leader has dropped a request, a
// follower may serve the retry. The other clients must not move there, because forwarding would delay them.
func (n *Node) responder(r *Request) *Node {
	c := n.cluster
	if n == c.CurrentLeader {
		c.servedIn = c.Term
	}
	leaderServes := c.servedIn == c.Term && r.term == c.Term && (c.Uses(extension.Status) || c.Inferred)
	if n.follows() && leaderServes && !c.Faulty() {
		return c.CurrentLeader
	}
	return n
}
