package epaxos

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// catchUp fetches the instances that peers have committed and this replica has not.
func (c *replica) catchUp() {
	if !c.behind || c.donor != nobody {
		return
	}
	c.behind = false
	limit := min(max(2*c.cfg.Inflight/c.meanSize, 2), 2*maxOpen)
	for owner := range c.lanes {
		l := &c.lanes[owner]
		l.fetched = max(l.fetched, c.committed[owner])
		from := c.source(owner)
		if from == nobody {
			continue
		}
		for l.fetched < c.peers[from].committed[owner] {
			var in *instance
			if l.fetching < limit {
				in = c.obtain(owner, l.fetched+1)
			}
			if in == nil || c.lacksRoom(in) {
				c.behind = true
				break
			}
			l.fetched++
			c.fetch(from, in)
		}
	}
}

// source returns the peer from which the instances of an owner are fetched, or nobody.
//
// It prefers the owner. The owner's committed prefix travels behind its entries and its notices, so an
// instance in that prefix is not on its way any more. That is not true for the reports of other peers.
func (c *replica) source(owner int) int {
	l := &c.lanes[owner]
	p := &c.peers[owner]
	stalled := c.now-l.laggingSince >= c.detector.Patience()
	ownerLags := stalled && p.committed[owner] <= l.fetched
	switch {
	case owner == c.self || !p.votes() || ownerLags:
		best, _ := c.bestOffer(owner, false)
		return best
	case stalled: // A relay may lack the instances too.
		return owner
	}
	return c.relayFor(owner)
}

// relayFor returns the peer through which the commits of peer i arrive soonest. That is i itself, unless
// its link has a queue that takes longer than a progress report and a fetch from another peer. Such a link
// delivers steadily but ever later, so no timeout reveals it.
func (c *replica) relayFor(i int) int {
	queued := c.pacer.ExtraDelay(i)
	for _, other := range c.others {
		p := &c.peers[other]
		if p.votes() && queued > c.cfg.Heartbeat+2*p.link.RoundTrip() {
			return other
		}
	}
	return i
}

// bestOffer returns the responsive peer with the longest committed prefix of an owner, and that prefix.
// It returns nobody and this replica's own prefix if no peer has a longer one. If orAlive is set, it also
// considers the peers that are heard but do not respond. It ignores slow peers.
func (c *replica) bestOffer(owner int, orAlive bool) (from int, seq uint64) {
	from, seq = nobody, c.committed[owner]
	for _, i := range c.others {
		p := &c.peers[i]
		reachable := p.responsive || (orAlive && p.alive)
		if reachable && !p.slow && p.committed[owner] > seq {
			from, seq = i, p.committed[owner]
		}
	}
	return from, seq
}

// lacksRoom reports whether the entry of an instance is missing and could not be stored.
func (c *replica) lacksRoom(in *instance) bool { return !in.hasEntry() && !c.fits(in.owner, in.seq) }

// fetch asks a peer for an instance, unless that is unnecessary or pointless.
func (c *replica) fetch(from int, in *instance) {
	if in.isCommitted() || in.fetching || in.gone || c.lacksRoom(in) {
		return
	}
	in.fetching = true
	c.lanes[in.owner].fetching++
	c.peers[from].toFetch.Push(in.id)
}

func (c *replica) sendFetches(rd *smr.Ready, to int) {
	for p := &c.peers[to]; p.toFetch.Len() > 0; {
		id := p.toFetch.Pop()
		if in := c.lookup(id); in != nil {
			c.putItem(rd, to, smr.CatchUp, &item{op: opFetch, flags: flagIf(in.hasEntry(), flagHolds), id: id}, nil)
		}
		p.fetches.Push(request{id: id, seq: p.link.Seq() + 1})
	}
}

// endFetches ends the fetches in the messages to a peer up to served. catchUp repeats those that failed.
func (c *replica) endFetches(p *peer, served uint64) {
	for p.fetches.Len() > 0 && p.fetches.Front().seq <= served {
		id := p.fetches.Pop().id
		l := &c.lanes[id.Owner(c.n)]
		l.fetching--
		if in := c.lookup(id); in != nil && !in.isCommitted() {
			in.fetching = false
			l.fetched = min(l.fetched, in.seq-1)
			c.behind = true
		}
	}
}

// abandonFetches ends all fetches from a peer.
func (c *replica) abandonFetches(p *peer) { c.endFetches(p, math.MaxUint64) }

// serve responds to a fetch and returns the approximate size of the response.
func (c *replica) serve(rd *smr.Ready, to int, f fetchRequest) int {
	in := c.lookup(f.id)
	var carried *instance
	aborted := in != nil && in.isCommitted() && in.noop
	available := in != nil && in.hasEntry() && !aborted
	if available && !f.holds {
		carried = in
	}
	switch {
	case f.id.Seq(c.n) <= c.dropped[f.id.Owner(c.n)]:
		c.putItem(rd, to, smr.CatchUp, &item{op: opDiscarded, id: f.id}, nil)
	case in != nil && in.isCommitted():
		c.putItem(rd, to, smr.CatchUp, &item{op: opCommit, flags: flagIf(in.noop, flagNoop), id: f.id}, carried, in.deps)
	case carried != nil:
		c.putItem(rd, to, smr.CatchUp, &item{op: opEntry, id: f.id}, carried)
	}
	if carried == nil {
		return maxHeader
	}
	return maxHeader + carried.size()
}

// discardedBy handles the news that a peer has discarded an instance. If this replica has not executed
// it, then the peer's index is higher, and its snapshot will be installed. Otherwise the peer's base
// takes effect here too.
func (c *replica) discardedBy(from int, in *instance) {
	if in.isCommitted() {
		return
	}
	c.endAttempt(in)
	switch {
	case in.executed:
		in.gone = true
	case c.donor == nobody:
		c.reached(probe.EPaxosSnapshotWanted)
		c.donor, c.donorFor = from, in.id
		c.peers[from].report = true
	}
}

// checkDonor stops waiting for a snapshot that is no longer needed or will not come.
func (c *replica) checkDonor() {
	if c.donor == nobody {
		return
	}
	p, in := &c.peers[c.donor], c.lookup(c.donorFor)
	obsolete := in == nil || in.isCommitted() || p.index <= c.appliedIndex
	failed := !p.alive || c.now-p.echoedAt >= 4*c.detector.Patience()
	if obsolete || failed {
		c.donor = nobody
	}
}
