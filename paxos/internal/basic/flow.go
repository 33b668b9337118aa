package basic

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Every message has a number and echoes a number of its receiver. A replica echoes a message only
// after it has replied to the requests in it, or else sets flagReplies. A request that is echoed
// but unanswered was therefore lost or dropped, or its reply was lost. Nothing else causes a
// retransmission.

// outgoing is a request of this replica to one peer.
type outgoing struct {
	op     Op // OpPrepare, OpAccept or OpFetch
	slot   uint64
	ballot roles.Ballot
	size   int    // the size of its entry, if it has one
	seq    uint64 // the number of the last message to the peer in the Ready that sent it
}

// unnumbered is outgoing.seq until finishMessages sets it. No echo reaches it.
const unnumbered = math.MaxUint64

// ask records a request that the next Ready sends.
func (p *peer) ask(r outgoing) {
	r.seq = unnumbered
	p.asked.Push(r)
}

// Room implements smr.Pacer.
func (c *replica) Room() int {
	if c.refuses() {
		return math.MaxInt // Propose redirects the client
	}
	if c.now < c.contendedUntil && c.crowded() {
		c.crowdedUntil = c.now + c.patience()
		return 0
	}
	needed := max(c.q1, c.q2) - 1
	responsive := 0
	for _, i := range c.others {
		if c.responsive(c.now, i) {
			responsive++
		}
	}
	var a flow.Admission
	for _, i := range c.others {
		p := &c.peers[i]
		// Phase 1 takes a round trip too, so both phases together may hold two windows. With a
		// limit for each phase they would take turns, and the link would be idle in between.
		unsent := p.unsent + c.preparing - p.link.Window()
		counts := responsive < needed || c.responsive(c.now, i)
		a.Add(&p.link, unsent, counts && !c.overestimated(i))
	}
	return a.Room(needed)
}

// slowLinkRatio is how many times smaller than the largest window a link's window must be for crowded
// to ignore it. The windows of equal links also differ, because they are measured under load.
const slowLinkRatio = 8

// crowded reports whether a proposer that competes with others must wait before it takes another
// slot, because the links are saturated.
//
// A proposer learns that a slot is taken from a prepare, which waits in the same queue as the
// entries. The longer the queues, the more slots are therefore contested, and each contest sends
// entries again. Later slots cannot be applied in the meantime, so their clients time out and retry
// on other replicas. To limit this, the open slots of all proposers together may fill only two windows,
// one for each phase. A proposer also waits for the peers beyond a quorum, which would otherwise fall
// behind and compete for slots that are already chosen. It does not wait for a peer with a much
// slower link if that peer proposes nothing, or for any peer while another link is not limited at all.
func (c *replica) crowded() bool {
	widest := 0
	for _, i := range c.others {
		if c.responsive(c.now, i) {
			widest = max(widest, c.pacer.Window(i, c.syncTime()))
		}
	}
	size := max(c.meanSize, c.lastSize) // no-ops lower the mean
	// A proposer may always use its equal share of the limit. Otherwise a rival with larger windows would
	// keep it waiting forever, because a window grows only while it is used.
	open := min(int(c.used-c.commit), c.attempts*len(c.peers)) * size
	for i := range c.peers {
		// If no peer is responsive, long queues are the likely cause, so none is ignored.
		if i == c.self || (widest > 0 && !c.responsive(c.now, i)) {
			continue
		}
		p := &c.peers[i]
		limit := c.pacer.Window(i, c.syncTime())
		unlimited := max(limit, widest) == c.cfg.Inflight || !p.link.Limited()
		slowBystander := limit < widest/slowLinkRatio && c.now >= p.proposesUntil
		if unlimited || slowBystander {
			continue
		}
		if open > 2*limit || p.link.InFlight()+p.unsent+c.preparing >= 2*limit {
			return true
		}
	}
	return false
}

// overestimated reports whether the link to peer i has room only because competing proposers have
// inflated its window. The window stays inflated when they stop, and the remaining proposer would
// then admit a backlog of several seconds at once.
func (c *replica) overestimated(i int) bool {
	if c.crowdedUntil == 0 {
		return false
	}
	p, limit := &c.peers[i], c.pacer.Window(i, c.syncTime())
	return limit < p.link.Window() && p.link.InFlight()+p.unsent+c.preparing >= 2*limit
}

// patience returns how long to wait for a peer's next request or reply, which follows up to two syncs.
func (c *replica) patience() smr.Time { return c.detector.Patience() + 2*c.syncTime() }

// responsive reports whether peer i has recently echoed a new message, and is not excluded. If so, the link
// works in both directions and the peer's disk is not hung.
func (c *replica) responsive(now smr.Time, i int) bool {
	return now-c.peers[i].echoedAt < c.patience() && !c.detector.Excludes(i)
}

