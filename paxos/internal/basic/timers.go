package basic

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Start implements smr.Core.
func (c *replica) Start(now smr.Time) {
	c.started = true
	for slot := c.commit + 1; slot <= c.used && c.holds(slot); slot++ {
		c.at(slot).heard = now
	}
	for i := range c.peers {
		c.peers[i].sent = now - c.cfg.Heartbeat // announce the commit index immediately
		c.peers[i].echoedAt = now
	}
	c.detector.Reset(now)
	c.counted = now
	if len(c.peers) == 1 {
		c.forgotten = c.used
	}
	c.updateTimers(now)
}

// Peer implements smr.Core. The echo of the heartbeat reveals what was lost with the connection.
func (c *replica) Peer(now smr.Time, id smr.NodeID, up bool) {
	i := c.cfg.Position(id)
	if i < 0 || i == c.self || !up {
		return
	}
	c.peers[i].sent = min(c.peers[i].sent, now-c.cfg.Heartbeat)
}

// Tick implements smr.Core.
func (c *replica) Tick(now smr.Time) {
	c.now = now
	c.countPeers(now)
	c.detector.Review(now, c.commit, c.syncTime())
	c.checkSpeed(now)
	c.requeue(now)
	c.fireAlarms(now)
	if now >= c.fetchAt {
		c.fetch(now)
	}
	if c.commit < c.inquireUpTo && now >= c.inquireAt {
		c.inquire(now)
	}
	if c.gap.Expired(now) {
		c.gap.Restart(now)
		if c.fetchAt == smr.Never || c.stalled { // if a peer is ahead, give the fetch one timeout first
			c.fillGaps(now)
		}
		c.stalled = true
	}
	c.updateTimers(now)
}

// countPeers checks whether enough peers were heard recently to get a value chosen.
//
// A proposer without a quorum may still reach an acceptor that other proposers need, and would
// preempt them there with ever higher ballots. With CheckQuorum it stops proposing and redirects
// its clients, like a leader that has lost its quorum. After this replica was paused or its clock
// jumped, the peers first get a full timeout to be heard.
func (c *replica) countPeers(now smr.Time) {
	if now-c.counted >= c.cfg.ElectionMin {
		for i := range c.peers {
			c.peers[i].echoedAt = now
		}
		c.detector.Reset(now)
	}
	c.counted = now
	heard := 0
	for i := range c.peers {
		if i == c.self || c.detector.Hears(now, i) {
			heard++
		}
	}
	before := c.cutOff
	c.cutOff = c.cfg.CheckQuorum && heard < max(c.q1, c.q2)
	if c.cutOff && !before {
		c.lost = c.values.takeTags(c.lost)
	}
}

// updateTimers updates the timers that depend on the commit index. It runs at the end of each input
// that can change the index.
func (c *replica) updateTimers(now smr.Time) {
	c.now = now
	if !c.started {
		return
	}
	if c.needsRoom {
		c.retryAccepts(now)
	}
	moved := c.gapCommit != c.commit
	if moved {
		for i := range c.peers {
			c.resendNow(i, c.commit+1)
		}
	}
	switch {
	case c.commit >= c.used:
		c.gap.Stop()
	case c.gap.Deadline() == smr.Never || moved:
		c.gap.Restart(now)
		c.stalled = false
		if c.commit < c.forgotten {
			c.gap.Expire(now)
		}
	}
	c.gapCommit = c.commit

	ahead := uint64(0)
	for i := range c.peers {
		ahead = max(ahead, c.peers[i].known)
	}
	switch {
	case ahead <= c.commit:
		c.fetchAt = smr.Never
		c.fetching = 0
	case c.fetching != 0 && c.commit >= c.fetching: // the whole fetch has arrived
		c.fetch(now)
	case c.fetching == 0 && (c.fetchAt == smr.Never || moved):
		// Notices in flight may close the gap, so wait before fetching unless this replica is far
		// behind.
		c.fetchAt = now + c.cfg.Heartbeat
		if ahead-c.commit > maxRepeat {
			c.fetch(now)
		}
	}
}

// resendNow queues our accept request for a slot again, without waiting for the backoff, if peer i
// has missed it repeatedly. It is called when this replica or the peer learns that all earlier slots
// are chosen. An acceptor with a full log drops accepts for all but that next slot (see put).
func (c *replica) resendNow(i int, slot uint64) {
	if !c.inPhase(slot, roles.Accepting) || !c.unanswered(slot, i) {
		return
	}
	if p := c.at(slot).attempt; p.missed.Has(i) && p.repeated > 1 {
		c.reached(probe.BasicAcceptNudged)
		c.queueAccept(i, slot)
	}
}

// fetch requests missing chosen entries from a peer that is ahead. It rotates through such peers,
// and prefers those that are responsive.
func (c *replica) fetch(now smr.Time) {
	c.fetching = 0
	c.fetchAt = now + c.cfg.Heartbeat
	from := -1
	for k := range c.peers {
		i := (c.fetchPeer + 1 + k) % len(c.peers)
		ahead := i != c.self && c.peers[i].known > c.commit
		better := from < 0 || (!c.responsive(now, from) && c.responsive(now, i))
		if ahead && better {
			from = i
		}
	}
	if from < 0 {
		return
	}
	c.fetchPeer = from
	c.reached(probe.BasicFetched)
	for slot := c.commit + 1; slot <= min(c.peers[from].known, c.commit+maxRepeat, c.log.Limit()); slot++ {
		if in := c.at(slot); !in.chosen && !c.arriving(now, slot) {
			c.fetchSlot(now, from, slot)
		}
		c.fetching = slot
	}
}

