package mencius

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/paxos/internal/leaderless"
)

// Each peer has a flow.Link, as in the other protocols. Here, entries travel in both directions, so an
// echo waits behind the peer's own entries. The link can mistake that delay for a longer path that needs
// a larger window. The peer's link then does the same, and the queues grow without end. Two further
// limits prevent that:
//
//   - If the bandwidth is configured, entries are paced so that little waits in front of the link.
//   - Otherwise a window that has once been limited is scaled down while the round trip is far longer
//     than the shortest one.

// maxReadyBytes limits the entries that one Ready sends to one peer.
const maxReadyBytes = 1 << 20

// Room implements smr.Pacer.
func (c *replica) Room() int {
	if !c.active {
		return math.MaxInt // Propose redirects the client.
	}
	var a flow.Admission
	for _, i := range c.others {
		p := &c.peers[i]
		unsent := c.unsentBytes(p)
		votes := p.header.flags&(flagNonVoter|flagHung) == 0 && c.hears(p)
		a.Add(&p.link, unsent, votes && c.admits(p, unsent))
	}
	return a.Room(c.quorum - 1)
}

// unsentBytes returns the size of the pending proposals that a peer has not been sent.
func (c *replica) unsentBytes(p *peer) int {
	if p.unsent <= c.lastValue {
		if k := c.findProposal(p.unsent); k < c.proposals.Len() {
			return int(c.suggested - c.proposals.At(k).start)
		}
	}
	return 0
}

// admits reports whether the limits of this file leave room for another entry behind unsent bytes.
func (c *replica) admits(p *peer, unsent int) bool {
	if c.cfg.Bandwidth > 0 {
		return unsent < p.link.Chunk()
	}
	window := c.window(p)
	return window == p.link.Window() || p.link.InFlight()+unsent < window
}

// window returns the limit on the bytes in flight to p.
func (c *replica) window(p *peer) int {
	window, rtt, tolerated := p.link.Window(), p.link.Transit(), p.fastest+2*c.cfg.Heartbeat
	if c.cfg.Bandwidth > 0 || window == c.cfg.Inflight || rtt <= tolerated {
		return window
	}
	return min(window, max(int(float64(window)*float64(tolerated)/float64(rtt)), 2*p.link.Chunk()))
}

// measureRoute updates p.fastest after an echo. A window that is scaled to less than half can never grow. If
// that lasts for eight round trips in which the link finds no queue, the route has become longer.
func (c *replica) measureRoute(p *peer) {
	switch rtt := p.link.Transit(); {
	case p.fastest == 0 || rtt < p.fastest:
		p.fastest, p.routeAt = rtt, c.now
	case rtt < 2*(p.fastest+2*c.cfg.Heartbeat) || p.link.Queued() > rtt/8:
		p.routeAt = c.now
	case c.now-p.routeAt > 8*rtt:
		p.fastest = rtt
	}
}

// transmission returns how long the configured bandwidth takes for size bytes, or 0 if there is none.
func (c *replica) transmission(size int) smr.Time { return leaderless.TransmitTime(&c.cfg, size) }

// findStarved updates yielding. A peer cannot catch up while new entries alone fill the links, and
// its clients keep them full for as long as it is behind.
func (c *replica) findStarved() {
	starved, full := false, 0
	for i := range c.peers {
		if p := &c.peers[i]; p.idleAt > c.now && c.serves(i) {
			full++
		} else if p.idleAt > c.now && c.connected(i) {
			starved = starved || p.unsent <= c.commit || len(p.wants) > 0
		}
	}
	if !starved || full < c.quorum-1 {
		c.headroomAt = c.now
	}
	c.yielding = c.now-c.headroomAt > timer.Hung(&c.cfg)
}

// maySend reports whether another message with entries may go to p now. If only pacing prevents that, it
// sets a timer.
func (c *replica) maySend(rd *smr.Ready, p *peer) bool {
	switch resume := p.idleAt - c.cfg.Heartbeat/2; {
	case p.link.InFlight() >= c.window(p) || !c.hears(p):
		return false
	case resume > c.now:
		c.out.resumeAt = min(c.out.resumeAt, resume)
		return false
	case c.out.bytes >= maxReadyBytes:
		rd.More = true
		return false
	}
	return true
}
