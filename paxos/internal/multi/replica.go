package multi

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Protocol is Multi-Paxos (Paxos Made Simple, section 3).
var Protocol = smr.Protocol{
	Name:     "multipaxos",
	Doc:      "Multi-Paxos: a stable leader runs phase 1 only once, and then runs phase 2 for many slots at a time; slots may commit out of order",
	New:      func(cfg smr.Config) (smr.Core, error) { return New(cfg) },
	Flexible: true,
	Describe: describe,
	Label:    label,

	Changes:   smr.ChangeAfterAlpha,
	Transfers: true,
	Sleeps:    true,

	LimitsPipeline: true,
	ReadModes:      []smr.ReadMode{smr.ReadIndex, smr.ReadLease, smr.ReadFollower, smr.ReadStale},
	DescribeTerm:   roles.DescribeBallot,
	DescribeRecord: describeRecord,
	Guide:          guide,
	Rules:          rules,
}

// MultiPaxos is one replica of a Multi-Paxos log. It is always an acceptor and a learner, and it is
// a proposer while it campaigns or leads. It implements smr.Core, smr.Pacer, smr.ReadIndexer,
// smr.Reconfigurer, smr.Transferer, smr.Sleeper and smr.ProgressReporter.
type MultiPaxos struct {
	cfg  smr.Config // constant after New
	self int        // this replica's position in cfg.Peers
	ring uint64     // the number of slots that the in-memory log can hold

	role     smr.Role           // a candidate or leader has promised its own ballot, and no higher one
	leader   smr.NodeID         // the current leader, which may be this replica; None if unknown
	timer    timer.Election     // stopped while this replica leads
	yielded  bool               // the timer was restarted for a candidate since the last leader contact or own campaign
	contacts timer.Contacts     // at the leader: when each peer last replied in this ballot
	heardAt  smr.Time           // when a valid leader was last heard; used for pre-votes and leases
	seen     roles.Ballot       // the highest ballot seen; our next ballot will be higher
	followed roles.Ballot       // the last ballot for which a Following event was reported
	peers    []peer             // indexed like cfg.Peers, including this replica
	reads    *readindex.Tracker // nil unless cfg.ReadMode needs a read index

	acceptor               // promises and acceptances
	proposal               // our own ballot, as candidate or leader
	learned                // what is chosen
	history                // who the members are
	dismissalState         // whether former voters are still needed
	storage                // what is logged and durable
	outputs                // what the next Ready reports
	in             message // the message being handled; it holds no entries between calls
	started        bool    // Start has ended recovery; until then, Ready only delivers chosen entries
}

// slotState is stored with each entry in the in-memory log.
type slotState struct {
	learner roles.Learner // at the leader: the acceptances of its proposal
	end     uint64        // at the leader: the byte offset at which this slot ends (see leading)
	chosen  bool          // the entry is known to be chosen
}

// peer is what this replica knows about another one.
type peer struct {
	id   smr.NodeID // constant after New
	down bool       // the replica reports that the connection is down
	link flow.Link  // flow control; it outlives a ballot

	progress // used while we lead
	phase1   // used while we campaign, and while we lead and need the promises of new voters

	rejected     roles.Ballot // its ballot that we must reject; 0 if none
	dismissal    roles.Ballot // the ballot to name in a pending dismissal; 0 if none
	preVoteAsked roles.Ballot // the ballot of its pending pre-vote request; 0 if none
	granted      bool         // our answer to that request
	retryBurst   int          // limits the first burst of our next promise to it, in bytes; 0 if there is no limit
}

// outputs collects what the next Ready returns.
type outputs struct {
	events []smr.Event // the events since the last Ready, oldest first
	lost   []smr.Tag   // the proposals to report as lost; each tag is reported once
	heads  []byte      // the record and message headers of the last Ready
	named  smr.NodeID  // the leader that the last Ready named

	spanBuf  [maxSpans + flow.MaxGaps]span // scratch space for the spans of the message being built
	rangeBuf [flow.MaxGaps]flow.Range      // scratch space for noteGaps
}

