package mencius

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos/internal/roles"
)

const (
	// maxCopy is the size from which a message ends rather than being copied to make it contiguous.
	maxCopy = 4 << 10
	// skipRounds is how many skips may wait for a message that goes to a peer anyway (α in the paper).
	// They also wait no longer than a heartbeat interval (τ).
	skipRounds = 32
)

// output holds the buffers that a Ready refers to.
type output struct {
	life  uint32 // identifies this incarnation in messages; random and never 0
	heads []byte // of all messages and records
	body  body   // of the message being built
	bytes int    // of the bodies for the current peer

	resumeAt smr.Time // when pacing allows a message that it has held back

	spans []span       // scratch space
	gaps  []flow.Range // scratch space
}

func (o *output) reset() {
	o.heads = o.heads[:0]
	o.body.copies = o.body.copies[:0]
	o.resumeAt = smr.Never
}

// body collects the entries of one message. It refers to the in-memory log if they are adjacent there,
// and copies them otherwise.
type body struct {
	run
	copied bool
	copies []byte // of all messages of this Ready
}

// add appends an entry, unless the body would exceed limit. The first entry fits if limit is not 0.
func (b *body) add(e *entry, limit int) bool {
	if limit == 0 || (b.size > 0 && b.size+e.bytes() > limit) {
		return false
	}
	if !b.copied {
		if b.extend(e) {
			return true
		}
		if b.size >= maxCopy {
			return false
		}
		b.copied = true
		b.copies = append(b.copies, b.bytes()...)
	}
	b.copies = append(b.copies, e.encoded()...)
	b.size += e.bytes()
	return true
}

// moveTo makes the entries the body of f, and starts a new body.
func (b *body) moveTo(f *smr.Frame) {
	if end := len(b.copies); b.copied {
		f.Body = b.copies[end-b.size : end : end]
	} else {
		f.Body, f.Place = b.bytes(), b.place
	}
	b.run = run{}
	b.copied = false
}

// told is what the last reply to a peer has said. It decides when the peer needs another message.
type told struct {
	flags               flags
	echo                uint64
	acked, kept         uint64
	hidden, top, stored uint64
}

// hurry makes the next Ready send p a message, of the given kind or a more important one.
func (p *peer) hurry(kind smr.Kind) {
	p.urgent = true
	p.kind = min(p.kind, kind)
}

func (c *replica) hurryAll(kind smr.Kind) {
	for i := range c.peers {
		c.peers[i].hurry(kind)
	}
}

// sendMessages builds all outgoing messages.
func (c *replica) sendMessages(rd *smr.Ready) {
	for _, i := range c.others {
		p := &c.peers[i]
		c.out.bytes = 0
		for p.echoes.Len() > 0 && c.durable(p.echoes.Front().number) {
			p.echo = p.echoes.Pop()
		}
		if done := max(c.slots.released, p.header.commit); p.unsent <= done {
			p.unsent = max(p.unsent, min(c.after(c.self, done), c.hidden))
		}
		for q := range c.lanes {
			c.sendReport(rd, i, q)
			c.sendAccepts(rd, i, q)
		}
		if len(p.wants) > 0 {
			c.sendWanted(rd, i)
		}
		c.sendSuggestions(rd, i)
		c.sendReply(rd, i)
		needsSnapshot := p.header.flags&flagSnapshot != 0 && p.header.commit < c.slots.released
		if needsSnapshot && c.hears(i) {
			c.reached(probe.MenciusSnapshotWanted)
			rd.SnapshotTo = append(rd.SnapshotTo, p.id)
		}
	}
}

