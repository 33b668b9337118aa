package multi

import (
	"bytes"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// acceptor is the acceptor state of this replica. One promise covers all slots. The ballot accepted
// in each slot is stored with the slot's entry in the in-memory log.
type acceptor struct {
	promised      roles.Ballot // applies to every slot, and only grows
	promiseNumber uint64       // the Ready that logged promised; 0 if not yet logged
	earlier       support      // the leases that this acceptor may have supported before it raised its promise
	promiseReply  promiseReply // phase 1 with the current candidate
	following     following    // phase 2 with the current leader
}

// promiseReply is the reply to a candidate's prepare. It is sent in pages, because the accepted
// entries may not fit in one message.
type promiseReply struct {
	to     int            // the candidate's position in cfg.Peers
	ballot roles.Ballot   // pages are sent only while this is the promised ballot
	next   uint64         // the lowest slot not yet reported
	have   [maxSpans]span // the first n elements list what the candidate already holds
	n      int            // at most maxSpans
	due    bool           // pages are waiting to be sent
	behind bool           // the candidate needs a snapshot first
	burst  burst          // kept across the prepares of one ballot
}

// burst describes the pages of a promise that were last sent together. Pages are numbered, and a
// prepare echoes the highest number that has arrived. The next burst waits for that echo, so no
// entry is sent again while it is merely queued.
type burst struct {
	seq      uint64   // the number of the last page sent in this ballot
	end      uint64   // the number of the last page of the burst; 0 if it has left the network or had no entries
	size     int      // the limit on the bytes of a burst; 0 before the first one
	sentAt   smr.Time // when the burst was sent
	probedAt smr.Time // when the burst or the last probe was sent
	reduced  bool     // size began at peer.retryBurst, and also limits each page
}

// following is the acceptor's side of phase 2 under one leader. The slots up to base were chosen
// before the leader's ballot, so they need no acknowledgement.
type following struct {
	ballot     roles.Ballot // the leader's ballot; 0 if no leader was heard since the start
	base       uint64       // the leader's commit index when it was elected; constant within ballot
	frontier   uint64       // each slot in (base, frontier] is durable, and is accepted in ballot or known to be chosen
	received   uint64       // like frontier, but the slots need not be durable
	top        uint64       // the highest slot accepted in ballot
	outOfOrder uint64       // slots in (frontier, outOfOrder] may have arrived out of order
	replicated uint64       // the highest slot accepted from a message that counts as replication
	sent       uint64       // the highest slot that the leader reports having sent
	notice     uint64       // the highest commit index that the leader has announced
	echo       uint64       // the highest sequence number received from the leader
	repliedAt  smr.Time     // when we last replied to the leader

	newlyDurable bool // entries have become durable since the last acknowledgement
	heartbeatDue bool // a heartbeat needs a reply
	replyDue     bool // a duplicate or dropped accept, a gap or a learn message needs a reply
}

// at returns the acceptor state of one instance.
func (m *MultiPaxos) at(s uint64) roles.Acceptor {
	a := roles.Acceptor{}
	if slot := m.win.At(s); slot != nil {
		a.Accepted = roles.Ballot(slot.Ballot)
		a.Promised = a.Accepted
	}
	return a.Within(m.promised)
}

// promise raises the promise for all slots. The next Ready logs it.
func (m *MultiPaxos) promise(b roles.Ballot) {
	if b > m.promised {
		m.earlier = support{m.promised, m.heardAt}
		m.promised = b
		m.promiseNumber = 0
	}
}

// promiseDurable reports whether the promise is durable, so that a message may reveal it.
func (m *MultiPaxos) promiseDurable() bool {
	return m.promised == 0 || m.isDurable(m.promiseNumber)
}

// stepPrepare is phase 1b for all slots from in.slot onward.
func (m *MultiPaxos) stepPrepare(now smr.Time, pos int, in *message) {
	if m.cfg.NonVoter {
		return // a non-voter neither promises nor rejects
	}
	p := &m.peers[pos]
	log := roles.Acceptor{Promised: m.promised}
	if !log.Prepare(in.ballot) {
		m.reached(probe.MultiPrepareRejected)
		p.rejected = in.ballot
		return
	}
	if in.slot == 0 {
		return
	}
	if f := &m.following; m.cfg.Reconfigures && in.ballot == f.ballot && in.slot <= f.sent {
		return // the leader has since proposed in this slot, so it needs no reply
	}
	if m.withholds(now, in) {
		return // a leader may be serving reads under a lease; the candidate will ask again
	}
	if in.ballot > m.promised {
		m.promise(in.ballot)
		m.becomeFollower(now, m.successor(in.ballot))
		// Give the candidate a full election timeout, but only once. Otherwise a series of
		// candidates that cannot win would keep this replica, which perhaps can, from ever
		// campaigning.
		if !m.yielded {
			m.timer.Restart(now)
		}
		m.yielded = true
	} else {
		m.reached(probe.MultiPrepareRepeated)
		if in.slot > m.promiseReply.next { // the candidate is making progress; a plain repetition does not count
			m.timer.Restart(now)
		}
	}
	behind := m.promiseReply.ballot == in.ballot && m.promiseReply.behind && in.slot < m.win.First()
	var b burst
	if m.promiseReply.ballot == in.ballot {
		b = m.promiseReply.burst
	}
	if in.other < b.end {
		m.promiseReply.due = now-b.probedAt >= m.cfg.Heartbeat/2
		return
	}
	if b.end != 0 && now-b.sentAt < m.cfg.ElectionMin/2 {
		b.size = min(2*b.size, p.link.Window())
	}
	b.seq = max(b.seq, in.other) // after a restart, the numbers continue from the echo
	b.end = 0
	m.promiseReply = promiseReply{to: pos, ballot: in.ballot, next: in.slot, n: len(in.spans), due: true, behind: behind, burst: b}
	copy(m.promiseReply.have[:], in.spans)
}

// mustReport reports whether the promise must include slot s. It must if the slot holds a proposal
// numbered higher than the candidate's own there. The candidate would not adopt any other.
func (m *MultiPaxos) mustReport(pl *promiseReply, s uint64) bool {
	slot := m.win.At(s)
	if slot == nil {
		return false
	}
	return ballotIn(pl.have[:pl.n], s) < roles.Ballot(slot.Ballot)
}

// firstBurst is the size of the first burst of a promise, in messages of the largest size that the
// link allows.
const firstBurst = 4

// A candidate that gives up its ballot ignores the pages that are still on their way. If the link is much slower than
// it seems, they delay those of its next ballot until it gives up that one too, and so on forever. The first burst
// after a failed campaign is therefore smaller by retryDivisor, down to leastBurst bytes.
const retryDivisor, leastBurst = 4, 2 << 10

// begin prepares b for a burst to p, and returns the limit on the size of a page.
func (b *burst) begin(now smr.Time, p *peer) (page int) {
	b.sentAt = now
	usual := min(firstBurst*p.link.Chunk(), p.link.Window())
	if b.size == 0 && p.retryBurst != 0 && p.retryBurst < usual {
		b.size, b.reduced = p.retryBurst, true
	}
	if b.reduced {
		return min(p.link.Chunk(), b.size)
	}
	b.size = max(b.size, usual)
	return p.link.Chunk()
}

// sendPromise sends one burst of pages, after which the candidate asks for the rest. If a burst is
// still in flight, it sends only an empty page as a probe. Once the candidate echoes the probe, the
// burst has either arrived or been lost.
func (m *MultiPaxos) sendPromise(now smr.Time, rd *smr.Ready) {
	pl := &m.promiseReply
	if !pl.due || pl.ballot != m.promised || !m.promiseDurable() {
		return
	}
	pl.due = false
	candidate := &m.peers[pl.to]
	to := candidate.id
	b := &pl.burst
	head := message{typ: msgPromise, ballot: pl.ballot, known: m.commit}
	b.probedAt = now
	if b.end != 0 {
		b.seq++
		head.flags = flagMore
		head.slot = pl.next
		head.last = pl.next - 1
		head.other = b.seq
		m.send(rd, to, smr.Election, &head, nil, nil)
		return
	}
	if pl.next < m.win.First() {
		m.reached(probe.MultiPromiseBehind)
		pl.behind = true
		head.flags = flagBehind
		head.slot = pl.next
		head.last = m.win.First()
		m.send(rd, to, smr.Election, &head, nil, nil)
		return
	}
	pl.behind = false
	page := b.begin(now, candidate)
	for sent := 0; ; {
		b.seq++
		head.other = b.seq
		lo := pl.next
		for lo <= m.win.Last() && !m.mustReport(pl, lo) {
			lo++
		}
		head.slot = pl.next
		if lo > m.win.Last() {
			head.flags = flagFinal
			head.last = max(m.win.Last(), pl.next-1)
			m.send(rd, to, smr.Election, &head, nil, nil)
			return
		}
		hi := lo
		for hi < m.win.Last() && m.mustReport(pl, hi+1) {
			hi++
		}
		run, next := m.win.Run(lo, hi, page)
		sent += len(run)
		if smaller := b.size / retryDivisor; sent > smaller {
			candidate.retryBurst = max(smaller, leastBurst)
		}
		b.end = b.seq
		head.last = next - 1
		pl.next = next
		switch {
		case next > m.win.Last():
			head.flags = flagFinal
		case sent >= b.size:
			m.reached(probe.MultiPromisePaged)
			head.flags = flagMore
		}
		m.send(rd, to, smr.Election, &head, nil, run)
		if head.flags != 0 {
			return
		}
	}
}

// stepAccept is phase 2b for every entry in the message, even if earlier slots are missing. The
// message also serves as the leader's heartbeat and commit notice.
func (m *MultiPaxos) stepAccept(now smr.Time, p *peer, in *message) error {
	if in.ballot < m.promised {
		m.reached(probe.MultiAcceptRejected)
		p.rejected = in.ballot
		return nil
	}
	for i := range in.entries {
		if e := &in.entries[i]; e.Index > m.commit && m.contradicts(e, false) {
			return codec.Malformed("%v: the value for slot %d contradicts the local log", in.typ, e.Index)
		}
	}
	m.follow(now, p.id, in)
	p.retryBurst = 0 // Its campaign has succeeded.
	f := &m.following
	if len(in.entries) == 0 {
		f.heartbeatDue = true
	}
	m.acceptHeld(in)
	fresh := false
	for i := range in.entries {
		e := &in.entries[i]
		if e.Index <= m.commit {
			continue
		}
		a := m.at(e.Index)
		if a.Accepted == in.ballot {
			continue
		}
		if !a.Accept(in.ballot) {
			panic("paxos: the local acceptor rejected the ballot of its leader")
		}
		if !m.accept(e) {
			m.reached(probe.MultiAcceptNoRoom)
			break // no room: drop the remaining entries
		}
		fresh = true
		m.noteAccepted(e.Index, in)
	}
	m.advanceReceived()
	f.notice = max(f.notice, in.known)
	if in.flags&flagSettled != 0 {
		m.settled = max(m.settled, in.known)
	}
	if in.wanted != allWanted {
		m.unwanted = max(m.unwanted, in.known-uint64(in.wanted))
	}
	m.applyNotice()
	noneAccepted := len(in.entries) > 0 && !fresh
	if noneAccepted {
		m.reached(probe.MultiAcceptRepeated)
	}
	if noneAccepted || f.received < f.sent {
		f.replyDue = true
	}
	return nil
}

// follow recognizes the sender of a valid accept or heartbeat as the leader.
func (m *MultiPaxos) follow(now smr.Time, id smr.NodeID, in *message) {
	m.promise(in.ballot)
	if m.role != smr.Follower || m.leader != id {
		m.becomeFollower(now, id)
	}
	if m.followed != in.ballot {
		m.followed = in.ballot
		m.event(now, smr.Following, in.ballot, id)
	}
	m.heardLeader(now)
	f := &m.following
	if f.ballot != in.ballot {
		*f = following{ballot: in.ballot, base: in.slot, frontier: in.slot, received: in.slot, top: max(in.slot, m.commit), repliedAt: now}
	}
	f.sent = max(f.sent, in.last)
	f.echo = max(f.echo, in.other)
	m.promiseReply.behind = false // a candidate that has become leader no longer needs a snapshot
}

// heardLeader records a message from the current leader.
func (m *MultiPaxos) heardLeader(now smr.Time) {
	m.timer.Restart(now)
	m.heardAt = now
	m.yielded = false
}

// acceptHeld accepts proposals that the leader has sent by reference. The leader proposes the value
// that the span's ballot proposed, and equal ballots in the same slot imply equal values.
func (m *MultiPaxos) acceptHeld(in *message) {
	for _, sp := range in.spans {
		for s := max(sp.lo, m.commit+1); s <= min(sp.hi, m.win.Last()); s++ {
			if m.at(s).Accepted == sp.ballot {
				m.reaccept(s, in.ballot)
				m.noteAccepted(s, in)
			}
		}
	}
}

// noteAccepted records that slot s of a message was accepted in the leader's ballot.
func (m *MultiPaxos) noteAccepted(s uint64, in *message) {
	f := &m.following
	if s != f.top+1 {
		m.reached(probe.MultiAcceptOutOfOrder)
		f.outOfOrder = max(f.outOfOrder, f.top, s)
	}
	f.top = max(f.top, s)
	if in.flags&flagBehind == 0 {
		f.replicated = max(f.replicated, s)
	}
}

// accept stores an entry in the in-memory log under the entry's ballot. It returns false if there
// is no room. Accepting the same value under a higher ballot needs no extra room.
func (m *MultiPaxos) accept(e *window.Encoded) bool {
	if slot := m.win.At(e.Index); slot != nil {
		if slot.Number != replayed {
			m.overwritten = max(m.overwritten, slot.Number)
		}
		if m.sameValue(e, slot) {
			m.reached(probe.MultiAcceptSameValue)
			m.reaccept(e.Index, roles.Ballot(e.Ballot))
			return true
		}
		m.reached(probe.MultiAcceptOverwrites)
	}
	return m.put(0, e) != nil
}

// contradicts reports whether a received entry conflicts with the local one in a way that Paxos
// rules out, which means that the message is corrupt. A ballot proposes one value per slot, and
// every ballot above that of a chosen proposal proposes the chosen value (P2b). The argument chosen
// is true if the sender claims that the entry is chosen.
func (m *MultiPaxos) contradicts(e *window.Encoded, chosen bool) bool {
	slot := m.win.At(e.Index)
	if slot == nil || m.sameValue(e, slot) {
		return false
	}
	switch {
	case slot.Ballot > e.Ballot:
		return chosen
	case slot.Ballot < e.Ballot:
		return slot.X.chosen
	}
	return true // One ballot has proposed two values.
}

func (m *MultiPaxos) sameValue(e *window.Encoded, slot *window.Slot[slotState]) bool {
	sameHeader := slot.Sum == e.Sum && slot.Size() == len(e.Data) && slot.Membership == e.Membership
	return sameHeader && bytes.Equal(m.win.Data(e.Index), e.Data)
}

// reaccept changes the ballot of slot s and keeps its value.
func (m *MultiPaxos) reaccept(s uint64, b roles.Ballot) {
	m.win.SetBallot(s, uint64(b))
	m.win.At(s).X.learner = roles.Learner{}
	m.markDirty(s)
}

// advanceReceived advances following.received over the slots that have arrived.
func (m *MultiPaxos) advanceReceived() {
	f := &m.following
	f.received = max(f.received, m.commit)
	for {
		slot := m.win.At(f.received + 1)
		if slot == nil || roles.Ballot(slot.Ballot) != f.ballot {
			return
		}
		f.received++
	}
}

// advanceFrontier advances following.frontier over the slots that are durable and are either
// accepted in the leader's ballot or known to be chosen. It reports whether the frontier moved.
func (m *MultiPaxos) advanceFrontier() (moved bool) {
	f := &m.following
	before := f.frontier
	f.frontier = max(f.frontier, m.win.First()-1) // released slots were applied and durable
	for {
		s := f.frontier + 1
		slot := m.win.At(s)
		if slot == nil || !m.isDurable(slot.Number) {
			break
		}
		if roles.Ballot(slot.Ballot) != f.ballot && s > m.commit {
			break
		}
		f.frontier = s
	}
	return f.frontier != before
}

// sendAccepted sends the leader one acknowledgement for all accepts and heartbeats since the last
// one. While a write is pending, it still replies once per heartbeat interval, so that the leader
// does not mistake a slow disk for a dead peer.
func (m *MultiPaxos) sendAccepted(now smr.Time, rd *smr.Ready) {
	f := &m.following
	hasLeader := m.leader != smr.None && f.ballot == m.promised
	if m.role != smr.Follower || !hasLeader || !m.promiseDurable() {
		return
	}
	if now >= m.hangsAt() {
		f.repliedAt = now
		return
	}
	replicating := f.replicated > f.frontier
	moved := m.advanceFrontier()
	spans := m.spanBuf[:0]
	if f.frontier < f.outOfOrder {
		spans = m.spansWhere(f.frontier+1, m.win.Last(), func(slot *window.Slot[slotState]) bool {
			return roles.Ballot(slot.Ballot) == f.ballot && m.isDurable(slot.Number)
		})
		if f.newlyDurable && len(spans) > 0 {
			moved = true
		}
	}
	f.newlyDurable = false
	var kind smr.Kind
	switch {
	case moved && replicating:
		kind = smr.Replication
	case moved, f.replyDue:
		kind = smr.CatchUp
	case f.heartbeatDue, now >= m.keepAliveAt():
		kind = smr.Heartbeat
	default:
		return
	}
	f.heartbeatDue = false
	f.replyDue = false
	f.repliedAt = now
	head := message{typ: msgAccepted, ballot: f.ballot, slot: f.frontier, known: m.commit, other: f.echo}
	if m.cfg.NonVoter {
		head.flags = flagNonVoter
	}
	if !m.commitLogged() {
		head.flags |= flagUnlogged
	}
	accepted := len(spans)
	spans = m.appendGaps(spans, min(flow.MaxGaps, max(1, (m.cfg.MaxFrame-headSize)/spanSize-accepted)))
	head.last = uint64(len(spans) - accepted)
	m.send(rd, m.leader, kind, &head, spans, nil)
}

// keepAliveAt returns when to reply to the leader even though nothing new is durable. It returns
// Never if the leader is not waiting for an acknowledgement, if the promise is not yet durable, or
// if the disk will count as hung by then.
func (m *MultiPaxos) keepAliveAt() smr.Time {
	f := &m.following
	hasLeader := m.leader != smr.None && f.ballot == m.promised
	if f.top <= f.frontier || !hasLeader || !m.promiseDurable() {
		return smr.Never
	}
	if at := f.repliedAt + m.cfg.Heartbeat; at < m.hangsAt() {
		return at
	}
	return smr.Never
}