// congested reports whether the link to peer i has had a queue that still limits its window.
func (c *replica) congested(i int) bool {
	link := &c.peers[i].link
	return link.Limited() && link.Congested()
}

// stepHeader handles the numbers and flags of a message from peer i. Call it after the items,
// because they may answer the requests that the message echoes.
func (c *replica) stepHeader(now smr.Time, i int, h header) {
	p := &c.peers[i]
	step := (h.seq - p.received) & seqMask
	gap := p.received != 0 && step > 1 && step < seqMask/2
	if gap {
		p.sent = min(p.sent, now-c.cfg.Heartbeat) // a message is missing, so send the echo at once
		c.inquireUpTo = c.used
	}
	p.received = h.seq
	p.flags = h.flags
	if h.flags&flagRequests != 0 {
		p.heardItems = now
	}

	// Numbers are truncated on the wire, and they start again after a restart. A number that is
	// misread for either reason causes at most an unnecessary retransmission.
	age := uint64((uint32(p.link.Seq()) - h.echo) & seqMask)
	if age >= p.link.Seq() {
		return
	}
	echo := p.link.Seq() - age
	fresh := echo > p.link.Echo()
	// The echo has waited for up to two syncs, which must not count as a queue on the link.
	current := p.link.AckedAfter(now, echo, 2*c.syncTime())
	if fresh {
		p.echoedAt = now
		c.pacer.Echoed(now, i)
		p.echoTime.sample(now - p.link.EchoSentAt())
	}
	if !current || h.flags&flagReplies != 0 {
		return
	}
	for p.asked.Len() > 0 && p.asked.Front().seq <= echo {
		r := p.asked.Pop()
		switch {
		case !c.awaited(i, &r):
		case r.op == OpFetch:
			c.at(r.slot).fetchedFrom = smr.None // the fetch timer asks again
		case c.at(r.slot).attempt.missed.Add(i):
			if k, found := slices.BinarySearch(p.missed, r.slot); !found {
				p.missed = slices.Insert(p.missed, k, r.slot)
			}
		}
	}
	p.repair = len(p.missed) > 0
}

// awaited reports whether the reply of peer i to a request is still needed.
func (c *replica) awaited(i int, r *outgoing) bool {
	switch r.op {
	case OpFetch:
		return c.holds(r.slot) && !c.at(r.slot).chosen && c.at(r.slot).fetchedFrom == c.peers[i].id
	case OpPrepare:
		return c.inPhase(r.slot, roles.Preparing) && c.at(r.slot).attempt.Ballot == r.ballot && c.unanswered(r.slot, i)
	}
	return c.inPhase(r.slot, roles.Accepting) && c.at(r.slot).attempt.Ballot == r.ballot && c.unanswered(r.slot, i)
}

// unanswered reports whether peer i has yet to grant or reject our request for a slot.
func (c *replica) unanswered(slot uint64, i int) bool {
	switch {
	case c.inPhase(slot, roles.Preparing):
		p := c.at(slot).attempt
		return !p.Prepared(c.q1) && !p.Promises.Has(i) && !p.rejects.Has(i)
	case c.inPhase(slot, roles.Accepting):
		p := c.at(slot).attempt
		return !p.Learner.Acceptors.Has(i) && !p.rejects.Has(i)
	}
	return false
}

// queueRequests adds the new prepares and accepts to the queue of each peer.
func (c *replica) queueRequests() {
	for c.prepares.Len() > 0 {
		if slot := c.prepares.Pop(); c.inPhase(slot, roles.Preparing) {
			r := outgoing{op: OpPrepare, slot: slot, ballot: c.at(slot).attempt.Ballot}
			for _, i := range c.others {
				c.peers[i].prepares.Push(r)
			}
		}
	}
	for c.accepts.Len() > 0 {
		if slot := c.accepts.Pop(); c.inPhase(slot, roles.Accepting) {
			for _, i := range c.others {
				c.queueAccept(i, slot)
			}
		}
	}
}

func (c *replica) queueAccept(i int, slot uint64) {
	p, size := &c.peers[i], window.EncodedSize(c.log.At(slot).Size())
	p.accepts.Push(outgoing{op: OpAccept, slot: slot, ballot: c.at(slot).Accepted, size: size})
	p.unsent += size
}

// sendPrepares adds phase 1a to the items for peer i, as far as its window allows.
func (c *replica) sendPrepares(i int) {
	for p := &c.peers[i]; p.prepares.Len() > 0; p.prepares.Drop(1) {
		r := p.prepares.Front()
		if !c.inPhase(r.slot, roles.Preparing) || c.at(r.slot).attempt.Ballot != r.ballot {
			continue
		}
		if p.link.InFlight()+len(p.fresh) >= p.link.Window() {
			return
		}
		c.queueItem(i, false, Item{Op: OpPrepare, Slot: r.slot, Ballot: r.ballot})
		p.ask(*r)
	}
}

