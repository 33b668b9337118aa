package epaxos

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

// This file decides how much a replica proposes when the bandwidth is limited. DESIGN.md
// explains the rules under "Flow control".

const (
	// openWindows is how many windows of its own entries a replica may have proposed and not executed.
	openWindows = 4
	// saturation is the share of the configured bandwidth from which a link counts as saturated.
	saturation = 0.75
	// efficientEntry is the size from which the votes and notices of an entry take only a few percent of a link.
	efficientEntry = 4 << 10
)

// window returns the limit on the bytes in flight to peer i.
func (c *replica) window(i int) int { return c.pacer.Window(i, c.syncTime()) }

// Room implements smr.Pacer. The replica calls it only while commands are waiting.
func (c *replica) Room() int {
	room := c.proposalRoom()
	c.detector.NoteBlocked(c.self, room == 0)
	return room
}

// proposalRoom returns the size that the next entry should not exceed, or 0 if it should wait.
func (c *replica) proposalRoom() int {
	if c.refuses() {
		return math.MaxInt // Propose redirects the client.
	}
	needsAll := c.countVoters((*peer).votes) < c.majority
	largest := 0 // the largest window of a peer that counts
	var a flow.Admission
	for _, i := range c.others {
		p := &c.peers[i]
		window := c.window(i)
		open := p.votes() || needsAll
		if open {
			largest = max(largest, window)
		}
		if window < c.cfg.Inflight {
			unsent := p.unsent + c.unannouncedSize
			batch := c.batchTime(i)
			if c.waits(min(batch, c.cfg.Heartbeat/10)) && c.saturated(i) {
				return 0 // This peer delays proposals even if a majority does not need it.
			}
			hasRoom := p.link.InFlight()+unsent < window
			open = open && hasRoom && !c.waits(batch) && !c.backlogged(i, unsent)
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

// backlogged reports whether the link to a peer has enough to send until the next tick. A whole window
// sent at once would hold back the echoes for the peer, and both directions would be idle in turn.
// Fetched instances are not paced, so a link that has some to send is exempt. They would take all of it.
func (c *replica) backlogged(i, unsent int) bool {
	return c.peers[i].toServe.Len() == 0 && c.pacer.Backlog(c.now, i, unsent) > c.cfg.Heartbeat
}

// batchTime returns how long commands should be collected for one proposal, because the link to a peer has
// a queue. The votes and notices of small entries could otherwise keep that queue from draining. On a link
// that is almost idle, the delay is only jitter.
func (c *replica) batchTime(i int) smr.Time {
	p := &c.peers[i]
	if queued := p.link.Queued(); queued >= c.cfg.Heartbeat/5 && p.link.InFlight() >= c.window(i)/16 {
		return queued / 2
	}
	return 0
}

// waits reports whether less than d has passed since the last batch of proposals. That batch is still in
// flight, so a reply will make the replica ask again.
func (c *replica) waits(d smr.Time) bool { return c.now > c.proposedAt && c.now-c.proposedAt < d }

// saturated reports whether the link to a voter carries most of the configured bandwidth. Such a peer is
// not a slow minority.
func (c *replica) saturated(i int) bool {
	p := &c.peers[i]
	carried := float64(c.cfg.Bandwidth) * time.Duration(p.link.RoundTrip()).Seconds()
	votes := p.responsive && !p.nonVoter
	full := carried > 0 && float64(p.link.InFlight()) >= saturation*carried
	return votes && full && c.batchTime(i) > 0
}
