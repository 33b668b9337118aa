package multi

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// leading is the leader's state in phase 2. The fields named ...End, here and in progress, are byte
// offsets in the sequence of encoded entries above base. They start at 0 in each ballot.
type leading struct {
	base      uint64   // the commit index when this replica was elected
	inherited uint64   // the highest slot inherited from earlier ballots
	last      uint64   // the highest slot proposed; the in-memory log may hold inherited slots above it
	adopted   []span   // the ballots under which the leader held the inherited slots when it was elected
	own       uint64   // the local acceptances in (base, own] have been counted
	confirmed smr.Set  // the voters that have replied in this ballot since the election, and the leader
	serving   bool     // all inherited slots are chosen, and confirmed has q2 voters
	change    []byte   // the data of a membership entry that is waiting for a slot; nil if there is none
	noops     span     // the latest consecutive slots that closeGap has filled; its ballot is 0
	announced uint64   // the start of the last epoch that the peers were told to be in force
	transfer  transfer // while it is active, the leader takes no commands

	electedAt smr.Time
	rewroteAt smr.Time // when the last write of inherited slots completed; electedAt before that

	lastEnd     uint64 // the end of the last proposal
	commitEnd   uint64 // the end of the slot at the commit index
	releasedEnd uint64 // the end of the last slot released from memory
}

// progress is what the leader knows about one peer.
type progress struct {
	acked        uint64   // each slot in (base, acked] is durable at the peer, and accepted or known to be chosen
	ackedEnd     uint64   // the end of slot acked; at most sentEnd
	next         uint64   // the next slot to send for the first time; always above acked
	sentEnd      uint64   // the end of slot next-1
	known        uint64   // the peer's commit index
	announced    uint64   // the highest commit index that the peer can learn from the accepts sent so far
	replies      uint64   // see smr.ProgressReporter
	gaps         []span   // the gaps that the peer reported last
	snapshot     bool     // the peer needs slots that have left the in-memory log
	nonVoter     bool     // the peer has lost its WAL; its acknowledgements only control what is sent
	heartbeatDue bool     // a heartbeat is due
	sentAt       smr.Time // when the last accept or heartbeat was sent, or when this replica was elected
	repliedAt    smr.Time // when the peer last replied, or when this replica was elected

	// backlog is the commit index when the peer was last found to have missed something. Sending
	// it the slots up to there counts as catch-up. It affects only the statistics.
	backlog uint64

	pipeline flow.Pipeline // empty unless smr.Config.Pipeline is set

	status  peerStatus // what the leader sends to the peer
	logged  uint64     // the peer's last commit index whose epoch it durably knew to be in force
	leaveAt smr.Time   // when a leaving peer is dismissed even if it has not replied
}

// becomeLeader starts phase 2.
func (m *MultiPaxos) becomeLeader(now smr.Time) {
	b := m.proposer.Ballot
	m.proposer.Accept()
	m.role = smr.Leader
	m.leader = m.cfg.ID
	m.timer.Stop()
	m.contacts.Reset(now)
	m.leading = leading{base: m.commit, inherited: m.win.Last(), last: m.commit, own: m.commit}
	m.electedAt, m.rewroteAt = now, now
	m.adopted = slices.Clone(m.holdings(m.base+1, min(m.inherited, m.limit())))
	m.proposeInherited()
	for s := m.last + 1; s <= m.inherited; s++ {
		if slot := m.win.At(s); slot != nil {
			slot.X.chosen = false // the commit index must not pass the last proposal
		}
	}
	for i := range m.peers {
		m.peers[i].progress = progress{acked: m.base, next: m.base + 1, heartbeatDue: true, sentAt: now, repliedAt: now,
			status: m.initialStatus(i), leaveAt: now + m.cfg.ElectionMax}
	}
	m.event(now, smr.Elected, b, m.cfg.ID)
	m.confirmed.Add(m.self)
	m.advanceLeader(now)
}

// proposeInherited proposes the inherited slots, as far as the limit allows. In each, the leader
// proposes the value of the highest-numbered reported proposal, or a no-op if none was reported
// (Paxos Made Simple, 3).
func (m *MultiPaxos) proposeInherited() {
	b := m.proposer.Ballot
	for s := m.last + 1; s <= min(m.inherited, m.limit()); s++ {
		if m.win.Has(s) {
			m.reached(probe.MultiReproposed)
			m.reaccept(s, b)
		} else {
			m.reached(probe.MultiHoleFilled)
			m.mustPut(s, b)
		}
		m.open(s, b)
	}
}

