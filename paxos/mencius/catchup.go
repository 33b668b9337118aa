package mencius

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
)

// maxScan limits the slots of one lane that are examined for one list of wants.
const maxScan = 2048

// catchUp decides where to get the slots that this replica lacks. Each lane has at most one source at a
// time, so that nothing arrives twice. Every reply to that peer lists the missing slots (see opWant),
// and the peer sends those that it has, now or as soon as it learns them.
type catchUp struct {
	helper        int  // the peer to ask if the usual source is of no use, or nobody
	needsSnapshot bool // the helper no longer has a slot that this replica lacks

	waiting   bool     // there are slots beyond the commit index ...
	waitingAt smr.Time // ... and it has not moved since this time
	stalled   bool     // that is longer than an entry should take
}

// chooseSources updates the source of each lane.
func (c *replica) chooseSources() {
	if !c.waiting {
		c.waitingAt = c.now
	}
	c.waiting = c.top > c.commit
	expected := c.cfg.Heartbeat + c.slowest + c.detector.EntryTime()
	overdue := c.now-c.waitingAt > 2*expected
	c.stalled = c.waiting && (c.behind || overdue)
	c.needsSnapshot = false
	for i := range c.peers {
		c.peers[i].asked = false
	}
	for q := range c.lanes {
		l := &c.lanes[q]
		source := c.sourceOf(q)
		if source != nobody {
			p := &c.peers[source]
			p.asked = true
			if source != l.source {
				p.hurry(smr.CatchUp)
			}
		}
		l.source = source
	}
}

// sourceOf returns the peer to ask for slots of lane q, or nobody. Normally that is the owner, and only
// for slots that it would not send otherwise.
func (c *replica) sourceOf(q int) int {
	l := &c.lanes[q]
	canWait := l.open > c.applied+c.n
	if c.diskFull() || (c.full(q) && canWait) {
		return nobody
	}
	source := nobody
	switch {
	case c.stalled && c.chooseHelper() && l.open <= c.peers[c.helper].header.commit:
		source = c.helper
	case c.serves(q):
		if c.firstMissing(q) > c.requestLimit(q) {
			return nobody
		}
		source = q
	case q == c.self && !c.cfg.NonVoter:
		if l.open > max(c.recovered, c.revoked) || l.open > c.top {
			return nobody
		}
	case c.trusted.Has(q):
		source = c.relayFor(q)
	case l.open > c.top:
		return nobody
	}
	if source == nobody && c.designatedRevoker != nobody && c.connected(c.designatedRevoker) {
		source = c.designatedRevoker
	}
	if source != nobody && c.peers[source].header.released < l.open {
		return source
	}
	switch {
	case !c.chooseHelper():
		return nobody
	case c.peers[c.helper].header.released >= l.open:
		c.needsSnapshot = true
		return nobody
	}
	return c.helper
}

// serves reports whether the owner of lane q keeps this replica up to date.
func (c *replica) serves(q int) bool {
	return c.connected(q) && c.prompt.Has(q) && c.peers[q].header.flags&flagActive != 0
}

// relayFor returns a peer that hears the owner of lane q and can pass on its slots, or nobody.
func (c *replica) relayFor(q int) int {
	for i := range c.peers {
		if c.prompt.Has(i) && c.connected(i) && c.peers[i].header.vouched.Has(q) {
			c.reached(probe.MenciusRelayed)
			return i
		}
	}
	return nobody
}

// chooseHelper updates the helper, and reports whether there is one. It changes only for a better peer,
// because a snapshot transfer would otherwise start again.
func (c *replica) chooseHelper() bool {
	best := 0
	if c.helper != nobody {
		best = c.usefulness(c.helper)
	}
	for i := range c.peers {
		if u := c.usefulness(i); u > best {
			c.helper = i
			best = u
		}
	}
	if best == 0 {
		c.helper = nobody
	}
	return best > 0
}

// usefulness rates peer i as a helper. It is 0 if the peer cannot be asked.
func (c *replica) usefulness(i int) (u int) {
	if !c.connected(i) {
		return 0
	}
	h := &c.peers[i].header
	u = 1
	if h.commit > c.commit {
		u += 4
	}
	if c.prompt.Has(i) {
		u += 2
	}
	if h.released <= c.commit {
		u++
	}
	return u
}

