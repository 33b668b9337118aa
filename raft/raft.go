package raft

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/bench/smr/window"
)

// Protocol is the Raft implementation that consbench runs.
var Protocol = smr.Protocol{
	Name: "raft",
	Doc:  "Raft with pipelined replication; pre-vote and check-quorum are optional",
	New:  New,

	LogMatching: true,
	Changes:     smr.ChangeOnAppend,
	Transfers:   true,
	Sleeps:      true,
	ReadModes:   []smr.ReadMode{smr.ReadIndex, smr.ReadLease, smr.ReadFollower, smr.ReadStale},
	Describe:    describe,
	Label:       label,

	LimitsPipeline: true,
	DescribeRecord: describeRecord,
	Guide:          guide,
	Rules:          rules,
}

// unlogged is the Ready number of state that no Ready has written to the log yet.
const unlogged = ^uint64(0)

// core is one Raft server.
type core struct {
	// ids holds cfg.Peers of a small cluster. Every message looks up its sender there, and with thousands of
	// groups, a separate allocation would cost a cache miss each time.
	ids [7]smr.NodeID

	cfg     smr.Config // constant after New; Q1 and Q2 are 0
	self    int        // position of ID in cfg.Peers
	peers   []peer     // indexed like cfg.Peers; the element at self is unused
	started bool       // Start has ended recovery; until then, Ready only delivers committed entries

	// Persistent state (Figure 2), and the numbers of the Readys that logged it.
	term      uint64     // never decreases; no message carries it before it is durable
	vote      smr.NodeID // the candidate voted for in term, or None; set at most once per term
	log       raftLog    // no entry has a term above term
	termReady uint64     // Ready that logged term; unlogged if none has yet
	voteReady uint64     // Ready that logged vote
	persisted uint64     // highest Ready whose records are durable; at most number
	number    uint64     // last Ready that carried records

	// Membership. It is a function of the log; see setChanges.
	changes    changes        // never empty
	members    smr.Membership // the latest of changes
	quorum     smr.Quorum     // a majority of each set of voters in members, for elections and commits
	regroupDue bool           // leader: members has changed since the last Ready

	rivalry  rivalry  // reset when this server is elected
	handover handover // the transfer that this server has started, if any
	inherits uint64   // the last term in which this server campaigned because of TimeoutNow

	role     smr.Role       // Leader exactly if leader is this server
	leader   smr.NodeID     // leader of the current term, or None if it is unknown
	heardAt  smr.Time       // when the last message from the leader arrived
	needed   bool           // since then, it has stood in the way of a candidate; see noteCandidate
	followed uint64         // last term for which the Following event was emitted
	election timer.Election // stopped while this server leads

	repliesDue bool // false only if no peer has a reply due; it saves a loop in each Ready

	acks  acks          // follower: state of the next reply to the leader
	early reorderBuffer // follower: entries that wait for their predecessors

	votes     smr.Set        // candidate, pre-candidate: servers that granted their vote
	round     uint64         // number of elections and pre-vote rounds that this server has started
	contacts  timer.Contacts // leader: when each peer last replied, for CheckQuorum
	noop      uint64         // leader: index of its term's first entry, a no-op; 0 while the log has no room for it
	serving   bool           // leader: the no-op is committed
	checkAt   smr.Time       // leader: earliest time at which the quorum can be lost
	wroteAt   smr.Time       // last time the disk completed a write or had no entries waiting
	readyAt   smr.Time       // the time of the last Ready; Applied is not given the time
	unwanted  uint64         // no server needs the entries up to this index, unless it loses its disk
	blockedAt smr.Time       // when a proposal first found the log full because the disk lagged behind the commit index; else Never

	reads *readindex.Tracker // nil unless cfg.ReadMode needs a read index

	// Commit marks and snapshots. A commit mark is a log record that holds the commit index
	// but no entries.
	markAt        smr.Time // when to write a commit mark, unless another record stores the commit index first
	markDue       bool     // the next Ready must write a record; markAt is Never meanwhile
	snapIndex     uint64   // newest durable snapshot
	snapTerm      uint64   // term of the entry at snapIndex
	pins          pins     // snapshots in progress
	checkpointDue bool     // the next Ready must write a checkpoint (smr.Ready.Baseline)
	staleTail     bool     // during Replay: the log and the snapshot disagree at snapIndex, so later entries are invalid

	// Output for the next Ready, and scratch memory.
	events  []smr.Event              // events since the last Ready, oldest first
	lost    []smr.Tag                // proposals to report as lost; each tag is reported once
	heads   []byte                   // heads of the records and messages of the last Ready; valid until the next one
	scratch []window.Encoded         // entries of the append being handled; holds no references between calls
	gaps    [flow.MaxGaps]flow.Range // gaps of the reply being decoded or encoded
}

