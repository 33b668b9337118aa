package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// proposal is the proposer state of this replica for one ballot. It covers phase 1 for the whole
// log while the replica campaigns, and phase 2 in every slot while it leads.
type proposal struct {
	proposer      roles.Proposer // idle unless this replica is a candidate or the leader
	preVoteBallot roles.Ballot   // the ballot that a pre-candidate would campaign with
	preVotes      smr.Set        // the replicas that would promise it
	retryAt       smr.Time       // when unanswered requests are repeated; Never until one is sent
	authority     roles.Ballot   // the ballot whose leader asked for this campaign; 0 if none did
	leading                      // valid only at the leader; reset when it is elected
}

// phase1 tracks the reply of one acceptor to our pre-vote request or prepare.
type phase1 struct {
	cursor   uint64 // the lowest slot that the pages of its promise have not covered
	echo     uint64 // the highest page number that has arrived
	answered bool   // a page of the promise has arrived, perhaps after the election
	complete bool   // all pages of the promise, or the pre-vote reply, have arrived
	ask      bool   // a pre-vote request, or a prepare starting at cursor, must be sent
}

// timeout handles an expired election timer. It starts a pre-vote or a campaign. A former voter
// always starts with a pre-vote, because it will usually be dismissed. So does a replica that was
// dismissed but has not yet learned the change. Otherwise it would raise its promise at every timeout,
// and could depose each leader that tries to send it the log.
func (m *MultiPaxos) timeout(now smr.Time) {
	if m.votes(m.self) {
		m.event(now, smr.TimedOut, m.promised, smr.None)
		missesItsRemoval := m.commit < m.warned
		if !m.cfg.PreVote && !missesItsRemoval {
			m.campaign(now)
			return
		}
	}
	m.role = smr.PreCandidate
	m.leader = smr.None
	m.proposer.Phase = roles.Idle
	m.timer.Restart(now)
	m.preVoteBallot = m.nextBallot()
	m.preVotes = smr.Set{}
	m.preVotes.Add(m.self)
	m.retryAt = smr.Never
	for i := range m.peers {
		m.peers[i].phase1 = phase1{ask: true}
	}
	m.countPreVotes(now)
}

// nextBallot returns a ballot above every one that this replica has used, promised or seen. No
// ballot is reused after a restart, because a replica durably promises its own ballot before it
// sends a prepare.
func (m *MultiPaxos) nextBallot() roles.Ballot {
	return roles.Next(max(m.promised, m.seen, m.proposer.Ballot, m.proposer.Higher), m.cfg.ID)
}

// stepPreVote decides whether this replica would promise the ballot. It refuses while it is hearing
// from a leader (Ongaro's dissertation, 9.6).
func (m *MultiPaxos) stepPreVote(now smr.Time, p *peer, in *message) {
	quiet := now-m.heardAt >= m.cfg.ElectionMin && m.role != smr.Leader
	p.preVoteAsked = in.ballot
	p.granted = !m.cfg.NonVoter && quiet && in.ballot > m.promised
	if !p.granted {
		m.reached(probe.MultiPollRefused)
	}
}

func (m *MultiPaxos) stepPreVoteReply(now smr.Time, pos int, in *message) {
	m.seen = max(m.seen, roles.Ballot(in.other))
	if m.role != smr.PreCandidate || in.ballot != m.preVoteBallot {
		return
	}
	m.peers[pos].complete = true
	if in.flags&flagGranted != 0 {
		m.preVotes.Add(pos)
		m.countPreVotes(now)
	}
}

func (m *MultiPaxos) countPreVotes(now smr.Time) {
	if e := m.inForce(); e.count(m.preVotes) >= e.q1 {
		m.campaign(now)
	}
}

// campaign is phase 1a for all slots above the commit index. The prepares are sent once the local
// promise is durable.
func (m *MultiPaxos) campaign(now smr.Time) {
	b := m.nextBallot()
	m.role = smr.Candidate
	m.leader = smr.None
	m.proposer.Prepare(b)
	m.promise(b)
	m.timer.Restart(now)
	m.yielded = false
	m.authority = 0
	m.event(now, smr.Campaign, b, smr.None)
	for i := range m.peers {
		m.peers[i].phase1 = phase1{cursor: m.commit + 1}
	}
	m.retryAt = smr.Never
}

// promiseSelf counts the local acceptor's promise once it is durable, and schedules the prepares.
func (m *MultiPaxos) promiseSelf(now smr.Time) {
	own := &m.peers[m.self]
	if own.complete || !m.promiseDurable() {
		return
	}
	own.complete = true
	for i := range m.peers {
		m.peers[i].ask = true
	}
	m.countPromise(now, m.self)
}