// New returns an empty replica, or an error if cfg is invalid. Call Restore, Replay and Start next.
func New(cfg smr.Config) (*MultiPaxos, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	m := &MultiPaxos{cfg: cfg, self: cfg.Position(cfg.ID), timer: timer.NewElection(&cfg), contacts: timer.NewContacts(&cfg)}
	m.reads = readindex.New(&cfg)
	m.setEpochs([]epoch{m.newEpoch(0, cfg.InitialMembership())})
	m.peers = make([]peer, len(cfg.Peers))
	for i, id := range cfg.Peers {
		if id > roles.MaxNode || id == smr.None {
			return nil, fmt.Errorf("paxos: replica ID %d is out of range; use 1 to %d", id, roles.MaxNode)
		}
		m.peers[i].id = id
		m.peers[i].link = flow.NewLink(&cfg)
		m.peers[i].link.Share(&cfg, id)
	}
	m.heardAt = -cfg.ElectionMin
	m.blockedAt = smr.Never
	m.earlier.heardAt = m.heardAt
	m.win = window.New[slotState](window.Size(&cfg), 0)
	m.win.Share(cfg.Memory)
	m.win.Accept(cfg.Offer)
	if cfg.Prefault {
		m.win.Prefault()
	}
	m.ring = m.win.Limit() - m.win.First() + 1
	m.clearDirty()
	return m, nil
}

// Start implements smr.Core.
func (m *MultiPaxos) Start(now smr.Time) {
	m.started = true
	m.commitDue = false
	m.clearDirty()
	voters := votersOf(m.known())
	m.timer.Start(now, &m.cfg, voters.Len() == 1 && voters.Has(m.self))
	if m.reads.Leases() {
		m.startLeases(now)
	}
}

// Tick implements smr.Core.
func (m *MultiPaxos) Tick(now smr.Time) {
	switch m.role {
	case smr.Leader:
		m.tickLeader(now)
	case smr.PreCandidate, smr.Candidate:
		m.tickCandidate(now)
	}
	switch {
	case !m.timer.Expired(now):
	case m.blockedAt != smr.Never:
		m.timer.Restart(now) // do not campaign: the hung disk could not make our own promise durable
	case !m.mayCampaign():
		m.becomeFollower(now, smr.None)
		m.timer.Restart(now)
	default:
		m.timeout(now)
	}
}

// Step implements smr.Core.
func (m *MultiPaxos) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return m.StepParts(now, from, frame, nil)
}

// StepParts implements smr.Gatherer.
func (m *MultiPaxos) StepParts(now smr.Time, from smr.NodeID, frame, body []byte) error {
	pos := m.cfg.Position(from)
	if pos < 0 || pos == m.self {
		return codec.Malformed("message from %v, which is not a peer", from)
	}
	if readindex.IsMessage(frame) {
		return m.stepRead(now, pos, frame, body)
	}
	in := &m.in
	defer in.drop()
	err := in.parse(frame, body, m.win.Memory())
	if err == nil {
		err = m.stepMessage(now, from, pos, in)
	}
	if err != nil {
		window.Reject(m.win.Memory(), in.entries)
	}
	return err
}

// stepMessage handles a parsed message from the peer at position pos.
func (m *MultiPaxos) stepMessage(now smr.Time, from smr.NodeID, pos int, in *message) error {
	if in.changes {
		if err := m.checkMemberships(in.entries...); err != nil {
			return err
		}
	}
	p := &m.peers[pos]
	switch in.typ {
	case msgPreVote, msgPrepare, msgAccept, msgTakeOver:
		if in.ballot.Node() != from {
			return codec.Malformed("%v with ballot %v came from %v, which does not own that ballot", in.typ, in.ballot, from)
		}
		if m.cfg.Reconfigures && m.dismisses(pos, in) {
			p.dismissal = in.ballot
			return nil
		}
	}
	var err error
	switch in.typ {
	case msgPreVote:
		m.stepPreVote(now, p, in)
	case msgPreVoteReply:
		m.stepPreVoteReply(now, pos, in)
	case msgPrepare:
		m.stepPrepare(now, pos, in)
	case msgPromise:
		err = m.stepPromise(now, pos, in)
	case msgReject:
		m.stepReject(now, pos, in)
	case msgAccept:
		if in.proposesNoops() {
			in.expandNoops()
		}
		err = m.stepAccept(now, p, in)
	case msgAccepted:
		m.stepAccepted(now, pos, in)
	case msgLearn:
		err = m.stepLearn(now, from, in)
	case msgTakeOver:
		m.stepTakeOver(now, in)
	case msgDismiss:
		m.stepDismiss(now, in)
	}
	if err != nil {
		return err
	}
	p.down = false
	if in.typ != msgPreVote && in.typ != msgPreVoteReply {
		m.seen = max(m.seen, in.ballot)
	}
	return nil
}

