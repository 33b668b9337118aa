package etcd

import (
	"io"
	"log"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/bench/smr/window"
)

// Protocol is etcd's Raft library running on consbench's networks and logs.
var Protocol = smr.Protocol{
	Name: "etcd",
	Doc:  "go.etcd.io/raft " + version + " on consbench's own network and log",
	New:  New,

	RandomizesTimeout: true,

	ReadModes:   []smr.ReadMode{smr.ReadIndex, smr.ReadFollower, smr.ReadStale},
	LogMatching: true,
	Changes:     smr.ChangeOnApply,
	Transfers:   true,
	// The library cannot exclude a voter that lost its log from quorums. A leader applies and
	// acknowledges only entries that are in its own log, and stays leader when that log hangs.
	CannotSurvive: smr.LostLogs | smr.HungLogs,
	Describe:      describe,

	DescribeRecord: describeRecord,

	Setup: []string{"go.etcd.io/raft " + version, "uses consbench's log and network", "asynchronous storage writes", "one proposal message per event-loop iteration"},
}

// silent discards the library's log output. Its Panic methods still panic.
var silent = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}

// core is one replica.
type core struct {
	cfg  smr.Config
	log  *storage
	node *raft.RawNode // nil until Start

	role     smr.Role // role, hard and leader are as of the last call of observe
	hard     pb.HardState
	leader   smr.NodeID
	followed uint64 // last term in which Following was reported

	election timer.Election
	heardAt  smr.Time // when the last message from this term's leader arrived
	beatAt   smr.Time // leader: the next tick

	queue         []pb.Entry // proposals that the library has not seen
	inFlight      []smr.Tag  // tags of the uncommitted local proposals, including queue; 0 for a membership
	inFlightFrom  uint64     // index of the first one
	inFlightBytes int        // bytes of those that have a tag
	noop          uint64     // leader: the index of the no-op that starts its term
	serving       bool       // leader: the no-op is committed

	peers     []peer // by position
	number    uint64 // of the last Ready with records
	written   pb.HardState
	termAt    uint64 // the Ready that logged the current term
	syncAt    uint64 // the last Ready that needs a sync
	durable   uint64 // the index of the last durable entry
	writes    []write
	responses []responses // the library's responses that wait for a Ready to be durable
	frames    []pb.Message
	synced    uint64 // the last durable Ready

	delivered   uint64 // the last index returned as committed
	snapshot    mark   // the newest durable snapshot
	conflicting bool   // during Replay: the log conflicts with the snapshot, so its later entries are ignored
	baseline    bool   // a checkpoint is due

	retention retention
	members   members
	transfer  transfer

	reads  reads
	events []smr.Event
	lost   []smr.Tag
	heads  []byte
}

// mark is the index of an entry, and its term.
type mark struct{ index, term uint64 }

// peer is the replication state for one other replica.
type peer struct {
	sent   uint64 // the last entry that was sent to it, or that it has missed
	match  uint64 // leader: the last entry that it has acknowledged in this term
	behind bool   // it needs a snapshot
	acked  uint64 // the last entry that this replica acknowledged to it as the leader

	heardAt smr.Time // when its last message arrived
}

// write is a Ready that is not durable yet, with the last of its entries that has not been
// overwritten.
type write struct{ number, last uint64 }

// responses are messages that wait until a Ready is durable.
type responses struct {
	number   uint64
	messages []pb.Message
}

// New returns a replica. It honours PreVote and CheckQuorum, and always uses majority quorums.
func New(cfg smr.Config) (smr.Core, error) {
	cfg.Q1, cfg.Q2 = 0, 0
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.NonVoter {
		return nil, errLostLog
	}
	return &core{
		cfg: cfg, log: newStorage(&cfg), peers: make([]peer, len(cfg.Peers)),
		election: timer.NewElection(&cfg), beatAt: smr.Never, reads: reads{deadline: smr.Never},
		members: members{history: []change{{0, cfg.InitialMembership()}}}, transfer: transfer{deadline: smr.Never},
	}, nil
}