// tickCandidate repeats the requests when they have been unanswered for a heartbeat interval.
func (m *MultiPaxos) tickCandidate(now smr.Time) {
	if now >= m.retryAt {
		m.askAgain()
	}
}

// askAgain schedules a request to each peer whose reply is missing or incomplete.
func (m *MultiPaxos) askAgain() {
	m.retryAt = smr.Never
	for i := range m.peers {
		m.peers[i].ask = !m.peers[i].complete
	}
}

// electorate returns the replicas whose promises this proposer wants, and the first slot that they
// must cover. A leader needs them only for the epochs in which it has no phase 1 quorum yet. A
// candidate also informs the leader that has handed over to it, which may not be a voter.
func (m *MultiPaxos) electorate() (asked smr.Set, from uint64) {
	if m.role == smr.Leader {
		return votersOf(m.unprepared()), m.firstUnprepared()
	}
	asked = votersOf(m.known())
	if pos := m.cfg.Position(m.authority.Node()); pos >= 0 {
		asked.Add(pos)
	}
	return asked, m.commit + 1
}

// sendPrepares sends the pending pre-vote requests or prepares. A request to a replica outside the
// electorate stays pending, because the electorate changes with the commit index.
func (m *MultiPaxos) sendPrepares(now smr.Time, rd *smr.Ready) {
	awaitsPromise := m.role == smr.Candidate || !m.cfg.PreVote
	if awaitsPromise && !m.promiseDurable() {
		return
	}
	var have []span
	from := uint64(0)
	asked, first := m.electorate()
	for i := range m.peers {
		p := &m.peers[i]
		if !p.ask || i == m.self || !asked.Has(i) {
			continue
		}
		p.ask = false
		if m.role == smr.Leader || !m.cfg.SingleVoteRequest { // A leader has no timeout that would repeat it.
			m.retryAt = now + m.cfg.Heartbeat
		}
		var known uint64
		if m.cfg.Reconfigures {
			known = m.commit
			p.cursor = max(p.cursor, first)
		}
		if m.role == smr.PreCandidate {
			m.send(rd, p.id, smr.Election, &message{typ: msgPreVote, ballot: m.preVoteBallot, known: known}, nil, nil)
			continue
		}
		if p.cursor != from {
			from = p.cursor
			have = m.holdings(from, m.win.Last())
		}
		head := message{typ: msgPrepare, ballot: m.proposer.Ballot, slot: from, last: uint64(m.authority), known: known, other: p.echo}
		m.send(rd, p.id, smr.Election, &head, have, nil)
	}
}

// holdings lists the ballots of the local entries in lo..hi, lowest slots first, in at most
// maxSpans spans. The receiver then need not send entries that this replica already has.
func (m *MultiPaxos) holdings(lo, hi uint64) []span {
	return m.spansWhere(lo, hi, func(*window.Slot[slotState]) bool { return true })
}

// spansWhere is like holdings, but lists only the entries that match.
func (m *MultiPaxos) spansWhere(lo, hi uint64, match func(*window.Slot[slotState]) bool) []span {
	spans := m.spanBuf[:0]
	for s := max(lo, m.win.First()); s <= min(hi, m.win.Last()); s++ {
		slot := m.win.At(s)
		if slot == nil || !match(slot) {
			continue
		}
		b := roles.Ballot(slot.Ballot)
		if n := len(spans); n > 0 && spans[n-1].hi == s-1 && spans[n-1].ballot == b {
			spans[n-1].hi = s
		} else if n < maxSpans {
			spans = append(spans, span{s, s, b})
		} else {
			break
		}
	}
	return spans
}

// collectsPromises reports whether this replica is a candidate, or a leader that lacks a phase 1
// quorum of a coming epoch.
func (m *MultiPaxos) collectsPromises() bool {
	return m.role == smr.Candidate || (m.role == smr.Leader && len(m.unprepared()) > 0)
}