// Peer implements smr.Core.
func (m *MultiPaxos) Peer(now smr.Time, id smr.NodeID, up bool) {
	pos := m.cfg.Position(id)
	if pos < 0 || pos == m.self {
		return
	}
	p := &m.peers[pos]
	p.down = !up
	if !up {
		return
	}
	switch m.role {
	case smr.Leader:
		p.link.Reset(now)
		p.heartbeatDue = true // the reply lists what was lost
		p.backlog = m.commit
	case smr.PreCandidate, smr.Candidate:
		p.ask = !p.complete
	}
}

// Persisted implements smr.Core.
func (m *MultiPaxos) Persisted(now smr.Time, number uint64) {
	if number <= m.persisted {
		return
	}
	if number > m.number {
		panic(fmt.Sprintf("paxos: Ready %d was reported as durable, but the last Ready with records was %d", number, m.number))
	}
	if m.entriesNumber > m.persisted {
		m.following.newlyDurable = true
		m.noteWrite(now)
	}
	if m.commitNumber > m.persisted && m.commitNumber <= number {
		m.following.heartbeatDue = true // the leader is waiting for a reply without flagUnlogged
	}
	if m.overwritten > m.persisted && m.overwritten <= number {
		m.reached(probe.MultiOverwrittenPersisted)
	}
	m.persisted = number
	m.wroteAt = now
	m.blockedAt = smr.Never
	switch m.role {
	case smr.Candidate:
		m.promiseSelf(now)
	case smr.Leader:
		if m.isRewriting() {
			m.rewroteAt = now
		}
		before := m.commit
		m.acceptSelf()
		m.advanceLeader(now)
		if m.commit > before {
			m.reached(probe.MultiChosenOwnDiskLast)
		}
	}
}

// Status implements smr.Core.
func (m *MultiPaxos) Status(st *smr.Status) {
	m.advanceDurable()
	// Assigning each field is faster than a struct literal, which is built on the stack and then copied.
	st.Role, st.Term, st.Leader = m.role, uint64(m.promised), m.leader
	st.First, st.Last = m.win.First(), m.win.Last()
	st.Commit, st.Durable = m.commit, m.durable
}

// reached records a coverage probe for simulation testing.
func (m *MultiPaxos) reached(place probe.ID) { m.cfg.Probes.Hit(place) }

// event reports a step of an election.
func (m *MultiPaxos) event(now smr.Time, typ smr.EventType, b roles.Ballot, node smr.NodeID) {
	m.events = append(m.events, smr.Event{Type: typ, Time: now, Term: uint64(b), Node: node})
}

// becomeFollower ends any campaign or leadership. The argument leader is None if no leader is
// known. The election timer keeps running; a former leader, whose timer was stopped, restarts it.
func (m *MultiPaxos) becomeFollower(now smr.Time, leader smr.NodeID) {
	if m.role == smr.Leader || m.role == smr.Candidate {
		m.event(now, smr.SteppedDown, m.proposer.Ballot, leader)
	}
	if m.role == smr.Leader {
		m.loseTags()
		m.setEpochs(m.upTo(m.commit)) // its other membership entries may never be chosen
		for i := range m.peers {
			m.peers[i].link.Reset(now)
		}
		m.timer.Restart(now)
	}
	m.role = smr.Follower
	m.leader = leader
	m.proposer.Phase = roles.Idle
}

// loseTags reports our proposals above the commit index as lost. The next leader may still get them
// chosen, but they then commit without a tag.
func (m *MultiPaxos) loseTags() {
	for s := m.commit + 1; s <= m.win.Last(); s++ {
		if slot := m.win.At(s); slot != nil && slot.Tag != 0 {
			m.reached(probe.MultiTagsLost)
			m.lost = append(m.lost, slot.Tag)
			slot.Tag = 0
		}
	}
}