// New returns a Raft server. It supports PreVote and CheckQuorum. Quorums are always
// majorities, so Q1 and Q2 are ignored.
func New(cfg smr.Config) (smr.Core, error) {
	cfg.Q1, cfg.Q2 = 0, 0
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c := &core{
		cfg: cfg, self: cfg.Position(cfg.ID),
		peers:    make([]peer, len(cfg.Peers)),
		election: timer.NewElection(&cfg), contacts: timer.NewContacts(&cfg),
		reads:   readindex.New(&cfg),
		checkAt: smr.Never, blockedAt: smr.Never, markAt: smr.Never,
	}
	c.cfg.Peers = append(c.ids[:0], cfg.Peers...)
	for i, id := range cfg.Peers {
		c.peers[i].id = id
		c.peers[i].link = flow.NewLink(&cfg)
		c.peers[i].link.Share(&cfg, id)
	}
	c.setChanges(changes{{Membership: cfg.InitialMembership()}})
	c.log = newLog(window.Size(&cfg), 0, 0)
	c.log.w.Share(cfg.Memory)
	c.log.w.Accept(cfg.Offer)
	if cfg.Prefault {
		c.log.w.Prefault()
	}
	return c, nil
}

// Step implements smr.Core.
func (c *core) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return c.StepParts(now, from, frame, nil)
}

// StepParts implements smr.Gatherer. It decodes a message and calls the handler for its
// type.
func (c *core) StepParts(now smr.Time, from smr.NodeID, frame, body []byte) error {
	i := c.cfg.Position(from)
	if i < 0 || i == c.self {
		return errNotPeer
	}
	typ, flags, err := decodeHeader(frame)
	if err != nil {
		return err
	}
	switch typ {
	case typeAppend:
		var m appendEntries
		if err := m.decode(flags, frame); err != nil {
			return err
		}
		if len(body) == 0 {
			body = frame[appendSize:]
		}
		c.scratch, err = m.entriesOf(body, c.log.w.Memory(), c.scratch)
		if err == nil {
			err = c.handleAppend(now, i, &m, c.scratch)
		}
		if err != nil {
			window.Reject(c.log.w.Memory(), c.scratch)
			return err
		}
		window.Drop(c.scratch)
		return nil
	case typeAppendReply:
		m := appendReply{gaps: c.gaps[:0]}
		if err := m.decode(flags, frame); err != nil {
			return err
		}
		return c.handleAppendReply(now, i, &m)
	case typeVote:
		var m requestVote
		if err := m.decode(flags, frame); err != nil {
			return err
		}
		if m.pre {
			c.handlePreVote(now, i, &m)
		} else {
			c.handleVote(now, i, &m)
		}
		return nil
	case typeVoteReply:
		var m voteReply
		if err := m.decode(flags, frame); err != nil {
			return err
		}
		c.handleVoteReply(now, i, &m)
		return nil
	case typeTimeoutNow:
		var m timeoutNow
		if err := m.decode(flags, frame); err != nil {
			return err
		}
		c.handleTimeoutNow(now, i, &m)
		return nil
	}
	if readindex.IsMessage(frame) {
		return c.reads.Step(now, i, frame, body)
	}
	return errType
}