// stepPromise handles one page of a promise. A page counts only if it continues the earlier ones.
// The entries of any other page are still adopted, so that they need not be sent again.
func (m *MultiPaxos) stepPromise(now smr.Time, pos int, in *message) error {
	p := &m.peers[pos]
	p.answered = p.answered || in.ballot == m.proposer.Ballot
	if !m.collectsPromises() || in.ballot != m.proposer.Ballot || p.complete || !m.promiseDurable() {
		return nil
	}
	for i := range in.entries {
		if e := &in.entries[i]; e.Index > m.commit && m.contradicts(e, e.Index <= in.known) {
			return codec.Malformed("%v: the value for slot %d contradicts the local log", in.typ, e.Index)
		}
	}
	first := m.commit + 1
	if m.role == smr.Leader {
		first = m.firstUnprepared()
		if in.known >= first {
			// The new voters have already chosen values. They are better placed to lead, and only a
			// candidate can catch up from promises.
			m.becomeFollower(now, smr.None)
			return nil
		}
	}
	fresh := in.other > p.echo
	p.echo = max(p.echo, in.other)
	inTurn := in.flags&flagBehind == 0 && in.slot <= p.cursor && in.last+1 >= p.cursor
	if !inTurn {
		m.reached(probe.MultiPageOutOfTurn)
		burstEnded := fresh && in.flags&(flagFinal|flagMore) != 0
		p.ask = p.ask || burstEnded
		if m.win.Bytes()-m.retained >= m.cfg.Inflight {
			return nil // leave room for the missing page
		}
	}
	for i := range in.entries {
		e := &in.entries[i]
		if e.Index < first {
			continue
		}
		if !m.adopt(e, e.Index <= in.known) {
			return nil // no room: drop the page
		}
	}
	if !inTurn {
		return nil
	}
	if len(in.entries) > 0 && in.last >= p.cursor && m.role == smr.Candidate {
		m.timer.Restart(now) // a new ballot would not make the rest arrive sooner
	}
	// If the acceptor knows a slot to be chosen but did not send it, we hold that slot under the
	// acceptor's ballot or a higher one. By P2b, our value is the chosen one.
	for s := max(in.slot, first); s <= min(in.last, in.known, m.win.Last()); s++ {
		if slot := m.win.At(s); slot != nil {
			slot.X.chosen = true
		}
	}
	m.advanceCommit()
	p.cursor = max(p.cursor, in.last+1)
	switch {
	case in.flags&flagFinal != 0:
		p.complete = true
		m.countPromise(now, pos)
	case in.flags&flagMore != 0:
		p.ask = true
	}
	return nil
}

// adopt keeps the highest-numbered proposal for a slot, and returns false if there is no room.
//
// It stores the proposal in the in-memory log, as if the local acceptor had accepted it under its
// original ballot. This is safe because it is never acknowledged to that ballot's leader. It may be
// reported to other candidates, but rule P2c requires only that a reported proposal was really
// made.
func (m *MultiPaxos) adopt(e *window.Encoded, chosen bool) bool {
	if e.Index <= m.commit {
		return true
	}
	if held := m.at(e.Index).Accepted; roles.Adopts(held, roles.Ballot(e.Ballot)) {
		if m.role == smr.Candidate {
			m.reached(probe.MultiValueAdopted)
			if held != 0 && !m.sameValue(e, m.win.At(e.Index)) {
				m.reached(probe.MultiValueReplaced)
			}
		}
		if !m.accept(e) {
			return false
		}
		if m.role == smr.Leader {
			m.inherited = max(m.inherited, e.Index)
		}
	}
	if chosen {
		m.win.At(e.Index).X.chosen = true
	}
	return true
}

// countPromise counts a promise once all its pages have arrived.
func (m *MultiPaxos) countPromise(now smr.Time, pos int) {
	m.proposer.Promises.Add(pos)
	switch {
	case m.role == smr.Leader:
		m.advanceLeader(now)
	case m.cfg.Reconfigures: // see followMembership
	case m.prepared(m.inForce()):
		m.becomeLeader(now)
	}
}

// prepared reports whether a phase 1 quorum of an epoch has promised our ballot.
func (m *MultiPaxos) prepared(e *epoch) bool {
	return e.count(m.proposer.Promises) >= e.q1
}

// stepReject handles a rejection that names a higher ballot. The proposer steps down, as a Raft
// candidate or leader does when it sees a higher term.
func (m *MultiPaxos) stepReject(now smr.Time, pos int, in *message) {
	higher := roles.Ballot(in.other)
	m.seen = max(m.seen, higher)
	if m.cfg.Reconfigures && m.survivesRejection(now, pos, in.ballot, higher) {
		return
	}
	if m.proposer.Rejected(in.ballot, higher) {
		if m.role == smr.Leader {
			m.reached(probe.MultiLeaderStepsDown)
		} else {
			m.reached(probe.MultiCandidateStepsDown)
		}
		m.becomeFollower(now, m.successor(higher))
	}
}
