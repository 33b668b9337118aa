package epaxos

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/minheap"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

const (
	// maxOpen limits how far a replica's proposals may be ahead of its own executed prefix.
	maxOpen = 1 << 14
	// maxSpan limits how far any instance in memory may be ahead of the executed prefix of its owner.
	maxSpan = 16 * maxOpen
	// instanceSize is the approximate memory of an instance without its entry, in bytes.
	instanceSize = 384
	// slab is the number of instances that are allocated together.
	slab = 16
)

// instance is what a replica knows about one instance.
type instance struct {
	id    smr.Instance
	owner int
	seq   uint64

	// The durable state. The owner's ballot has round 0, and only recovery uses higher rounds.
	roles.Acceptor
	phase      smr.InstancePhase
	noop       bool   // the accepted or committed value is a no-op
	hasInitial bool   // this replica has pre-accepted or validated the entry
	deps       vector // of the latest vote, or the committed ones
	initial    vector // the dependencies that the owner proposed, if hasInitial

	// The entry that the owner proposed. It never changes, because a number is used only once.
	place   arena.Place // the encoded entry; zero if this replica does not have it
	length  int         // of the data
	sum     uint32
	logged  bool    // the log has the entry
	indexed bool    // the key table has its accesses
	holders smr.Set // the peers that have the entry or to which it is on its way

	tag      smr.Tag      // of this replica's proposal until it is delivered or lost; otherwise 0
	attempt  *attempt     // the ballot that this replica coordinates, or nil
	quorumAt smr.Time     // when a majority had pre-accepted this replica's proposal, or Never
	rival    roles.Ballot // the highest ballot that a rejection has named
	strong   bool         // its recovery waits, with enough votes to rule out any unordered fast commit
	fetching bool         // a fetch is in flight
	gone     bool         // it is in an installed snapshot, and a peer has discarded it

	vertex
}

func (in *instance) hasEntry() bool { return in.place.Block != nil }

func (in *instance) isCommitted() bool { return in.phase == smr.InstanceCommitted }

// unchanged reports whether the latest vote of this replica counts toward the fast path.
func (in *instance) unchanged() bool {
	return in.phase == smr.InstancePreAccepted && slices.Equal(in.deps, in.initial)
}

// size returns the size of the encoded entry, or 0 if this replica does not have it.
func (in *instance) size() int {
	if !in.hasEntry() {
		return 0
	}
	return window.EncodedSize(in.length)
}

func (in *instance) data() []byte {
	return in.place.Bytes(window.HeaderSize + in.length)[window.HeaderSize:]
}

// lane holds the instances of one owner.
type lane struct {
	ring []*instance // instance seq is at seq modulo the length, which is a power of two
	top  uint64      // no higher instance is in the ring
	open int         // the bytes of the entries above the executed prefix

	horizon     uint64 // see fits
	horizonFrom uint64 // the first unexecuted instance when horizon was computed

	blocked minheap.Heap[uint64, *instance] // see executor

	fetched  uint64 // all instances up to here are committed or being fetched
	fetching int    // the number of fetches in flight

	laggingAt    uint64   // the committed prefix at the last tick
	laggingSince smr.Time // the last tick at which it had grown, or no peer had a longer one

	// The stall detector; see watch.
	head      uint64   // the instance whose commit counts as progress; 0 if all known ones are committed
	since     smr.Time // when head last changed, or a recovery was last seen
	backoff   smr.Time // the random extra wait after a preemption
	preempted int      // how many recoveries in a row another replica has interrupted
	tried     bool     // a recovery has started since the last interruption
}

// store holds the instances in memory.
type store struct {
	lanes     []lane      // by the position of the owner
	known     vector      // these instances exist, and must be committed sooner or later
	committed vector      // this replica has committed or dropped these
	dropped   vector      // these have left memory
	idle      []*instance // for reuse
	bytes     int         // of all entries in memory
	meanSize  int         // the moving average of the sizes of entries

	// Own entries have their own arena, so that consecutive ones can be sent without a copy.
	ownMemory, peerMemory arena.Arena
}

// at returns an instance, or nil if it is not in memory.
func (s *store) at(owner int, seq uint64) *instance {
	l := &s.lanes[owner]
	if seq <= s.dropped[owner] || seq > l.top {
		return nil
	}
	return l.ring[seq&uint64(len(l.ring)-1)]
}

func (c *replica) lookup(id smr.Instance) *instance { return c.at(id.Owner(c.n), id.Seq(c.n)) }

// each calls visit for the instances in memory that are not in the given set.
func (s *store) each(above vector, visit func(*instance)) {
	for owner := range s.lanes {
		for seq := max(above[owner], s.dropped[owner]) + 1; seq <= s.lanes[owner].top; seq++ {
			if in := s.at(owner, seq); in != nil {
				visit(in)
			}
		}
	}
}

