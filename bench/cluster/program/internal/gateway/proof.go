package gateway

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// finalProof is the state of the final proof. It writes [Gateway.finalKey], and then reads the written keys at every node.
type finalProof struct {
	cluster.Proof
	after     uint64 // its requests have a higher msg_id
	events    uint64 // of the simulator when it began
	writtenAt smr.Time
	succeeded int
	latest    map[uint32]uint64 // with stale reads: the highest acknowledged value of each key
}

// readBack is the progress of the final proof at one node.
type readBack struct {
	unread  []uint32
	waiting int      // the reads of the last batch that have not succeeded
	retryAt smr.Time // when the next request is sent even if some are waiting
	last    reply

	settlesAt smr.Time // with stale reads: when its values must be current; 0 until it has returned the final write
}

// reply is how a node has answered a read of the final proof.
type reply uint8

const (
	replyNone reply = iota
	replyServed
	replyRefused // with a definite error
	replyFailed  // with another error
	replyBehind  // with a value that may be stale
)

const (
	finalBatch = 32 // the most reads that a node gets at once

	// silentFollower is how long the proof waits for a follower that has never answered a read, in addition to
	// the clients' retry timeout.
	silentFollower = smr.Time(2 * time.Second)
)

// Prove implements [cluster.Prover].
func (c *Gateway) Prove() (succeeded int, done bool) {
	c.Do(func() {
		if c.proof == nil {
			c.beginProof()
		}
		succeeded = c.proof.succeeded
		done = c.proof.Skipped != "" || c.proofComplete()
		if !done {
			for _, n := range c.Nodes {
				n.sendFinal(c.Now())
			}
		}
	})
	return succeeded, done
}

// beginProof gives each running voter the keys that the checker has chosen.
func (c *Gateway) beginProof() {
	p := &finalProof{after: c.last}
	c.proof = p
	if c.Opts.Simulated {
		p.events = c.Simulated()
	}
	running := lists.Filter(c.Nodes, func(n *Node) bool { return n.Votes() && (n.Up() || n.Entering()) })
	keys := c.checker.planProof(p, running)
	if p.Skipped != "" {
		return
	}
	p.KeptDown = idsOf(lists.Filter(c.Nodes, func(n *Node) bool { return n.HasFault(cluster.ReplicaCrash) }))
	for _, n := range running {
		n.final = &readBack{unread: slices.Clone(keys)}
	}
}

// Proving reports whether the final proof has begun.
func (c *Gateway) Proving() bool { return c.proof != nil }

// isFinal reports whether r belongs to the final proof.
func (c *Gateway) isFinal(r *Request) bool {
	return c.proof != nil && r.ID > c.proof.after && r.ticket == ticket{} && r.Key != c.contestKey()
}

// sendFinal sends the node the requests of the proof that are due. After an error or a silence it sends only one,
// so that requests do not pile up at a slow node.
func (n *Node) sendFinal(now smr.Time) {
	c, f := n.cluster, n.final
	if f == nil || !n.takesRequests() || f.waiting > 0 && now < f.retryAt {
		return
	}
	f.retryAt = now + c.Opts.Clients.RetryAfter
	if !c.proof.Written {
		if n.ClaimsToLead() || !c.Uses(extension.Status) {
			f.waiting = 1
			n.ask(now, command.Write, c.finalKey())
		}
		return
	}
	size := 1
	if f.waiting == 0 && f.last == replyServed {
		size = finalBatch
	}
	f.waiting = min(size, len(f.unread))
	for _, key := range f.unread[:f.waiting] {
		n.ask(now, command.Read, key)
	}
}

// finalAnswered handles an answer to a request of the proof that is not an error.
func (n *Node) finalAnswered(r *Request) {
	c := n.cluster
	if c.checker.takeFinal(*r, "") {
		return
	}
	mayBeStale := c.ObservedStale && r.Op == command.Read
	r.settled = mayBeStale && r.to.settles(r)
	n.observe(r)
	if r.settled || !mayBeStale {
		c.finalSucceeded(r)
	}
}