// open starts phase 2 for slot s under ballot b.
func (m *MultiPaxos) open(s uint64, b roles.Ballot) {
	slot := m.win.At(s)
	m.lastEnd += uint64(window.EncodedSize(slot.Size()))
	slot.X.learner = roles.Learner{Ballot: b}
	slot.X.end = m.lastEnd
	m.last = s
	if slot.Membership {
		m.addEpoch(s)
		m.askAgain() // the promises of new voters then arrive while the entry is being chosen
	}
}

// Propose implements smr.Core.
func (m *MultiPaxos) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	if m.role != smr.Leader {
		if m.keepsCommands() {
			return smr.ErrFull
		}
		return smr.ErrNotLeader
	}
	if len(data) > m.cfg.MaxFrame-smr.Overhead {
		return codec.Malformed("entry of %d bytes exceeds the limit of %d", len(data), m.cfg.MaxFrame-smr.Overhead)
	}
	size := uint64(window.EncodedSize(len(data)))
	s := m.last + 1
	heldByChange := m.cfg.Reconfigures && (m.change != nil || !m.isFree(s))
	if m.transfer.active() || heldByChange {
		return smr.ErrFull
	}
	if m.windowFull(size) {
		m.reached(probe.MultiWindowFull)
		return smr.ErrFull
	}
	slot := m.put(tag, &window.Encoded{Ballot: uint64(m.proposer.Ballot), Index: s, Data: data})
	if slot == nil {
		m.advanceDurable()
		if m.durable < m.commit {
			m.blockedAt = min(m.blockedAt, now)
		}
		return smr.ErrFull
	}
	m.open(s, m.proposer.Ballot)
	return nil
}

// windowFull reports whether the open slots leave no room for an entry of the given encoded size.
func (m *MultiPaxos) windowFull(size uint64) bool {
	open := m.lastEnd - m.commitEnd
	tooManyBytes := open > 0 && open+size > uint64(m.cfg.Inflight)
	tooManySlots := m.last+1-m.commit > m.ring/4
	return tooManyBytes || tooManySlots
}

// diskBlocksCluster reports whether this leader's disk is stalling a cluster that could continue
// without it. An entry is chosen once q2 replicas have durably accepted it, but the leader cannot
// release it from memory until it is also on the leader's disk. If that disk hangs, the in-memory
// log fills up and refuses proposals, while the leader's heartbeats prevent an election.
func (m *MultiPaxos) diskBlocksCluster(now smr.Time) bool {
	return m.cfg.CheckQuorum && m.blockedAt != smr.Never && now >= m.blockedAt+m.cfg.ElectionMax
}

// acceptSelf counts the local acceptances that have become durable.
func (m *MultiPaxos) acceptSelf() {
	m.own = max(m.own, m.commit)
	for {
		slot := m.win.At(m.own + 1)
		if slot == nil || roles.Ballot(slot.Ballot) != m.proposer.Ballot || !m.isDurable(slot.Number) {
			return
		}
		m.own++
		m.acceptedBy(m.self, m.own, m.own)
	}
}

// acceptedBy counts a replica's acceptance of the slots lo..hi, where it is a voter and unless it
// has lost its WAL. Each slot is chosen independently, in any order.
func (m *MultiPaxos) acceptedBy(pos int, lo, hi uint64) {
	if m.peers[pos].nonVoter {
		return
	}
	for s := max(lo, m.commit+1); s <= min(hi, m.last); s++ {
		slot := m.win.At(s)
		e := m.governing(s)
		if !e.Voters.Has(pos) {
			continue
		}
		if slot.X.learner.Accepted(pos, m.proposer.Ballot, e.q2) {
			slot.X.chosen = true
		}
	}
}

// stepAccepted handles phase 2b at the leader.
func (m *MultiPaxos) stepAccepted(now smr.Time, pos int, in *message) {
	if m.role != smr.Leader || in.ballot != m.proposer.Ballot {
		m.reached(probe.MultiAcceptedStale)
		return
	}
	p := &m.peers[pos]
	p.nonVoter = p.nonVoter || in.flags&flagNonVoter != 0
	if !p.nonVoter {
		m.contacts.Heard(pos, now)
		m.confirmed.Add(pos)
	}
	if p.snapshot || m.probes(p) || now-p.repliedAt >= m.cfg.ElectionMin {
		p.backlog = m.commit
	}
	p.repliedAt = now
	p.replies++
	shortest := p.link.ShortestTrip()
	m.advanceAcked(pos, min(in.slot, m.last))
	for _, s := range in.spans {
		m.acceptedBy(pos, max(s.lo, m.base+1), s.hi)
	}
	if p.link.Acked(now, in.other) {
		p.known = min(in.known, m.last)
		if in.flags&flagUnlogged == 0 {
			p.logged = p.known
		}
		if p.status == joining {
			p.status = member
		}
		if p.known >= m.base && p.next <= p.known { // the peer caught up through another leader or a snapshot
			p.next = p.known + 1
			p.sentEnd = m.endOf(p.known)
		}
		m.noteGaps(p, in)
		if m.reads.Leases() && !p.nonVoter {
			m.reads.Acknowledged(pos, p.link.EchoSentAt())
		}
	} else {
		m.reached(probe.MultiAcceptedOvertaken)
	}
	if p.link.ShortestTrip() < shortest {
		m.allowForDistances()
	}
	if p.snapshot && m.holdsUpTo(p)+1 >= m.win.First() {
		p.snapshot = false
	}
	m.advanceLeader(now)
}