// pack sets sp.hi and fills the body with as many slots from sp.lo up to hi as suit the type of the span
// and fit in limit bytes. It reports whether there is at least one.
func (c *replica) pack(sp *span, hi uint64, limit int) bool {
	s := sp.lo
	for ; s <= hi; s += c.n {
		sl := c.slots.peek(s)
		var suits, noop bool
		switch sp.op {
		case opSuggest:
			noop = sl.chosen && sl.size == 0
			suits = noop || sl.ballot == c.lanes[c.self].first
		case opLearn:
			suits = sl.chosen
			noop = sl.size == 0
		case opPromise:
			noop = !sl.exists()
			suits = !noop || sl.ballot == sp.other
		}
		if !suits {
			break
		}
		if !noop && !c.out.body.add(&sl.entry, limit) {
			break
		}
	}
	sp.hi = c.before(s)
	return s > sp.lo
}

// packOwn packs the next slots of this replica that p has not been sent. It passes over the slots that
// only a revocation can resolve.
func (c *replica) packOwn(p *peer, limit int) (sp span, ok bool) {
	for ; p.unsent < c.hidden; p.unsent += c.n {
		sp = span{op: opSuggest, lo: p.unsent}
		if c.pack(&sp, c.hidden-1, limit) {
			p.unsent = sp.hi + c.n
			return sp, true
		}
		if c.slots.peek(p.unsent).ballot == c.lanes[c.self].first { // It does not fit.
			break
		}
	}
	return sp, false
}

// sendSuggestions sends peer i the new suggestions and the skips between them, as far as its window allows.
func (c *replica) sendSuggestions(rd *smr.Ready, i int) {
	p := &c.peers[i]
	for p.unsent <= c.lastValue && p.header.flags&flagFull == 0 && c.maySend(rd, i) {
		sp, ok := c.packOwn(p, p.link.Chunk())
		if !ok {
			return
		}
		kind, role := smr.Replication, numbered
		if c.hasValue(sp.lo, min(sp.hi, p.backlog)) { // Old skips may precede a new value.
			kind = smr.CatchUp
		}
		if !p.asked { // Otherwise a reply must list wants, for which there may be no room.
			role |= reply
		}
		p.link.Send(c.now, c.build(rd, i, kind, role, sp))
	}
}

// hasValue reports whether the lane of slot lo has a value in a slot from lo to hi.
func (c *replica) hasValue(lo, hi uint64) bool {
	for s := lo; s <= hi; s += c.n {
		if c.slots.peek(s).size > 0 {
			return true
		}
	}
	return false
}

// sendReport sends peer i the accepted proposals of lane q that its prepare has asked for.
func (c *replica) sendReport(rd *smr.Ready, i, q int) {
	l, p := &c.lanes[q], &c.peers[i]
	d := &l.duty
	if d.to != i || d.asked == 0 || !c.durable(l.promiseN) {
		return
	}
	if d.unreported <= min(d.asked, c.commit) { // The header tells the peer that these slots are chosen.
		d.unreported = c.after(q, c.commit)
		p.hurry(smr.Election)
	}
	for d.unreported <= d.asked && c.maySend(rd, i) {
		sp := span{op: opPromise, lo: d.unreported, ballot: l.promised}
		if sl := c.slots.peek(sp.lo); !sl.exists() {
			sp.other = sl.ballot
		}
		c.pack(&sp, d.asked, p.link.Chunk())
		if c.out.body.size > 0 {
			c.noteTransfer(q)
		}
		d.unreported = sp.hi + c.n
		d.lastReport = p.link.Send(c.now, c.build(rd, i, smr.Election, numbered, sp))
	}
}

