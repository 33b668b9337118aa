package epaxos

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/paxos/internal/leaderless"
)

// This file decides how much a replica sends and proposes when the bandwidth is limited. DESIGN.md
// explains the rules under "Flow control".

const (
	// openWindows is how many windows of its own entries a replica may have proposed and not executed.
	openWindows = 4
	// saturation is the share of the configured bandwidth from which a link counts as saturated.
	saturation = 0.75
	// efficientEntry is the size from which the votes and notices of an entry take only a few percent of a link.
	efficientEntry = 4 << 10
	// catchUpShare is how many bytes are sent for each byte of bandwidth that is left to a starved peer.
	catchUpShare = 16
)

// reverse measures the traffic from a peer. Echoes wait behind that traffic, and a link cannot tell this
// delay from its own queue. Without a correction, the busier direction would starve the other one.
type reverse struct {
	window int // the bytes that arrived in the last round trip

	// The current round trip, which ends when a message after seq is echoed.
	seq   uint64
	since smr.Time
	bytes int
}

// measure handles an echo. Only the given part of a longer round trip counts, so that the windows of
// both directions cannot keep each other large.
func (r *reverse) measure(now smr.Time, l *flow.Link, longest smr.Time) {
	if l.Echo() > r.seq {
		share := float64(longest) / float64(max(now-r.since, longest, 1))
		*r = reverse{window: int(float64(r.bytes) * share), seq: l.Seq(), since: now}
	}
}

// window returns the limit on the bytes in flight to a peer. It is at least what the peer has in flight
// to this replica, but no more than the configured bandwidth carries in one election timeout and
// the syncs of a vote.
func (c *replica) window(p *peer) int {
	window := min(max(p.link.Window(), p.reverse.window), c.cfg.Inflight)
	if c.cfg.Bandwidth <= 0 {
		return window
	}
	carried := float64(c.cfg.Bandwidth) * time.Duration(c.cfg.ElectionMin+c.voteTime()).Seconds()
	return int(min(float64(window), max(carried, float64(2*p.link.Chunk()))))
}

// Room implements smr.Pacer.
func (c *replica) Room() int {
	if c.refuses() {
		return math.MaxInt // Propose redirects the client.
	}
	voters, largest := c.countVoters((*peer).votes), 0
	var a flow.Admission
	for _, i := range c.others {
		p := &c.peers[i]
		window, open := c.window(p), p.votes() || voters < c.majority
		if open {
			largest = max(largest, window)
		}
		if window < c.cfg.Inflight {
			unsent, batch := p.unsent+c.unannouncedSize, c.batchTime(p)
			if p.starved && !p.slow && unsent >= p.link.Chunk() || c.waits(min(batch, c.cfg.Heartbeat/10)) && c.saturated(p) {
				return 0 // This peer delays proposals even if a majority does not need it.
			}
			open = open && p.link.InFlight()+unsent < window && !c.waits(batch) && !c.backlogged(p, unsent)
		}
		a.Add(&p.link, -p.link.InFlight(), open) // Only open counts, because the link's own window may be too small.
	}
	if largest > 0 && c.lanes[c.self].open/openWindows >= largest {
		return 0
	}
	room := a.Room(c.majority - 1)
	if room > 0 && room < efficientEntry {
		room = max(room, min(efficientEntry, largest/3, c.cfg.MaxFrame-smr.Overhead))
	}
	return room
}

// transmitTime returns how long the given bytes occupy a link of the configured bandwidth, or 0 if there is none.
func (c *replica) transmitTime(bytes int) smr.Time { return leaderless.TransmitTime(&c.cfg, bytes) }

// occupy records that a message was sent to a peer. The bytes in flight limit the estimate, in case the
// link is faster than configured.
func (c *replica) occupy(p *peer, bytes int) {
	if c.halving && !p.slow {
		bytes *= 2
	} else if c.yielding {
		bytes += bytes / catchUpShare
	}
	p.idleAt = min(max(p.idleAt, c.now)+c.transmitTime(bytes), c.now+c.cfg.Heartbeat+c.transmitTime(p.link.InFlight()))
}

// backlogged reports whether the link to a peer has enough to send until the next tick. A whole window
// sent at once would hold back the echoes for the peer, and both directions would be idle in turn.
// Fetched instances are not paced, so a link that has some to send is exempt. They would take all of it.
func (c *replica) backlogged(p *peer, unsent int) bool {
	return p.toServe.Len() == 0 && max(p.idleAt-c.now, 0)+c.transmitTime(unsent) > c.cfg.Heartbeat
}

// batchTime returns how long commands should be collected for one proposal, because the link to a peer has
// a queue. The votes and notices of small entries could otherwise keep that queue from draining. On a link
// that is almost idle, the delay is only jitter.
func (c *replica) batchTime(p *peer) smr.Time {
	if queued := p.link.Queued(); queued >= c.cfg.Heartbeat/5 && p.link.InFlight() >= c.window(p)/16 {
		return queued / 2
	}
	return 0
}

// waits reports whether less than d has passed since the last batch of proposals. That batch is still in
// flight, so a reply will make the driver ask again.
func (c *replica) waits(d smr.Time) bool { return c.now > c.proposedAt && c.now-c.proposedAt < d }

// saturated reports whether the link to a voter carries most of the configured bandwidth. Such a peer is
// not a slow minority.
func (c *replica) saturated(p *peer) bool {
	carried := float64(c.cfg.Bandwidth) * time.Duration(p.link.RoundTrip()).Seconds()
	return carried > 0 && p.responsive && !p.nonVoter && c.batchTime(p) > 0 && float64(p.link.InFlight()) >= saturation*carried
}

// findStarved marks the peers that could never catch up, because new entries alone fill their links. It
// also decides how much bandwidth is left to them, and runs on every tick.
func (c *replica) findStarved() {
	full := c.countVoters(func(p *peer) bool { return c.saturated(p) && p.toServe.Len() == 0 })
	c.yielding = false
	for i := range c.peers {
		p := &c.peers[i]
		p.starved = p.toServe.Len() > 0 && c.saturated(p) && (p.starved || full >= c.majority-1)
		c.yielding = c.yielding || p.starved
	}
	behind := c.countVoters(func(p *peer) bool { return p.idleAt > c.now && p.slow && p.toServe.Len() > 0 })
	busy := c.countVoters(func(p *peer) bool { return p.idleAt > c.now && p.votes() })
	if behind == 0 || busy < c.majority-1 {
		c.headroomAt = c.now
	}
	c.halving = c.now-c.headroomAt > timer.Hung(&c.cfg)
}