// endOf returns the byte offset at which slot s ends. For a slot that is not in memory or not above
// base, it returns releasedEnd.
func (m *MultiPaxos) endOf(s uint64) uint64 {
	if slot := m.win.At(s); slot != nil && s > m.base {
		return slot.X.end
	}
	return m.releasedEnd
}

// advanceAcked records that a peer has acknowledged all slots up to frontier.
func (m *MultiPaxos) advanceAcked(pos int, frontier uint64) {
	p := &m.peers[pos]
	if frontier <= p.acked {
		return
	}
	m.acceptedBy(pos, p.acked+1, frontier)
	p.acked = frontier
	p.ackedEnd = m.endOf(frontier)
	if p.next <= p.acked {
		p.next = p.acked + 1
		p.sentEnd = p.ackedEnd
	}
	p.ackedEnd = min(p.ackedEnd, p.sentEnd)
}

// holdsUpTo returns the highest slot up to which the peer has every entry. This is its commit index
// or, if no gap follows that, the last slot that it has acknowledged in this ballot.
func (m *MultiPaxos) holdsUpTo(p *peer) uint64 {
	if p.known >= m.base {
		return max(p.known, p.acked)
	}
	return p.known
}

// advanceLeader advances the commit index. It reports Serving once all inherited slots are chosen
// and q2 replicas have replied in this ballot. The second condition matters when nothing was
// inherited: the promises may be old, and a higher ballot may have chosen values since.
func (m *MultiPaxos) advanceLeader(now smr.Time) {
	m.advanceCommit()
	if m.commit > m.base && m.commit >= m.win.First() {
		slot := m.win.At(m.commit)
		m.commitEnd = slot.X.end
		if !m.isDurable(slot.Number) {
			m.reached(probe.MultiChosenBeforeOwnDisk)
		}
	}
	if m.serving || !m.recovered() {
		return
	}
	if e := m.inForce(); e.count(m.confirmed) < e.q2 {
		m.reached(probe.MultiServingWaits)
		return
	}
	m.serving = true
	m.event(now, smr.Serving, m.proposer.Ballot, m.cfg.ID)
}

// recovered reports whether no lower ballot can have chosen the slot after the commit index, because
// a phase 1 quorum of that slot has promised and has reported nothing for it.
func (m *MultiPaxos) recovered() bool {
	return m.commit >= m.inherited && (!m.cfg.Reconfigures || m.prepared(m.inForce()))
}

// knowsAllChosen reports whether the leader's commit index covers everything that lower ballots have
// committed. Unlike serving, it becomes false again while a new epoch waits for its promises.
func (m *MultiPaxos) knowsAllChosen() bool { return m.serving && m.recovered() }

// losesQuorumAt returns when fewer than q2 voters will have replied within ElectionMin, if no further
// reply arrives.
func (m *MultiPaxos) losesQuorumAt() smr.Time {
	if !m.cfg.Reconfigures {
		return m.contacts.LosesQuorum(m.inForce().q2, m.cfg.ElectionMin)
	}
	q := m.cfg.CommitQuorum(m.inForce().Membership)
	return m.contacts.Loses(&q, m.cfg.ElectionMin)
}

// tickLeader schedules heartbeats. With CheckQuorum, it also steps down if the leader's disk stalls
// the cluster, or if fewer than q2 replicas, including the leader, have replied recently. The
// threshold is q2 rather than q1, because q2 is what the leader needs to get values chosen.
func (m *MultiPaxos) tickLeader(now smr.Time) {
	if m.diskBlocksCluster(now) {
		m.becomeFollower(now, smr.None)
		return
	}
	if m.cfg.CheckQuorum && now >= m.stepsDownAt() {
		m.reached(probe.MultiQuorumLost)
		m.becomeFollower(now, smr.None)
		return
	}
	for i := range m.peers {
		p := &m.peers[i]
		p.heartbeatDue = p.heartbeatDue || now-p.sentAt >= m.cfg.Heartbeat
	}
	m.tickCandidate(now)
	m.tickTransfer(now)
}