// Tick handles the deadlines that have expired.
func (c *core) Tick(now smr.Time) {
	if !c.started {
		return
	}
	if now >= c.markAt {
		c.markAt = smr.Never
		c.markDue = true
	}
	c.tickHandover(now)
	switch {
	case c.role == smr.Leader:
		c.tickLeader(now)
	case !c.election.Expired(now):
		if c.role != smr.Follower {
			c.retryVoteRequests(now)
		}
	case c.blockedAt != smr.Never:
		c.election.Restart(now) // a server with a hung disk could not persist its own vote
	case !c.mayCampaign():
		c.becomeFollower(now, c.term, smr.None) // stop directing clients to a silent leader
		c.election.Restart(now)
	default:
		c.event(smr.TimedOut, now, smr.None)
		c.campaign(now)
	}
}

// becomeFollower makes this server a follower in term, which must not be below the current
// term. Learning of a higher term does not reset the election timer. A leader has no
// running timer, so it starts one.
func (c *core) becomeFollower(now smr.Time, term uint64, leader smr.NodeID) {
	switch c.role {
	case smr.Leader:
		if term > c.term {
			c.reached(probe.RaftLeaderStepsDown)
		}
		c.reportLostProposals()
		c.election.Restart(now)
		c.checkAt = smr.Never
		for i := range c.peers {
			c.peers[i].link.Reset(now)
		}
		c.event(smr.SteppedDown, now, smr.None)
	case smr.Candidate:
		c.reached(probe.RaftCandidateStepsDown)
		c.event(smr.SteppedDown, now, smr.None)
	}
	if term < c.term {
		panic(fmt.Sprintf("raft: term decreases from %d to %d", c.term, term))
	}
	if term > c.term {
		c.enterTerm(term, smr.None)
	}
	c.role = smr.Follower
	c.leader = leader
	c.reviewHandover()
	c.acks = acks{matched: c.log.commit, repliedAt: now}
	c.early.clear()
	if leader != smr.None && c.followed != c.term {
		c.followed = c.term
		c.event(smr.Following, now, leader)
	}
}

// becomePreCandidate starts a pre-vote round, which asks whether this server could win an
// election. The term does not change.
func (c *core) becomePreCandidate(now smr.Time) {
	c.role = smr.PreCandidate
	c.leader = smr.None
	c.startRound(now)
}

// becomeCandidate starts an election: it increments the term, votes for itself and requests
// votes from all voters (5.2).
func (c *core) becomeCandidate(now smr.Time) {
	c.enterTerm(c.term+1, c.cfg.ID)
	c.role = smr.Candidate
	c.leader = smr.None
	c.startRound(now)
	c.event(smr.Campaign, now, smr.None)
}

// becomeLeader makes this server the leader. It appends the no-op of the new term, which
// also serves to probe the logs that the election has not shown to match.
func (c *core) becomeLeader(now smr.Time) {
	if c.role != smr.Candidate {
		panic("raft: a " + c.role.String() + " wins an election")
	}
	c.role = smr.Leader
	c.leader = c.cfg.ID
	c.noop = 0
	c.serving = false
	c.rivalry = rivalry{term: c.term}
	for i := range c.peers {
		if c.peers[i].match > c.log.last() {
			c.reached(probe.RaftLeadsShorterLog)
		}
		c.peers[i].lead(c.log.last())
	}
	c.election.Stop()
	c.regroup(now)
	for i := range c.peers {
		c.peers[i].repliedAt = now
		c.skipProbe(&c.peers[i])
	}
	c.event(smr.Elected, now, c.cfg.ID)
	c.proposeNoop()
}

// enterTerm moves to a higher term with the given vote, which may be None.
func (c *core) enterTerm(term uint64, vote smr.NodeID) {
	c.term = term
	c.vote = vote
	c.termReady = unlogged
	c.voteReady = unlogged
	if vote == smr.None {
		c.voteReady = 0 // nothing to log
	}
	for i := range c.peers {
		c.peers[i].voteReplyDue = false // the request was for an earlier term; the peer will retry
	}
}

func (c *core) termDurable() bool { return c.termReady <= c.persisted }
func (c *core) voteDurable() bool { return c.voteReady <= c.persisted && c.termDurable() }

