package mencius

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos/internal/leaderless"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Protocol is the protocol "mencius".
var Protocol = smr.Protocol{
	Name:       "mencius",
	Doc:        "Paxos with rotating leaders: the replicas own the slots in turn, and skip those that they do not need",
	New:        newReplica,
	Leaderless: true,
	Nearest:    true,
	OwnedSlots: true,
	Cost:       smr.Cost{RoundTrips: 1, Messages: 3},
	ReadModes:  []smr.ReadMode{smr.ReadStale},
	Describe:   describe,
	Label:      label,

	CommitsOutOfOrder:  true,
	IgnoresCheckQuorum: true,

	DescribeTerm:   func(ballot uint64) string { return describeBallot(roles.Ballot(ballot)) },
	DescribeRecord: describeRecord,
	Guide:          guide,
	Rules:          rules,
}

// learned is the ballot under which a replica stores a value that it knows to be chosen, but has not
// accepted. It is higher than every other ballot, so phase 1 always adopts such a value.
const learned = roles.Ballot(math.MaxUint64)

// ownerBallot returns the ballot in which an owner suggests values. It is lower than the ballot of
// every revocation, whose rounds start at 1.
func ownerBallot(owner smr.NodeID) roles.Ballot { return roles.NewBallot(0, owner) }

// Limits on the distances between slots. A round is one slot of each replica.
const (
	horizon   = 1 << 19     // a replica stores no slot that is further beyond the applied index
	maxOpen   = horizon / 4 // an owner waits if more slots than this are in use but not applied
	maxAhead  = horizon / 8 // reservations and revocations reach at most this far beyond the slots in use
	minRounds = 32          // they reach at least this many rounds beyond them
)

// replica is one replica of Mencius. It implements smr.Core.
//
// All positions in the log are slot numbers. A field that is described as "the first slot" of a lane
// belongs to that lane. A field that is described as "up to" a slot is a bound, and may be any number.
type replica struct {
	cfg    smr.Config
	self   int    // this replica's position in cfg.Peers
	n      uint64 // the number of replicas, which is the distance between two slots of a lane
	others []int  // the positions of its peers
	quorum int    // the size of a majority
	rng    *rand.Rand

	started bool     // Start has been called, so the log is replayed
	now     smr.Time // the time of the last input

	slots slots  // the in-memory log
	lanes []lane // by the position of the owner
	peers []peer // by position; the element for this replica is unused

	detector *leaderless.Detector
	pacer    *leaderless.Pacer

	learner
	owner
	health
	catchUp
	storage

	in  message // the message being processed
	out output
}

// lane is the state of the slots of one owner.
type lane struct {
	first roles.Ballot // the owner's ballot
	bytes int          // of the entries that are stored but not applied

	// The acceptor. One promise covers all slots up to through.
	promised roles.Ballot // never decreases
	through  uint64       // never decreases, so a higher ballot also covers the slots of earlier promises
	promiseN uint64       // the Ready that logs the promise
	unacked  uint64       // the first slot that this replica cannot acknowledge to the owner yet
	acked    uint64       // the last suggestion before that slot that it has accepted
	duty     duty

	// The learner.
	open   uint64 // the first slot that is not known to be chosen
	filled uint64 // no slot before this one is missing; see firstMissing
	voided uint64 // the owner has reported that its values after this slot ...
	known  uint64 // ... and up to this slot are chosen

	source     int        // the peer that is being asked for slots of this lane, or nobody
	revocation revocation // this replica's attempt to revoke slots of the lane
}

// nobody is the position that stands for no replica.
const nobody = -1

// peer is what this replica knows about another one.
type peer struct {
	id smr.NodeID

	// Its messages.
	header  header           // of its newest message
	seen    bool             // a message has arrived since this replica started
	wants   []span           // the slots that it lacks, according to its newest reply
	counted uint64           // its acknowledgements of our slots up to here are counted
	echoes  fifo.Queue[echo] // its messages whose effects wait for the disk, oldest first
	echo    echo             // its newest message whose effects are durable

	// Our messages.
	link    flow.Link
	unsent  uint64   // the first of our slots that it has not been sent
	backlog uint64   // the commit index when it last came back or fetched slots; sending it the slots up to there is catch-up
	probeAt smr.Time // when to send it a numbered message at the latest
	told    told
	urgent  bool     // the next Ready must send it a message ...
	kind    smr.Kind // ... of this kind
	asked   bool     // it is the source of a lane
}

// echo describes a message that this replica has received and must echo.
type echo struct {
	seq     uint64
	number  uint64 // the Ready that must be durable first
	arrived smr.Time
}