// Start ends recovery. Only a leader is ticked, because a ticked follower would draw its timeout from
// a random source that cannot be seeded. Followers use a consbench timer that calls Campaign.
func (c *core) Start(now smr.Time) {
	c.hard.Commit = c.delivered
	if c.hard.Term < c.snapshot.term {
		c.hard.Term, c.hard.Vote = c.snapshot.term, 0
	}
	c.baseline = c.conflicting
	c.durable = c.log.last()
	c.written = c.hard
	_ = c.log.SetHardState(c.hard) // it never fails
	c.log.initial = c.confState(c.members.current())
	node, err := raft.NewRawNode(&raft.Config{
		ID: uint64(c.cfg.ID), Storage: c.log, Applied: c.delivered, Logger: silent,
		HeartbeatTick: 1, ElectionTick: max(2, int((c.cfg.ElectionMin+c.cfg.Heartbeat-1)/c.cfg.Heartbeat)),
		PreVote: c.cfg.PreVote, CheckQuorum: c.cfg.CheckQuorum,
		AsyncStorageWrites:       true,
		StepDownOnRemoval:        true,
		MaxSizePerMsg:            uint64(c.cfg.MaxFrame - maxHead),
		MaxInflightMsgs:          4096,
		MaxInflightBytes:         uint64(2 * c.cfg.Inflight),
		MaxCommittedSizePerReady: maxReady,
	})
	if err != nil {
		panic(err) // New has validated the configuration
	}
	c.node = node
	c.election.Start(now, &c.cfg, false)
}

// Step handles a message from a peer.
func (c *core) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	i := c.cfg.Position(from)
	if i < 0 || from == c.cfg.ID {
		return errNotPeer
	}
	m, err := c.log.decode(frame)
	if err != nil {
		return err
	}
	if isForRead(&m) && !c.cfg.ReadMode.NeedsIndex() {
		return errFrame
	}
	m.From, m.To = uint64(from), uint64(c.cfg.ID)
	c.noteMissedEntries(now, &c.peers[i], &m)
	c.noteReplicated(&c.peers[i], &m)
	c.endLease(now)
	if c.cfg.Reconfigures && c.intercept(now, &m) {
		return nil
	}
	if isReadIndex(&m) {
		c.stepRead(now, m)
		return nil
	}
	c.step(now, m)
	switch m.Type {
	case pb.MsgAppResp:
		if p := &c.peers[i]; !m.Reject && m.Index+1 >= c.log.first() {
			p.behind = false
		}
	case pb.MsgApp, pb.MsgHeartbeat:
		if m.Term == c.hard.Term && c.leader == from {
			c.heardAt = now
			c.election.Restart(now)
		}
	case pb.MsgVote:
		if m.Term == c.hard.Term && c.hard.Vote == m.From {
			c.election.Restart(now)
		}
	case pb.MsgTimeoutNow:
		if c.role == smr.Candidate && c.hard.Term == m.Term+1 {
			c.election.Restart(now)
		}
	}
	return nil
}

// step passes a message to the library and records the resulting changes of state.
func (c *core) step(now smr.Time, m pb.Message) {
	_ = c.node.Step(m) // only proposals cause errors
	c.observe(now)
}

// Tick handles the timers that have expired.
func (c *core) Tick(now smr.Time) {
	switch {
	case c.role == smr.Leader:
		if now >= c.transfer.deadline {
			c.abortTransfer()
		}
		if now < c.beatAt {
			return
		}
		c.beatAt = now + c.cfg.Heartbeat
		// A peer may have its snapshot by now, which the next append checks. The library can wait for a snapshot
		// that the adapter no longer requests, and ignores the report for all other peers.
		for _, id := range c.cfg.Peers {
			c.node.ReportSnapshot(uint64(id), raft.SnapshotFinish)
		}
		c.node.Tick()
		c.checkTransfer()
	default:
		c.endLease(now)
		if !c.election.Expired(now) {
			return
		}
		c.election.Restart(now)
		if c.cfg.Reconfigures && !c.members.current().Votes(c.cfg.ID) {
			_ = c.node.ForgetLeader() // it never fails
			break
		}
		c.events = append(c.events, smr.Event{Type: smr.TimedOut, Time: now, Term: c.hard.Term})
		_ = c.node.Campaign() // it never fails
	}
	c.observe(now)
}

// endLease makes a follower forget its leader if the lease has expired. It runs on ticks and before
// each message, because a vote request may arrive before the tick.
func (c *core) endLease(now smr.Time) {
	if now >= c.leaseEnd() {
		_ = c.node.ForgetLeader() // it never fails
		c.observe(now)
	}
}

// leaseEnd returns the time from which a follower may vote for a replica other than its leader. The
// library would count ticks for this, but followers are not ticked.
func (c *core) leaseEnd() smr.Time {
	if !c.cfg.CheckQuorum || c.leader == smr.None || c.role == smr.Leader {
		return smr.Never
	}
	return c.heardAt + c.cfg.ElectionMin
}

var roles = [...]smr.Role{
	raft.StateFollower: smr.Follower, raft.StatePreCandidate: smr.PreCandidate,
	raft.StateCandidate: smr.Candidate, raft.StateLeader: smr.Leader,
}