// inLease reports whether this server is the leader, or has heard from the leader of its
// term within the minimum election timeout (dissertation, 4.2.3 and 9.6). It only keeps elections
// from disrupting a leader. Reads rely on the stricter lease of package readindex.
func (c *core) inLease(now smr.Time) bool {
	return c.role == smr.Leader || (c.leader != smr.None && now < c.heardAt+c.cfg.ElectionMin)
}

// commitTo raises the commit index. It schedules a commit mark for one heartbeat interval
// later, in case no other record stores the new index before then.
func (c *core) commitTo(now smr.Time, index uint64) {
	if index <= c.log.commit {
		return
	}
	if index > c.log.last() {
		panic(fmt.Sprintf("raft: commit index %d is beyond the last entry %d", index, c.log.last()))
	}
	c.log.commit = index
	if c.markAt == smr.Never && !c.markDue {
		c.markAt = now + c.cfg.Heartbeat
	}
}

// Persisted records that the Readys up to number are durable. This can release
// acknowledgements and votes, complete an election or advance the commit index.
func (c *core) Persisted(now smr.Time, number uint64) {
	if number > c.number {
		panic(fmt.Sprintf("raft: Ready %d was reported as persisted, but the last Ready was %d", number, c.number))
	}
	if number <= c.persisted {
		return
	}
	if c.log.overwritten > c.persisted && c.log.overwritten <= number {
		c.reached(probe.RaftOverwrittenPersisted)
	}
	c.persisted = number
	c.wroteAt = now
	c.blockedAt = smr.Never
	c.log.confirm(number)
	switch c.role {
	case smr.Leader:
		before := c.log.commit
		after := c.advanceCommit(now)
		if after > before {
			c.reached(probe.RaftCommitOwnDiskLast)
		}
	case smr.Candidate:
		c.countOwnVote(now)
	}
}

// Applied records how far the state machine has applied the log, and releases entries that
// are no longer needed.
func (c *core) Applied(index uint64) {
	if index > c.log.delivered {
		panic(fmt.Sprintf("raft: index %d was applied, but entries were delivered only up to %d", index, c.log.delivered))
	}
	c.log.applied = max(c.log.applied, index)
	c.shrink(false)
}

// Peer handles the hint that the connection to id went up or down, so that messages in
// flight may have been lost.
func (c *core) Peer(now smr.Time, id smr.NodeID, up bool) {
	i := c.cfg.Position(id)
	if i < 0 || i == c.self || c.role == smr.Follower {
		return
	}
	if c.role != smr.Leader {
		if p := &c.peers[i]; up && !p.answered {
			p.ask = true
		}
		return
	}
	if p := &c.peers[i]; p.state == replicate && p.next > p.match+1 {
		c.reached(probe.RaftLinkLost)
	}
	c.peers[i].backlog = c.log.commit
	c.peers[i].linkChanged(now, up)
	c.peers[i].released(c.log.w.First())
}

// Status implements smr.Core.
func (c *core) Status(s *smr.Status) {
	// Assigning each field is faster than a struct literal, which is built on the stack and then copied.
	s.Role, s.Term, s.Leader = c.role, c.term, c.leaderHint()
	s.First, s.Last = c.log.w.First(), c.log.last()
	s.Commit, s.Durable = c.log.commit, c.log.durable
}

// reached records that this code path ran. Simulation tests use the counts to check their
// coverage.
func (c *core) reached(place probe.ID) { c.cfg.Probes.Hit(place) }

func (c *core) event(t smr.EventType, now smr.Time, node smr.NodeID) {
	c.events = append(c.events, smr.Event{Type: t, Time: now, Term: c.term, Node: node})
}

// reportLostProposals reports each uncommitted proposal of this server as Lost, once. The
// entry may still be committed later, but without its tag.
func (c *core) reportLostProposals() {
	for i := c.log.commit + 1; i <= c.log.last(); i++ {
		if s := c.log.w.At(i); s.Tag != 0 {
			c.reached(probe.RaftTagsLost)
			c.lost = append(c.lost, s.Tag)
			s.Tag = 0
		}
	}
}