// obtain returns an instance and creates it if necessary. It returns nil if the instance was dropped
// or is too far ahead.
func (c *replica) obtain(owner int, seq uint64) *instance {
	c.known[owner] = max(c.known[owner], seq)
	if in := c.at(owner, seq); in != nil || seq <= c.dropped[owner] || seq > c.executed[owner]+maxSpan {
		return in
	}
	return c.create(owner, seq)
}

func (c *replica) create(owner int, seq uint64) *instance {
	l := &c.lanes[owner]
	if span := seq - c.dropped[owner]; span > uint64(len(l.ring)) {
		size := uint64(max(len(l.ring), slab))
		for size < span {
			size *= 2
		}
		ring := make([]*instance, size)
		for s := c.dropped[owner] + 1; s <= l.top; s++ {
			ring[s&(size-1)] = c.at(owner, s)
		}
		l.ring = ring
	}
	if len(c.idle) == 0 {
		fresh, vectors := make([]instance, slab), make(vector, 2*slab*c.n)
		for i := range fresh {
			fresh[i].deps = vectors[:c.n]
			fresh[i].initial = vectors[c.n : 2*c.n]
			vectors = vectors[2*c.n:]
			c.idle = append(c.idle, &fresh[i])
		}
	}
	in := c.idle[len(c.idle)-1]
	c.idle = c.idle[:len(c.idle)-1]
	in.id = smr.NewInstance(owner, seq, c.n)
	in.owner = owner
	in.seq = seq
	in.executed = c.executed.has(in) // A snapshot may include it.
	in.applied = in.executed
	l.ring[seq&uint64(len(l.ring)-1)], l.top = in, max(l.top, seq)
	c.known[owner] = max(c.known[owner], seq)
	return in
}

// drop removes the instances of an owner up to seq from memory. They must be applied.
func (c *replica) drop(owner int, seq uint64) {
	l := &c.lanes[owner]
	for s := c.dropped[owner] + 1; s <= min(seq, l.top); s++ {
		in := c.at(owner, s)
		if in == nil {
			continue
		}
		c.endAttempt(in)
		c.lose(in)
		if in.hasEntry() {
			c.bytes -= in.size()
			in.place.Block.Release()
		}
		deps, initial := in.deps, in.initial
		clear(deps)
		clear(initial)
		*in = instance{}
		in.deps, in.initial = deps, initial
		l.ring[s&uint64(len(l.ring)-1)] = nil
		c.idle = append(c.idle, in)
	}
	c.dropped[owner] = seq
}

// lose reports that this replica will not return its proposal in an instance, if it has one.
func (c *replica) lose(in *instance) {
	if in.tag != 0 {
		c.lost = append(c.lost, in.tag)
		in.tag = 0
	}
}

// fits reports whether there is room for an entry. A replica that cannot execute must not fill its
// memory with new entries, but it always has room for those that it needs next: an owner proposes at
// most Config.Inflight bytes beyond an instance before it has executed that instance.
func (c *replica) fits(owner int, seq uint64) bool {
	l, next := &c.lanes[owner], c.executed[owner]+1
	if l.open <= c.cfg.Retain+4*c.cfg.Inflight {
		return true
	}
	if l.horizonFrom != next {
		l.horizonFrom = next
		l.horizon = next
		for bytes := 0; bytes <= 3*c.cfg.Inflight && l.horizon < l.top; l.horizon++ {
			if in := c.at(owner, l.horizon); in != nil {
				bytes += in.size()
			}
		}
	}
	return seq <= l.horizon
}

// keep takes over an entry from window.DecodeInto or window.EncodeInto, unless the instance has its
// entry already or there is no room.
func (c *replica) keep(in *instance, e *window.Encoded) {
	if in.hasEntry() {
		return
	}
	if c.started && in.tag == 0 && !c.fits(in.owner, in.seq) {
		c.reached(probe.EPaxosNoRoom)
		return
	}
	in.place = e.Place
	in.length = len(e.Data)
	in.sum = e.Sum
	e.Place = arena.Place{}
	c.bytes += in.size()
	c.meanSize += (in.size() - c.meanSize) / 8
	c.detector.NoteProposal(in.owner, in.size())
	if !c.executed.has(in) {
		c.lanes[in.owner].open += in.size()
	}
}

// commit records the value that is chosen in an instance. Unless it is a no-op, the instance must
// have its entry.
func (c *replica) commit(in *instance, noop bool, deps vector, path smr.Path) {
	in.phase = smr.InstanceCommitted
	in.noop = noop
	copy(in.deps, deps)
	c.endAttempt(in)
	c.known.raise(in.deps)
	if noop {
		c.lose(in)
	} else {
		c.index(in, nil)
	}
	if in.tag != 0 {
		c.decided = append(c.decided, smr.Decision{Tag: in.tag, Path: path})
	}
	c.logInstance(in, smr.SyncNone)
	c.extendCommitted(in.owner)
	c.schedule(in)
}

func (c *replica) extendCommitted(owner int) {
	seq := max(c.committed[owner], c.dropped[owner])
	for in := c.at(owner, seq+1); in != nil && in.isCommitted(); in = c.at(owner, seq+1) {
		seq++
	}
	c.committed[owner] = seq
}