// inquire fetches the quiet slots whose notice may have been lost, each from its last known proposer.
// A proposer that has not seen the slot chosen does not reply.
//
// A commit index also reveals a lost notice, but only for the slots below it. If the slots of
// several proposers alternate, their indexes would advance in turns, by a few slots per round trip.
//
// A slot has one fetch in flight at a time. Inquiries of a proposer that lacks the slot could therefore keep
// [replica.fetch] from ever asking a peer that has it, so they leave such a slot to that method.
func (c *replica) inquire(now smr.Time) {
	c.inquireAt = now + c.cfg.Heartbeat
	settled := c.settled(now)
	asked := 0
	for slot := c.commit + 1; slot <= c.inquireUpTo && c.holds(slot) && asked < maxInquiries; slot++ {
		in := c.at(slot)
		if in.chosen {
			continue
		}
		b := in.Promised
		if p := in.attempt; p != nil && p.Phase == roles.Idle {
			b = max(b, p.Higher)
		} else if p != nil {
			continue // the replies will show whether the slot is chosen
		}
		i := c.cfg.Position(b.Node())
		if i < 0 || i == c.self {
			continue
		}
		quiet := now-in.heard >= c.patience()+c.peers[i].link.RoundTrip()
		hasBetterSource := slot <= settled && c.peers[i].known < slot
		if c.responsive(now, i) && quiet && !hasBetterSource {
			c.fetchSlot(now, i, slot)
			asked++
		}
	}
}

// settled returns the highest commit index of this replica and its responsive peers. The slots up to it are chosen and
// can be fetched.
func (c *replica) settled(now smr.Time) uint64 {
	settled := c.commit
	for _, i := range c.others {
		if c.responsive(now, i) {
			settled = max(settled, c.peers[i].known)
		}
	}
	return settled
}

// arriving reports whether the entry of a slot or its notice is probably on its way from the
// proposer. Both precede the message in which the proposer reports the slot as chosen.
func (c *replica) arriving(now smr.Time, slot uint64) bool {
	in := c.at(slot)
	i := c.cfg.Position(in.Promised.Node())
	if i < 0 || i == c.self {
		return false
	}
	sending := now-c.peers[i].heardItems < c.cfg.Heartbeat
	recent := now-max(in.heard, c.peers[i].backlogged) < c.patience()+c.peers[i].link.RoundTrip()
	return c.peers[i].known < slot && sending && recent
}

// beingFetched reports whether a responsive peer has been asked for the chosen entry of a slot.
func (c *replica) beingFetched(now smr.Time, slot uint64) bool {
	from := c.at(slot).fetchedFrom
	return from != smr.None && c.responsive(now, c.cfg.Position(from))
}

// fetchSlot asks peer i for the chosen entry of a slot, unless an earlier fetch is still expected
// to bring it.
func (c *replica) fetchSlot(now smr.Time, i int, slot uint64) {
	in, p := c.at(slot), &c.peers[i]
	noBetterSource := in.fetchedFrom != smr.None && !c.responsive(now, i)
	if c.beingFetched(now, slot) || noBetterSource {
		return
	}
	in.fetchedFrom = p.id
	c.queueItem(i, true, Item{Op: OpFetch, Slot: slot, Ballot: in.Accepted})
	p.ask(outgoing{op: OpFetch, slot: slot})
}

// fillGaps proposes a no-op in each open slot that has had no request for a while. As in any other
// ballot, the proposer adopts an accepted value if it finds one.
func (c *replica) fillGaps(now smr.Time) {
	if c.cutOff {
		return
	}
	filled := 0
	for slot := c.settled(now) + 1; slot <= c.used && c.holds(slot) && filled < maxRepeat; slot++ {
		in := c.at(slot)
		if !in.chosen && in.attempt == nil && c.abandoned(now, in) {
			c.reached(probe.BasicHoleFilled)
			c.propose(now, slot, 0)
			filled++
		}
	}
}

// abandoned reports whether a slot has gone without a request for so long that this replica should
// fill it. The delay is longer while the slot's proposer is sending other items or has requests
// waiting for its window, and it does not start while the proposer's messages arrive from a long
// queue. It is still finite, because the proposer may be unable to reach a quorum. If this replica was
// the last proposer, it has forgotten its attempt in a restart, so there is nobody to wait for.
func (c *replica) abandoned(now smr.Time, in *instance) bool {
	if in.Promised.Node() == c.cfg.ID {
		return true
	}
	for i := range c.peers {
		p := &c.peers[i]
		proposer := p.id == in.Promised.Node() || (in.Promised == 0 && p.flags&flagRequests != 0)
		working := now-p.heardItems < c.patience() && !c.detector.Excludes(i)
		if i != c.self && proposer && working {
			return now-max(in.heard, p.backlogged) >= 8*c.cfg.ElectionMax+p.link.RoundTrip()
		}
	}
	return now-in.heard >= c.patience()
}

// deadline returns when Tick must be called next.
func (c *replica) deadline() smr.Time {
	d := min(c.wake, c.gap.Deadline(), c.fetchAt)
	if len(c.peers) > 1 { // a busy proposer needs no heartbeats, but must still notice that it is cut off
		d = min(d, c.counted+c.cfg.Heartbeat)
	}
	for _, i := range c.others {
		d = min(d, c.peers[i].sent+c.cfg.Heartbeat)
	}
	return d
}