// observe copies the library's role, leader and hard state, and emits election events for any changes.
func (c *core) observe(now smr.Time) {
	s := c.node.BasicStatus()
	role, leader := roles[s.RaftState], smr.NodeID(s.Lead)
	if role == c.role && leader == c.leader && s.Term == c.hard.Term {
		c.hard = s.HardState
		return
	}
	event := func(t smr.EventType, term uint64, node smr.NodeID) {
		c.events = append(c.events, smr.Event{Type: t, Time: now, Term: term, Node: node})
	}
	was, term := c.role, c.hard.Term
	c.role, c.leader, c.hard = role, leader, s.HardState
	c.reads.dropped = true
	if was == smr.Leader && role != smr.Leader {
		c.giveUp()
		c.beatAt, c.transfer, c.members.proposed = smr.Never, transfer{deadline: smr.Never}, 0
		c.election.Restart(now)
	}
	switch {
	case role == smr.Follower && (was == smr.Leader || was == smr.Candidate):
		event(smr.SteppedDown, term, smr.None)
	case role == smr.Candidate && (was != role || s.Term != term):
		event(smr.Campaign, s.Term, smr.None)
	case role == smr.Leader && was != role:
		event(smr.Elected, s.Term, leader)
		c.lead(now)
	}
	if role == smr.Follower && leader != smr.None && c.followed != s.Term {
		c.followed = s.Term
		c.peers[c.cfg.Position(leader)].acked = 0
		event(smr.Following, s.Term, leader)
	}
}

// lead starts a term as the leader. The library has already appended a no-op.
func (c *core) lead(now smr.Time) {
	c.election.Stop()
	c.beatAt = now + c.cfg.Heartbeat
	c.noop, c.serving = c.log.last()+1, false
	c.inFlightFrom = c.noop + 1
	for i := range c.peers {
		c.peers[i] = peer{sent: c.noop - 1}
	}
}

// giveUp reports all uncommitted local proposals as Lost, because this replica can no longer know
// their outcome.
func (c *core) giveUp() {
	for _, tag := range c.inFlight {
		if tag != 0 {
			c.lost = append(c.lost, tag)
		}
	}
	clear(c.queue)
	c.inFlight, c.queue, c.inFlightBytes = c.inFlight[:0], c.queue[:0], 0
}

// Propose queues an entry. Ready passes all queued entries to the library in one message.
func (c *core) Propose(_ smr.Time, tag smr.Tag, data []byte) error {
	size := window.EncodedSize(len(data))
	switch {
	case c.role != smr.Leader:
		return smr.ErrNotLeader
	case len(data) > c.cfg.MaxFrame-smr.Overhead:
		return errTooLong
	case c.inFlightBytes > 0 && c.inFlightBytes+size > c.cfg.Inflight, c.transfer.to != smr.None:
		return smr.ErrFull
	}
	index := c.inFlightFrom + uint64(len(c.inFlight))
	c.queue = append(c.queue, pb.Entry{Data: c.log.encode(c.hard.Term, index, data)})
	c.inFlight = append(c.inFlight, tag)
	c.inFlightBytes += size
	return nil
}

// Peer notifies the library that messages to a peer may have been lost.
func (c *core) Peer(now smr.Time, id smr.NodeID, _ bool) {
	c.node.ReportUnreachable(uint64(id))
	c.observe(now)
}

// Persisted records that a Ready is durable. The next Ready sends the responses that waited for it.
func (c *core) Persisted(_ smr.Time, number uint64) {
	c.synced = max(c.synced, number)
	for len(c.writes) > 0 && c.writes[0].number <= number {
		c.durable = max(c.durable, c.writes[0].last)
		c.writes = c.writes[1:]
	}
}

// Status returns the state of the replica.
func (c *core) Status(s *smr.Status) {
	*s = smr.Status{
		Role: c.role, Term: c.hard.Term, Leader: c.leader,
		First: c.log.first(), Last: c.log.last(), Commit: c.delivered, Durable: c.durable,
	}
}

// Vote implements [smr.Voter].
func (c *core) Vote() (term uint64, to smr.NodeID) { return c.hard.Term, smr.NodeID(c.hard.Vote) }

// Slot implements [smr.Inspector].
func (c *core) Slot(index uint64) (term uint64, sum uint32, ok bool) {
	e := c.log.at(index)
	if e == nil {
		return 0, 0, false
	}
	return e.Term, checksum(e), true
}

// Data implements [smr.Reader].
func (c *core) Data(index uint64) []byte { return payload(c.log.at(index)) }