// requestLimit returns the slot up to which the owner of lane q may be asked. Slots that it has not sent
// yet normally arrive without a request. It sends none while the lane is full, however, and the lane may
// be full of later entries that cannot be applied without them.
func (c *replica) requestLimit(q int) uint64 {
	hi := c.peers[q].header.sent
	if c.full(q) {
		hi = max(hi, c.lanes[q].known)
	}
	return min(hi, c.limit())
}

// missing reports whether the owner of lane l must send slot s again, given that it has sent it once.
// It need not if the slot waits for a notice, or if a suggestion would be refused.
func (c *replica) missing(l *lane, s uint64) bool {
	sl := c.slots.peek(s)
	acceptable := sl.ballot == 0 && s > l.through
	return !sl.chosen && (s <= l.known || acceptable)
}

// firstMissing returns the first slot of lane q that is missing, or a slot that its owner has not sent.
func (c *replica) firstMissing(q int) uint64 {
	l := &c.lanes[q]
	if l.open <= l.known {
		return l.open
	}
	l.filled = max(l.filled, l.open)
	for sent := min(c.peers[q].header.sent, c.limit()); l.filled <= sent && !c.missing(l, l.filled); {
		l.filled += c.n
	}
	return l.filled
}

// appendWants appends the slots that this replica wants from peer i.
func (c *replica) appendWants(spans []span, i int) []span {
	lanes := 0
	for q := range c.lanes {
		if c.lanes[q].source == i {
			lanes++
		}
	}
	// The lane that holds up the commit index must get its turn, however many lanes there are.
	blocking := c.ownerOf(c.commit + 1)
	for q := range c.lanes {
		if c.lanes[q].source == i && (q == blocking || len(spans) < flow.MaxGaps) {
			spans = c.appendLaneWants(spans, q, max(flow.MaxGaps/lanes, 1))
		}
	}
	return spans
}

// appendLaneWants appends up to most ranges of slots of lane q.
func (c *replica) appendLaneWants(spans []span, q, most int) []span {
	l := &c.lanes[q]
	lo, hi := l.open, c.limit()
	fromOwner := l.source == q && c.serves(q)
	if fromOwner {
		lo, hi = c.firstMissing(q), c.requestLimit(q)
	}
	end := len(spans) + most
	for s, extends := lo, false; s <= min(hi, lo+maxScan*c.n); s += c.n {
		lacks := !c.slots.peek(s).chosen
		if fromOwner {
			lacks = c.missing(l, s)
		}
		switch {
		case lacks && extends:
			spans[len(spans)-1].hi = s
		case lacks && len(spans) == end:
			return spans
		case lacks:
			spans = append(spans, span{op: opWant, lo: s, hi: s})
		}
		extends = lacks
		if lacks && s > c.slots.end { // All further slots are empty too.
			spans[len(spans)-1].hi = c.upTo(q, hi)
			break
		}
	}
	return spans
}

// rangeOf places slots of lane q in the single sequence that a flow.Link keeps track of.
func rangeOf(q int, lo, hi uint64) flow.Range {
	return flow.Range{Lo: uint64(q)<<laneShift | lo, Hi: uint64(q)<<laneShift | hi}
}

// sendWanted sends a peer the slots that it lacks and that are not in flight, as far as the window allows.
func (c *replica) sendWanted(rd *smr.Ready, i int) {
	p := &c.peers[i]
	gaps := c.out.gaps[:0]
	for _, w := range p.wants {
		q := c.ownerOf(w.lo)
		end := c.lanes[q].open
		if q == c.self && end > max(c.recovered, c.revoked) { // All open slots are suggestions.
			end = max(end, p.unsent)
		}
		if w.lo > c.slots.released && w.lo < end {
			gaps = append(gaps, rangeOf(q, w.lo, min(w.hi, end-1)))
		}
	}
	c.out.gaps = gaps
	p.link.Report(gaps)
	for c.maySend(rd, i) {
		r, ok := p.link.NextRepair(c.now)
		if !ok {
			return
		}
		const slotMask = 1<<laneShift - 1
		q, sp := int(r.Lo>>laneShift), span{op: opLearn, lo: r.Lo & slotMask}
		if sp.lo >= c.lanes[q].open {
			sp.op = opSuggest
		}
		if !c.pack(&sp, r.Hi&slotMask, p.link.Chunk()) {
			return
		}
		c.reached(probe.MenciusRetransmitted)
		p.backlog = c.commit
		p.link.Resend(c.now, c.build(rd, i, smr.CatchUp, numbered, sp), rangeOf(q, sp.lo, sp.hi+c.n-1))
	}
}
