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
	proposer      roles.Proposer
	preVoteBallot roles.Ballot // the ballot that a pre-candidate would campaign with
	preVotes      smr.Set      // the replicas that would promise it
	retryAt       smr.Time
	leading
}

// phase1 tracks the reply of one acceptor to our pre-vote request or prepare.
type phase1 struct {
	cursor   uint64 // the lowest slot that the pages of its promise have not covered
	echo     uint64 // the highest page number that has arrived
	complete bool   // all pages of the promise, or the pre-vote reply, have arrived
	ask      bool   // a pre-vote request, or a prepare starting at cursor, must be sent
}

// timeout handles an expired election timer. It starts a pre-vote or a campaign.
func (m *MultiPaxos) timeout(now smr.Time) {
	m.event(now, smr.TimedOut, m.promised, smr.None)
	if !m.cfg.PreVote {
		m.campaign(now)
		return
	}
	m.role, m.leader = smr.PreCandidate, smr.None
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
	p.preVoteAsked, p.granted = in.ballot, !m.cfg.NonVoter && quiet && in.ballot > m.promised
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
	if m.preVotes.Len() >= m.q1 {
		m.campaign(now)
	}
}

// campaign is phase 1a for all slots above the commit index. The prepares are sent once the local
// promise is durable.
func (m *MultiPaxos) campaign(now smr.Time) {
	b := m.nextBallot()
	m.role, m.leader = smr.Candidate, smr.None
	m.proposer.Prepare(b)
	m.promise(b)
	m.timer.Restart(now)
	m.yielded = false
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

// tickCandidate repeats the request to each peer whose reply is missing or incomplete.
func (m *MultiPaxos) tickCandidate(now smr.Time) {
	if now < m.retryAt {
		return
	}
	m.retryAt = smr.Never
	for i := range m.peers {
		m.peers[i].ask = !m.peers[i].complete
	}
}

// sendPrepares sends the pending pre-vote requests or prepares.
func (m *MultiPaxos) sendPrepares(now smr.Time, rd *smr.Ready) {
	if m.role == smr.Candidate && !m.promiseDurable() {
		return
	}
	var have []span
	from := uint64(0)
	for i := range m.peers {
		p := &m.peers[i]
		if !p.ask || i == m.self {
			continue
		}
		p.ask = false
		m.retryAt = now + m.cfg.Heartbeat
		if m.role == smr.PreCandidate {
			m.send(rd, p.id, smr.Election, &message{typ: msgPreVote, ballot: m.preVoteBallot}, nil, nil)
			continue
		}
		if p.cursor != from {
			from = p.cursor
			have = m.holdings(from, m.win.Last())
		}
		m.send(rd, p.id, smr.Election, &message{typ: msgPrepare, ballot: m.proposer.Ballot, slot: from, other: p.echo}, have, nil)
	}
}

// holdings lists the ballots of the local entries in lo..hi, lowest slots first, in at most
// maxSpans spans. The receiver then need not send entries that this replica already has.
func (m *MultiPaxos) holdings(lo, hi uint64) []span {
	spans := m.spanBuf[:0]
	for s := max(lo, m.win.First()); s <= min(hi, m.win.Last()); s++ {
		slot := m.win.At(s)
		if slot == nil {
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

// stepPromise handles one page of a promise. A page counts only if it continues the earlier ones.
// The entries of any other page are still adopted, so that they need not be sent again.
func (m *MultiPaxos) stepPromise(now smr.Time, pos int, in *message) error {
	p := &m.peers[pos]
	if m.role != smr.Candidate || in.ballot != m.proposer.Ballot || p.complete || !m.promiseDurable() {
		return nil
	}
	for i := range in.entries {
		if e := &in.entries[i]; e.Index > m.commit && m.contradicts(e, e.Index <= in.known) {
			return codec.Malformed("%v: the value for slot %d contradicts the local log", in.typ, e.Index)
		}
	}
	fresh := in.other > p.echo
	p.echo = max(p.echo, in.other)
	inTurn := in.flags&flagBehind == 0 && in.slot <= p.cursor && in.last+1 >= p.cursor
	if !inTurn {
		m.reached(probe.MultiPageOutOfTurn)
		p.ask = p.ask || fresh && in.flags&(flagFinal|flagMore) != 0 // the burst has ended
		if m.win.Bytes()-m.retained >= m.cfg.Inflight {
			return nil // leave room for the missing page
		}
	}
	for i := range in.entries {
		if !m.adopt(&in.entries[i], in.entries[i].Index <= in.known) {
			return nil // no room: drop the page
		}
	}
	if !inTurn {
		return nil
	}
	if len(in.entries) > 0 && in.last >= p.cursor {
		m.timer.Restart(now) // a new ballot would not make the rest arrive sooner
	}
	// If the acceptor knows a slot to be chosen but did not send it, we hold that slot under the
	// acceptor's ballot or a higher one. By P2b, our value is the chosen one.
	for s := max(in.slot, m.commit+1); s <= min(in.last, in.known, m.win.Last()); s++ {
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
	}
	if chosen {
		m.win.At(e.Index).X.chosen = true
	}
	return true
}

// countPromise counts a promise once all its pages have arrived.
func (m *MultiPaxos) countPromise(now smr.Time, pos int) {
	m.proposer.Promised(pos, m.proposer.Ballot, 0)
	if m.proposer.Prepared(m.q1) {
		m.becomeLeader(now)
	}
}

// stepReject handles a rejection that names a higher ballot. The proposer steps down, as a Raft
// candidate or leader does when it sees a higher term.
func (m *MultiPaxos) stepReject(now smr.Time, in *message) {
	higher := roles.Ballot(in.other)
	m.seen = max(m.seen, higher)
	if m.proposer.Rejected(in.ballot, higher) {
		if m.role == smr.Leader {
			m.reached(probe.MultiLeaderStepsDown)
		} else {
			m.reached(probe.MultiCandidateStepsDown)
		}
		m.becomeFollower(now, smr.None)
	}
}