// finalSucceeded handles a request of the proof that has succeeded.
func (c *Gateway) finalSucceeded(r *Request) {
	p, f := c.proof, r.to.final
	switch {
	case f == nil:
	case r.Op == command.Write && !p.Written:
		p.Written, p.writtenAt, p.LastError = true, r.Return, ""
		p.succeeded++
		for _, n := range c.Nodes {
			if n.final != nil {
				n.final.waiting = 0
			}
		}
	case r.Op == command.Read && slices.Contains(f.unread, r.Key):
		p.succeeded++
		f.unread = slices.DeleteFunc(f.unread, func(key uint32) bool { return key == r.Key })
		f.waiting = max(f.waiting-1, 0)
		f.retryAt = r.Return + c.Opts.Clients.RetryAfter
		f.last = replyServed
	}
}

// finalFailed handles the error m in answer to a request of the proof.
func (c *Gateway) finalFailed(r *Request, a *Answer) {
	c.proof.LastError = fmt.Sprintf("code %d at %v", a.Code, r.to.ID) + a.quotedText()
	if c.checker.takeFinal(*r, c.proof.LastError) {
		return
	}
	if f := r.to.final; f != nil && r.Op == command.Read {
		f.last = replyFailed
		if a.isDefinite() {
			f.last = replyRefused
		}
	}
}

// proofComplete reports whether there is nothing left to wait for. If followers serve reads, one that refuses may
// still be catching up.
func (c *Gateway) proofComplete() bool {
	followersServe := slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.reads.servedIn > 0 })
	served := false
	for _, n := range c.Nodes {
		switch {
		case n.final == nil:
		case len(n.final.unread) == 0:
			served = true
		case n.Unreachable():
		case !n.excused(), n.reads.servedIn > 0, followersServe && n.Life > 1:
			return false
		}
	}
	return c.proof.Written && served
}

// excused reports whether the proof can succeed although the node has not returned all keys. It may always refuse.
// It may fail or ignore the reads only if it has never done better as a follower.
func (n *Node) excused() bool {
	c := n.cluster
	switch n.final.last {
	case replyRefused:
		return true
	case replyFailed:
		return n.reads.servedIn == 0
	case replyNone:
		waited := c.Now() - c.proof.writtenAt
		followersAnswer := slices.ContainsFunc(c.Nodes, func(other *Node) bool { return other.reads.answered })
		shouldAnswer := n.reads.answered || followersAnswer && n.Life > 1
		return n.Serving() && !shouldAnswer && waited > silentFollower+c.Opts.Clients.RetryAfter
	default:
		return false
	}
}

// Proof returns the result of the final proof so far, or nil if it has not begun. The nodes must still be running.
func (c *Gateway) Proof() (p *cluster.Proof) {
	c.Do(func() {
		if c.proof == nil {
			return
		}
		p = new(c.proof.Proof)
		for _, n := range c.Nodes {
			switch {
			case n.final == nil || !p.Written:
			case len(n.final.unread) == 0:
				p.Served = append(p.Served, n.ID)
			case n.excused() || n.Unreachable():
				p.Excused = append(p.Excused, n.ID)
			default:
				p.Failed = append(p.Failed, n.ID)
			}
		}
	})
	return p
}

// AwaitedByProof implements [cluster.ProofWatcher].
func (c *Gateway) AwaitedByProof() string {
	switch p := c.Proof(); {
	case p == nil:
		return ""
	case !p.Written:
		return "a write"
	default:
		return cluster.NodeList(p.Failed)
	}
}

// ReportRefusals warns of the followers that used to serve reads, and refused those of the final proof.
func (c *Gateway) ReportRefusals(o *cluster.Outcome) {
	if o.Proof == nil {
		return
	}
	for _, id := range o.Proof.Excused {
		n := c.Nodes[id-1]
		if n.reads.servedIn == 0 || n.Unreachable() {
			continue
		}
		when := "earlier"
		if n.reads.servedIn < n.Life {
			when = "before its restart"
		}
		o.Warn(result.WarnReadsRefused, fmt.Sprintf(
			"%v refused the final reads, although it served reads as a follower %s; it may not have recovered", id, when))
	}
}