// sendAccepts is phase 2a of a revocation in lane q. If peer i has echoed all of it without accepting
// all of it, the rest is sent again.
func (c *replica) sendAccepts(rd *smr.Ready, i, q int) {
	r, p := &c.lanes[q].revocation, &c.peers[i]
	if r.Phase != roles.Accepting {
		return
	}
	at := &r.peers[i]
	if at.unsent > at.unanswered && p.link.Echo() >= at.seq && c.now >= at.retryAt {
		c.reached(probe.MenciusRequestRepeated)
		at.repeatBelow = max(at.repeatBelow, at.unsent)
		at.unsent = at.unanswered
	}
	for at.unsent <= r.hi && c.maySend(rd, i) {
		sp := span{op: opAccept, lo: at.unsent, ballot: r.Ballot}
		for ; at.unsent <= r.hi; at.unsent += c.n {
			if e := &c.planned(r, at.unsent).entry; e.size > 0 && !c.out.body.add(e, p.link.Chunk()) {
				break
			}
		}
		sp.hi = at.unsent - c.n
		kind := smr.Replication
		if sp.lo < at.repeatBelow {
			kind = smr.CatchUp
		}
		at.seq = p.link.Send(c.now, c.build(rd, i, kind, numbered, sp))
		at.retryAt = c.now + c.cfg.Heartbeat
	}
}

// appendVotes appends the messages of revocations in lane q that have no entries and are due for peer i.
func (c *replica) appendVotes(spans []span, i, q int) []span {
	l, p := &c.lanes[q], &c.peers[i]
	r, d := &l.revocation, &l.duty
	if r.unposted.Has(i) {
		r.unposted.Remove(i)
		spans = append(spans, r.notice)
		p.hurry(smr.Replication)
	}
	if d.rejected.Has(i) && c.durable(l.promiseN) {
		d.rejected.Remove(i)
		spans = append(spans, span{op: opReject, lo: uint64(q + 1), hi: c.upTo(q, l.through), ballot: l.promised})
		p.hurry(smr.Election)
	}
	if d.ackDue && d.to == i && c.durable(d.number) {
		d.ackDue = false
		spans = append(spans, span{op: opAccepted, lo: d.lo, hi: d.hi, ballot: l.promised})
		p.hurry(smr.Replication)
	}
	if r.Phase != roles.Preparing || !r.voted {
		return spans
	}
	if r.Promises.Has(i) || p.header.flags&flagNonVoter != 0 {
		return spans
	}
	if at := &r.peers[i]; p.link.Echo() >= at.seq && c.now >= at.retryAt {
		if at.seq != 0 {
			c.reached(probe.MenciusRequestRepeated)
		}
		at.seq = p.link.Seq() + 1
		at.retryAt = c.now + c.cfg.Heartbeat
		p.probeAt = c.now
		spans = append(spans, span{op: opPrepare, lo: max(at.unanswered, r.lo), hi: r.hi, ballot: r.Ballot})
		p.hurry(smr.Election)
	}
	return spans
}

// sendReply sends peer i a message without entries if it needs one. That may be an acknowledgement, a
// notice, a heartbeat or a step of a revocation. Pending skips go with it.
func (c *replica) sendReply(rd *smr.Ready, i int) {
	const roomForVotes = maxSpans - flow.MaxGaps - 2 - 4 // the wants, one more of them, a skip, and one lane
	p, spans := &c.peers[i], c.out.spans[:0]
	for q := range c.lanes {
		if len(spans) > roomForVotes {
			rd.More = true
			break
		}
		spans = c.appendVotes(spans, i, q)
	}
	if !c.needsReply(i) {
		return
	}
	if p.asked { // appendWants limits the length of the slice that it is given.
		spans = append(spans, c.appendWants(spans[len(spans):], i)...)
	}
	if sp, ok := c.packOwn(p, 0); ok {
		spans = append(spans, sp)
		if p.unsent < c.hidden && p.unsent > c.lastValue { // More skips follow after a gap.
			defer p.hurry(p.kind)
			rd.More = true
		}
	}
	c.out.spans = spans
	if c.now >= p.probeAt {
		p.link.Send(c.now, c.build(rd, i, p.kind, reply|numbered, spans...))
	} else {
		c.build(rd, i, p.kind, reply, spans...)
	}
}