// shrink releases applied, durable entries from the in-memory log. It normally keeps the
// last Spare bytes and the entries that another server may still need, up to Retain bytes
// and half of the log's slots. A leader keeps PromptReserve bytes more for followers that reply
// promptly. When space is low, it releases those too.
//
// Entries that follow a snapshot in progress are kept, because the checkpoint needs them
// and the log on disk cannot shrink without one. With force, which means that the log is
// full, they are released as well.
func (c *core) shrink(force bool) {
	l := &c.log
	top := min(l.applied, l.durable)
	if !force {
		top = min(top, c.pins.lowest()-1)
	}
	wanted := c.wanted()
	retain := c.cfg.RetainLimit()
	retainSlots := (l.w.Limit() - l.base()) / 2
	appliedEnd := l.end(l.applied)
	// If an entry must be kept, so must all later ones.
	to := lastWhere(l.base(), top, func(i uint64) bool {
		rest := int(appliedEnd - l.end(i))
		unneeded := i < wanted || (rest >= retain && !c.reserved(i, rest-retain))
		tooManySlots := l.applied-i >= retainSlots
		if tooManySlots || (unneeded && rest >= c.cfg.Spare()) {
			return true
		}
		return c.lowOnSpace(l.bytes(l.base(), i-1), i-1-l.base())
	})
	if s := c.cfg.Share; s != nil {
		s.Retained.Use(l.bytes(max(to, l.base()), l.applied))
	}
	if to <= l.base() {
		return
	}
	l.release(to)
	c.pins.drop(to - 1)
	if c.role == smr.Leader {
		for i := range c.peers {
			if i != c.self {
				c.peers[i].released(to + 1)
			}
		}
	}
}

// reserved reports whether a leader keeps entry i, which lies excess bytes beyond the retained log,
// for a follower that replies promptly.
func (c *core) reserved(i uint64, excess int) bool {
	if c.role != smr.Leader || excess >= c.cfg.PromptReserve() {
		return false
	}
	for k := range c.peers {
		p := &c.peers[k]
		prompt := p.replies > 0 && c.readyAt-p.repliedAt < c.cfg.ElectionMin
		if prompt && p.status == member && p.state != snapshot && p.match < i {
			return true
		}
	}
	return false
}

// lowOnSpace reports whether a full load of new proposals might not fit, even after the
// given numbers of bytes and slots are freed.
func (c *core) lowOnSpace(freed int, slots uint64) bool {
	b, s := c.log.room()
	uncommitted := min(c.log.bytes(c.log.commit, c.log.last()), c.cfg.Inflight)
	all := c.log.w.Limit() - c.log.base()
	return b+freed < c.cfg.Inflight-uncommitted+2*c.cfg.MaxFrame || s+slots < all/4
}

// wanted returns the lowest index that any member may still need. It is at most the
// leader's first uncommitted index.
func (c *core) wanted() uint64 {
	if c.role == smr.Leader {
		first := c.log.commit + 1
		for i := range c.peers {
			if p := &c.peers[i]; p.status == member {
				first = min(first, p.wants())
			}
		}
		c.unwanted = max(c.unwanted, first-1)
	}
	return c.unwanted + 1
}

// appendEntry appends an entry to the log, releasing old entries if necessary. It reports
// whether the entry fit.
func (c *core) appendEntry(tag smr.Tag, e *window.Encoded) bool {
	if !c.log.append(tag, e) {
		c.shrink(true)
		if !c.log.append(tag, e) {
			return false
		}
	}
	if e.Membership {
		c.recordChange(e)
	}
	return true
}

// Data implements smr.Reader.
func (c *core) Data(index uint64) []byte { return c.log.w.Data(index) }

// Slot implements smr.Inspector. It returns the term and checksum of the entry at index.
func (c *core) Slot(index uint64) (term uint64, sum uint32, ok bool) {
	s := c.log.w.At(index)
	if s == nil {
		return 0, 0, false
	}
	return s.Ballot, s.Sum, true
}
