package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/timer"
)

// A replica has one timer, which ticks once per heartbeat interval. It only sends heartbeats and detects
// failures, so no entry waits for it while the replicas respond.

// Start implements smr.Core.
func (c *replica) Start(now smr.Time) {
	c.started = true
	c.now = now
	c.tickAt = now + c.cfg.Heartbeat
	for i := range c.peers {
		c.peers[i].alive = true
		c.peers[i].responsive = true
	}
	c.forgive()
	c.countPeers()
	c.reportToAll()
	if c.cfg.NonVoter {
		return
	}
	// The previous incarnation may have sent entries that the log lacks, under any reserved number.
	// Recovery relies on an owner not to vote as if its entries did not exist, so every vote depends
	// on all of those numbers from now on.
	if c.reserved > c.known[c.self] {
		c.reached(probe.EPaxosReservedUnused)
	}
	clear(c.vec)
	c.vec[c.self] = c.reserved
	c.raiseFloor(c.vec)
	c.ownDurable = c.known[c.self]
	c.recoverFrom(c.self, c.committed[c.self]+1)
}

// Peer implements smr.Core.
func (c *replica) Peer(now smr.Time, id smr.NodeID, up bool) {
	i := c.cfg.Position(id)
	if i < 0 || i == c.self || !c.started {
		return
	}
	c.now = now
	if up {
		c.peers[i].report = true // Its echo reveals what was lost with the connection.
		return
	}
	c.peers[i].responsive = false
	c.reviewAttempts()
}

// syncTime returns the duration of the last sync, or of the current one if that is longer.
func (c *replica) syncTime() smr.Time {
	if c.barrier > c.persisted {
		return max(c.lastSync, c.now-c.syncedAt)
	}
	return c.lastSync
}

// voteTime returns how long a vote may wait for the disk: for the sync in progress, and then for its own.
func (c *replica) voteTime() smr.Time { return 2 * c.syncTime() }

// forgive restarts all timeouts, because this replica has not been listening.
func (c *replica) forgive() {
	c.syncedAt = c.now
	c.detector.Reset(c.now)
	for i := range c.peers {
		c.peers[i].echoedAt = c.now
		c.lanes[i].since = c.now
		c.lanes[i].laggingSince = c.now
	}
}

// Tick implements smr.Core.
func (c *replica) Tick(now smr.Time) {
	if !c.started || now < c.tickAt {
		return
	}
	c.now = now
	if now-c.tickAt >= c.cfg.ElectionMin { // This replica was paused, or its clock has jumped.
		c.forgive()
	}
	c.tickAt = now + c.cfg.Heartbeat
	c.ticks++
	c.detector.Review(now, c.appliedIndex, c.syncTime())
	c.pacer.Review(now, func(i int) bool { return c.peers[i].toServe.Len() > 0 })
	for _, i := range c.others {
		p := &c.peers[i]
		p.alive = p.alive && c.detector.Hears(now, i)
		p.slow = c.detector.Excludes(i)
		p.responsive = p.responsive && now-p.echoedAt < c.detector.Patience()+c.voteTime()
		if !p.responsive {
			c.abandonFetches(p)
		}
		c.resendPaused(i)
	}
	c.countPeers()
	c.checkDonor()
	c.reviewAttempts()
	for owner := range c.lanes {
		c.watch(owner)
	}
	for len(c.pins) > 0 && now-c.pins[0].since >= timer.Hung(&c.cfg) { // It was sent, not saved.
		c.unpin()
	}
	c.trim()
	c.reportToAll()
	c.behind = true
}

// countPeers updates connected, healthy and slow.
func (c *replica) countPeers() {
	c.connected = c.countVoters(func(p *peer) bool { return p.alive }) >= c.majority
	c.healthy = !c.cfg.NonVoter && c.countVoters(func(p *peer) bool { return p.responsive }) >= c.majority
	c.slow = c.countVoters(func(p *peer) bool { return p.findsSlow }) > c.n-c.majority // The rest are no majority.
}

// reviewAttempts continues the attempts that may be waiting for a failed peer.
func (c *replica) reviewAttempts() {
	for i := range c.attempts { // No attempt ends here, but a new ballot moves one to the end.
		if a := c.attempts[len(c.attempts)-1-i]; a.stage == preAccepting {
			c.choosePath(a)
		} else {
			c.resume(a)
		}
	}
}

// watch starts the recovery of an owner's instances if the first one that no responsive replica has
// committed stays the same for too long. A slow owner must commit all of its known instances in that time.
func (c *replica) watch(owner int) {
	l := &c.lanes[owner]
	from, seq := c.bestOffer(owner, !c.healthy) // A replica that cannot send must not recover what it cannot fetch.
	if from == nobody || l.laggingAt != c.committed[owner] {
		l.laggingAt = c.committed[owner]
		l.laggingSince = c.now
	}
	mayRecover := !c.cfg.NonVoter && !c.slow && c.connected
	switch head := seq + 1; {
	case head > c.known[owner]:
		l.head = 0
		l.backoff = 0
		l.preempted = 0
	case head > l.head && c.peers[owner].slow:
		l.head = c.known[owner]
		l.since = c.now
		l.backoff = 0
	case head != l.head && !c.peers[owner].slow:
		l.head = head
		l.since = c.now
		l.backoff = 0
	case mayRecover && c.now-l.since >= c.recoveryDelay(owner)+l.backoff:
		l.since = c.now
		c.recoverFrom(owner, head)
	}
}

// recoveryDelay returns how long an instance may be stalled before this replica recovers it. Recovery
// often replaces the entry with a no-op, so an owner that keeps up with a majority gets much more time.
// Otherwise the healthy replicas take turns, starting after the owner.
func (c *replica) recoveryDelay(owner int) smr.Time {
	delay := c.cfg.ElectionMin + c.voteTime()
	if owner == c.self {
		return delay
	}
	p := &c.peers[owner]
	keepsUp := p.alive && !p.nonVoter && !p.slow
	noWorseOff := p.healthy || !c.healthy
	if keepsUp && noWorseOff {
		return timer.Hung(&c.cfg) + 4*c.voteTime()
	}
	for i, before := (owner+1)%c.n, 0; i != c.self && before < 4; i = (i + 1) % c.n {
		if p := &c.peers[i]; p.votes() && p.healthy {
			delay += max(c.cfg.ElectionMin/2, 2*c.cfg.Heartbeat) + c.voteTime()
			before++
		}
	}
	return delay
}