// needsReply reports whether peer i needs a message now.
func (c *replica) needsReply(i int) bool {
	p := &c.peers[i]
	if t := &p.told; c.hears(i) {
		skipped := c.hidden - t.hidden
		noticeDue := c.lastKept > t.kept
		muchStored := c.stored-t.stored > uint64(c.cfg.Inflight/4)
		skipsDue := skipped > skipRounds*c.n || (skipped > 0 && (c.relayed || muchStored))
		if noticeDue || skipsDue {
			p.hurry(smr.Replication)
		}
		if skipped > 0 && c.cfg.AnnouncesCommits() { // The peer cannot apply later slots without the skips.
			p.hurry(smr.Heartbeat)
		}
		if c.top > t.top && c.mayMiss(i, c.top) {
			p.hurry(smr.Replication)
		}
	}
	return p.urgent || c.now >= p.probeAt || p.echo.seq != p.told.echo || c.flagsFor(i) != p.told.flags
}

// mayMiss reports whether slot s belongs to a third replica, from which peer i may not hear of it.
func (c *replica) mayMiss(i int, s uint64) bool {
	q := c.ownerOf(s)
	return q != i && q != c.self && !c.peers[i].header.prompt.Has(q)
}

// flagsFor returns the flags that describe this replica to peer i.
func (c *replica) flagsFor(i int) flags {
	return flagActive.when(c.active) | flagNonVoter.when(c.cfg.NonVoter) | flagHung.when(c.hung) |
		flagHears.when(c.hears(i)) | flagFull.when(c.behind || c.full(i)) |
		flagSnapshot.when(c.needsSnapshot && c.helper == i)
}

// role says how a message takes part in flow control.
type role uint8

const (
	// A numbered message is echoed at once, so it measures the link. Others are not, or the echoes would
	// never end. The caller of build must pass a numbered message to the link.
	numbered role = 1 << iota
	// A reply echoes the peer's last message and lists all slots that this replica wants from it.
	reply
)

// build adds a message for peer i with the packed body to rd, and returns its size.
func (c *replica) build(rd *smr.Ready, i int, kind smr.Kind, role role, spans ...span) int {
	p, l := &c.peers[i], &c.lanes[i]
	h := header{
		flags: c.flagsFor(i), life: c.out.life, seq: p.link.Seq(),
		released: c.slots.released, commit: c.commit, top: c.top,
		through: l.through, accepted: l.acked,
		prompt: c.prompt, vouched: c.vouched,
	}
	if !c.cfg.NonVoter {
		h.sent = c.before(p.unsent)
		h.voided = c.voided
		h.known = c.before(c.lanes[c.self].open)
		if h.known > c.synced.reserved { // After a crash, this replica may suggest values in later slots.
			h.known = c.upTo(c.self, c.synced.reserved)
		}
	}
	if role&numbered != 0 {
		h.seq++
		p.probeAt = c.now + c.cfg.Heartbeat
	}
	if role&reply != 0 {
		h.echoLife = p.header.life
		h.echo = p.echo.seq
		h.held = c.now - p.echo.arrived
		was := p.told
		p.told = told{
			flags: h.flags, echo: p.echo.seq, acked: l.acked, kept: c.lastKept,
			hidden: c.hidden, top: c.top, stored: c.stored,
		}
		p.urgent = false
		p.kind = smr.Heartbeat
		h.flags |= flagAck.when(l.acked > was.acked) | flagNotice.when(c.lastKept > was.kept)
	}
	h.flags |= flagBlocked.when(c.detector.Blocked()) // It changes too often to be worth a message of its own.
	start := len(c.out.heads)
	c.out.heads = appendSpans(appendHeader(c.out.heads, &h), spans)
	f := smr.Frame{To: p.id, Kind: kind, Head: c.out.heads[start:len(c.out.heads):len(c.out.heads)]}
	c.out.body.moveTo(&f)
	rd.Frames = append(rd.Frames, f)
	c.out.bytes += len(f.Body)
	size := len(f.Head) + len(f.Body)
	c.pacer.Sent(c.now, i, size)
	return size
}