// sendAccepts sends phase 2a to peer i, as far as its window allows. An accept is dropped if its
// slot is chosen while it waits; the peer then fetches the entry.
func (c *replica) sendAccepts(now smr.Time, rd *smr.Ready, i int) {
	p := &c.peers[i]
	for budget := maxReadyBytes; p.accepts.Len() > 0; {
		first := p.accepts.Front()
		if !c.awaited(i, first) {
			p.unsent -= p.accepts.Pop().size
			continue
		}
		if !p.link.Open() {
			return
		}
		if budget <= 0 {
			rd.More = true
			return
		}
		lo, n := first.slot, 1
		for size := first.size; n < p.accepts.Len() && size < p.link.Chunk(); n++ {
			r := p.accepts.At(n)
			if r.slot != lo+uint64(n) || !c.awaited(i, r) {
				break
			}
			size += r.size
		}
		body, next := c.pack(i, OpAccept, lo, lo+uint64(n)-1)
		kind := smr.Replication
		if c.at(lo).attempt.offeredTo.Has(i) {
			kind = smr.CatchUp // see resendNow
		}
		c.sendEntries(now, rd, i, kind, body)
		budget -= len(body)
		for slot := lo; slot < next; slot++ {
			r := p.accepts.Pop()
			p.unsent -= r.size
			p.ask(r)
			c.at(slot).attempt.offeredTo.Add(i)
		}
	}
}

// retransmit resends the requests that peer i has missed, as far as its link allows.
func (c *replica) retransmit(now smr.Time, rd *smr.Ready, i int) {
	p := &c.peers[i]
	if !p.repair || !p.link.Open() {
		return
	}
	p.repair = false
	p.missed = slices.DeleteFunc(p.missed, func(slot uint64) bool {
		return !c.unanswered(slot, i) || !c.at(slot).attempt.missed.Has(i)
	})
	c.gaps = c.gaps[:0]
	for _, slot := range p.missed {
		if c.beingFetched(now, slot) {
			continue
		}
		if n := len(c.gaps); n > 0 && c.gaps[n-1].Hi+1 == slot {
			c.gaps[n-1].Hi = slot
		} else if n < maxRepeat {
			c.gaps = append(c.gaps, flow.Range{Lo: slot, Hi: slot})
		} else {
			break
		}
	}
	p.link.Report(c.gaps)
	for budget := maxReadyBytes; budget > 0; {
		r, ok := p.link.NextRepair(now)
		if !ok {
			return
		}
		phase, hi := c.at(r.Lo).attempt.Phase, r.Lo
		for hi < min(r.Hi, r.Lo+uint64(c.page(i)/ItemSize)-1) && c.inPhase(hi+1, phase) {
			hi++
		}
		var body []byte
		if phase == roles.Accepting {
			var next uint64
			body, next = c.pack(i, OpAccept, r.Lo, hi)
			hi = next - 1
		} else {
			c.items = c.items[:0]
			for slot := r.Lo; slot <= hi; slot++ {
				c.items = AppendItem(c.items, Item{Op: OpPrepare, Slot: slot, Ballot: c.at(slot).attempt.Ballot})
			}
		}
		for slot := r.Lo; slot <= hi; slot++ {
			c.at(slot).attempt.repeated++
		}
		c.reached(probe.BasicRetransmitted)
		size := c.build(now, rd, i, smr.CatchUp, c.items, nil, body)
		p.link.Resend(now, size, flow.Range{Lo: r.Lo, Hi: hi})
		budget -= size
	}
}

// finishMessages completes the messages of this Ready to peer i. Only the last one gets the new
// echo, because an echo must not overtake the replies that it covers.
func (c *replica) finishMessages(i int) {
	p := &c.peers[i]
	if p.last == nil {
		return
	}
	p.header.echo = p.received
	p.header.flags = 0
	if p.unreplied.Len() > 0 {
		p.header.echo = *p.unreplied.Front()
	}
	if p.postponed > 0 || p.blocked.Len() > 0 {
		p.header.flags |= flagReplies
	}
	if p.prepares.Len() > 0 || p.accepts.Len() > 0 {
		p.header.flags |= flagRequests
	}
	p.header.put(p.last)
	p.last = nil

	for k := p.asked.Len() - 1; k >= 0 && p.asked.At(k).seq == unnumbered; k-- {
		p.asked.At(k).seq = p.link.Seq()
	}
	for p.asked.Len() > 0 && !c.awaited(i, p.asked.Front()) { // bounds the queue if the peer is down
		p.asked.Drop(1)
	}
}