// newReplica returns an empty replica, or an error if cfg is invalid.
func newReplica(cfg smr.Config) (smr.Core, error) {
	if err := leaderless.Validate("mencius", &cfg); err != nil {
		return nil, err
	}
	n := len(cfg.Peers)
	if q1, q2 := cfg.Quorums(); q1 != n/2+1 || q2 != n/2+1 {
		return nil, errors.New("mencius: all quorums are majorities; use multipaxos, or unset Config.Q1 and Config.Q2")
	}
	cfg.Peers = slices.Clone(cfg.Peers)
	c := &replica{
		cfg: cfg, self: cfg.Position(cfg.ID), others: leaderless.Others(&cfg), n: uint64(n), quorum: n/2 + 1,
		rng:   rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.ID))),
		lanes: make([]lane, n), peers: make([]peer, n),
	}
	c.out.life = c.rng.Uint32() | 1
	c.helper = nobody
	c.slots.init(&cfg)
	for i, id := range cfg.Peers {
		first := uint64(i + 1)
		c.lanes[i] = lane{first: ownerBallot(id), open: first, filled: first, unacked: first, source: nobody}
		c.peers[i] = peer{id: id, link: flow.NewLink(&cfg), kind: smr.Heartbeat}
	}
	c.detector = leaderless.NewDetector(&c.cfg, func(i int) *flow.Link { return &c.peers[i].link })
	c.pacer = leaderless.NewPacer(c.detector)
	return c, nil
}

// reached records a coverage probe for simulation testing.
func (c *replica) reached(place probe.ID) { c.cfg.Probes.Hit(place) }

// ownerOf returns the position of the replica that owns slot s.
func (c *replica) ownerOf(s uint64) int { return smr.Instance(s).Owner(len(c.lanes)) }

// after returns the first slot of lane q that is higher than s.
func (c *replica) after(q int, s uint64) uint64 {
	first := uint64(q + 1)
	if s < first {
		return first
	}
	return s + c.n - (s-first)%c.n
}

// before returns the slot that precedes s in its lane, or 0 if there is none.
func (c *replica) before(s uint64) uint64 { return s - min(s, c.n) }

// upTo returns the last slot of lane q that is not higher than s, or 0 if there is none.
func (c *replica) upTo(q int, s uint64) uint64 { return c.before(c.after(q, s)) }

// limit returns the highest slot that this replica may store.
func (c *replica) limit() uint64 { return c.applied + horizon }

// Tick implements smr.Core. Ready acts on all timers that have expired.
func (c *replica) Tick(now smr.Time) { c.now = now }

// Peer implements smr.Core.
func (c *replica) Peer(now smr.Time, id smr.NodeID, up bool) {
	c.now = now
	if i := c.cfg.Position(id); i >= 0 && i != c.self {
		p := &c.peers[i]
		p.link.Reset(now)
		p.wants = p.wants[:0]
		if up {
			p.probeAt = now
		}
	}
}

// Ready implements smr.Core.
func (c *replica) Ready(now smr.Time, rd *smr.Ready) {
	rd.Reset()
	c.now = now
	c.out.reset()
	if c.started {
		if now >= c.reviewAt {
			c.review()
		}
		c.runOwner()
		c.acknowledge()
		c.runRevocations()
		c.advanceCommit()
		c.chooseSources()
		c.writeRecords(rd)
		c.sendMessages(rd)
		rd.Decided = append(rd.Decided, c.decided...)
		c.decided = c.decided[:0]
		rd.Lost = append(rd.Lost, c.lost...)
		c.lost = c.lost[:0]
		rd.Deadline = c.deadline()
	}
	c.deliver(rd)
	if c.cfg.OutOfOrder {
		c.listUpcoming(rd)
	}
	rd.Leader = c.leader()
}

// deadline returns when the next timer expires.
func (c *replica) deadline() smr.Time {
	due := min(c.reviewAt, c.out.resumeAt)
	for i := range c.peers {
		if i != c.self {
			due = min(due, c.peers[i].probeAt)
		}
		if at := c.lanes[i].revocation.notBefore; at > c.now {
			due = min(due, at)
		}
	}
	return due
}

// leader returns the replica to which clients should go. That is the owner of the last value that
// was committed, unless this replica refuses proposals. It then names the next active replica, or the
// next one of all if it knows of none.
func (c *replica) leader() smr.NodeID {
	if c.active || !c.started {
		return c.lastOwner
	}
	for k := 1; k < len(c.peers); k++ {
		if i := (c.self + k) % len(c.peers); c.trusted.Has(i) {
			return c.peers[i].id
		}
	}
	return c.peers[(c.self+1)%len(c.peers)].id
}

// Status implements smr.Core. Last ignores the slots that are skipped or revoked in advance, because
// they are committed only if a later slot is used.
func (c *replica) Status(st *smr.Status) {
	term := roles.Ballot(0)
	for q := range c.lanes {
		term = max(term, c.lanes[q].promised)
	}
	*st = smr.Status{
		Role: smr.Follower, Term: uint64(term), Leader: c.leader(),
		First: c.slots.released + 1, Last: max(c.lastEntry, c.commit), Commit: c.commit, Durable: c.synced.commit,
	}
}

// Slot implements smr.Inspector. Most no-ops have no entry, and Slot does not report them.
func (c *replica) Slot(s uint64) (ballot uint64, sum uint32, ok bool) {
	if sl := c.slots.peek(s); sl.exists() {
		return uint64(sl.ballot), sl.sum, true
	}
	return 0, 0, false
}

// Data implements smr.Reader.
func (c *replica) Data(s uint64) []byte { return c.slots.peek(s).data() }

// Promised implements smr.Promiser.
func (c *replica) Promised(s uint64) (ballot uint64) {
	if s == 0 {
		return 0
	}
	if l := &c.lanes[c.ownerOf(s)]; s <= l.through {
		return uint64(l.promised)
	}
	return 0
}
