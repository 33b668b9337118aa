package epaxos

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
)

// This file finds the replicas that are much slower than a majority. DESIGN.md explains the rules under
// "Slow replicas".

// maxRelapses limits how often the time doubles for which a peer remains slow.
const maxRelapses = 5

// maxProbation limits that time itself, in maximum election timeouts. It is a multiple of the lag of the
// majority, so a short stall of the whole cluster could otherwise exclude a healthy peer for minutes.
const maxProbation = 100

// lag is how far a peer is behind this replica.
type lag struct {
	target   uint64   // an applied index of this replica that the peer has yet to report
	targetAt smr.Time // when this replica had it

	slow      bool
	caughtUp  bool     // it has been heard and within the limit since it last exceeded it
	grace     smr.Time // the extra time that it gets to commit its own instances
	slowUntil smr.Time
	relapses  int // how often it became slow again soon after slowUntil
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

// lagOf returns the age of the oldest message or applied index that a peer may not have caught up with.
func (c *replica) lagOf(p *peer) smr.Time {
	if p == &c.peers[c.self] {
		return c.syncTime()
	}
	return c.now - min(p.targetAt, max(p.link.EchoSentAt(), c.listeningAt))
}

// findSlow marks the peers that lag much more than a majority does. It runs on every tick.
func (c *replica) findSlow() {
	c.lags = c.lags[:0]
	for i := range c.peers {
		p := &c.peers[i]
		if p.index >= p.target {
			p.target, p.targetAt = c.appliedIndex, c.now
		}
		if p.alive && !p.nonVoter {
			c.lags = append(c.lags, c.lagOf(p))
		}
	}
	if len(c.lags) >= c.majority {
		slices.Sort(c.lags)
		limit := c.patience() + c.voteTime() + 2*max(c.lags[c.majority-1], c.syncTime())
		for i := range c.peers {
			c.judge(&c.peers[i], limit)
		}
	}
	if c.countVoters(func(p *peer) bool { return p.alive && !p.slow }) < c.majority {
		for i := range c.peers { // The slow peers are needed.
			p := &c.peers[i]
			p.slow, p.slowUntil = false, min(p.slowUntil, c.now)
		}
	}
}

// judge decides whether a peer is slow. A peer may keep up only while it has no clients, so each relapse
// doubles the time for which it must stay within the limit.
func (c *replica) judge(p *peer, limit smr.Time) {
	lag := c.lagOf(p)
	// Near the limit, the other replicas may not find the peer slow. It then keeps its clients, and
	// recovery would discard their commands unless it leaves time for both rounds.
	if p.grace = 0; p.alive && lag <= limit+limit/2 {
		p.grace = 2 * lag
	}
	if lag <= limit {
		p.slow, p.caughtUp = c.now < p.slowUntil, p.caughtUp || p.alive
		return
	}
	if p.slowUntil == 0 || c.now >= p.slowUntil+timer.Hung(&c.cfg) {
		p.relapses = 0
	} else if !p.slow && p.caughtUp { // A peer also stops being slow when it is needed.
		p.relapses = min(p.relapses+1, maxRelapses)
	}
	p.slow, p.caughtUp = true, false
	p.slowUntil = c.now + min(2*limit<<p.relapses, maxProbation*c.cfg.ElectionMax)
}
