package mencius

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

// maxReadyBytes limits the entries that one Ready sends to one peer.
const maxReadyBytes = 1 << 20

// Room implements smr.Pacer. The replica calls it only while commands are waiting.
func (c *replica) Room() int {
	room := c.proposalRoom()
	c.detector.NoteBlocked(c.self, room == 0)
	return room
}

// proposalRoom returns the size that the next entry should not exceed, or 0 if it should wait.
func (c *replica) proposalRoom() int {
	if !c.active {
		return math.MaxInt // Propose redirects the client.
	}
	var a flow.Admission
	for _, i := range c.others {
		p := &c.peers[i]
		unsent := c.unsentBytes(p)
		votes := p.header.flags&(flagNonVoter|flagHung) == 0 && c.hears(i)
		a.Add(&p.link, unsent, votes && c.admits(i, unsent))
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

// admits reports whether the pacer leaves room for another entry to peer i behind unsent bytes.
func (c *replica) admits(i, unsent int) bool {
	p := &c.peers[i]
	if c.cfg.Bandwidth > 0 {
		return unsent < p.link.Chunk()
	}
	window := c.pacer.Window(i, c.diskAge())
	return window == p.link.Window() || p.link.InFlight()+unsent < window
}

// catchingUp reports whether chosen slots are waiting to go to peer i.
func (c *replica) catchingUp(i int) bool {
	p := &c.peers[i]
	return c.connected(i) && (p.unsent <= c.commit || len(p.wants) > 0)
}

// maySend reports whether another message with entries may go to peer i now. If only pacing prevents that, it
// sets a timer.
func (c *replica) maySend(rd *smr.Ready, i int) bool {
	resume := c.now + c.pacer.Backlog(c.now, i, 0) - c.cfg.Heartbeat/2
	switch {
	case c.peers[i].link.InFlight() >= c.pacer.Window(i, c.diskAge()) || !c.hears(i):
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
