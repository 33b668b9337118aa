package epaxos

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// marks are the durable sets through which an instance passes before it may be discarded.
type marks struct {
	// floor is added to the dependencies of every vote of this replica.
	floor vector
	// All instances in settled are chosen. Any other one can be committed on the fast path only if it
	// depends on all of sealed. Validation rejects it otherwise, and needs no sealed instance.
	sealed, settled vector
}

func (m *marks) set(from *marks) {
	copy(m.floor, from.floor)
	copy(m.sealed, from.sealed)
	copy(m.settled, from.settled)
}

// round is a mark that a majority has durably reached. It takes effect when this replica has executed
// all instances in which that majority may have voted before.
type round struct {
	active        bool
	target, needs vector
}

// compaction decides what a replica may discard. The floors of a majority become sealed, and the sealed
// instances of a majority become the base. DESIGN.md has the proof. What sealed and base state is true
// for all replicas, so they also learn both from each other.
type compaction struct {
	marks   marks  // the current marks, which may not be logged yet
	writing marks  // the marks in the Ready with the number written
	durable marks  // the marks that this replica reports
	changed bool   // the marks or the base must be logged
	written uint64 // the Ready that has writing, or 0 if it is durable

	// Every state of any replica whose index is at least baseIndex includes base. This replica has
	// applied that many instances, but not yet nextBaseIndex, which is 0 if there is no next base.
	base, nextBase           vector
	baseIndex, nextBaseIndex uint64

	sealing, basing round
	reported        bool     // a new report may allow another round
	sinceStep       int      // the bytes executed since the floor was last raised
	column          []uint64 // scratch space

	pins         []pin  // the snapshots in progress, oldest first
	checkpointAt uint64 // the index of the snapshot for which the next Ready writes a checkpoint, or 0
}

func (m *compaction) init(n int) {
	for _, k := range []*marks{&m.marks, &m.writing, &m.durable} {
		allocate(n, &k.floor, &k.sealed, &k.settled)
	}
	m.pins = make([]pin, 0, maxPins)
	allocate(n, &m.base, &m.nextBase, &m.sealing.target, &m.sealing.needs, &m.basing.target, &m.basing.needs)
}

// compact advances the marks and the base. It runs before each Ready.
func (c *replica) compact() {
	if c.sinceStep >= max(c.cfg.Spare()/4, c.cfg.MaxFrame) {
		c.sinceStep = 0
		c.stepFloor()
		c.reportToAll()
	}
	if c.reported {
		c.reported = false
		c.startRound(&c.sealing, c.marks.sealed, func(p *peer) vector { return p.floor })
		c.startRound(&c.basing, c.base, func(p *peer) vector { return p.sealed })
	}
	if c.endRound(&c.sealing) {
		c.seal(c.sealing.target, c.sealing.needs)
	}
	if c.endRound(&c.basing) {
		c.learnBase(c.basing.target, c.count)
	}
}

// stepFloor raises the floor to what the responsive voters have executed. Their next proposals depend on
// that anyway, so the floor does not cost them the fast path. It does not wait for one that is far behind.
func (c *replica) stepFloor() {
	tolerated := uint64((c.cfg.Retain + 2*c.n*c.cfg.Inflight) / (c.meanSize + instanceSize))
	copy(c.vec, c.executed)
	for _, i := range c.others {
		if p := &c.peers[i]; p.votes() && p.index+tolerated >= c.count {
			c.vec.lower(p.executed)
		}
	}
	c.raiseFloor(c.vec)
}

func (c *replica) raiseFloor(floor vector) {
	if !c.marks.floor.covers(floor) {
		c.marks.floor.raise(floor)
		c.known.raise(floor)
		c.changed = true
	}
}

// startRound starts a round if the reports of a majority exceed current. Each report came with the
// instances that its sender knew, so c.known includes those.
func (c *replica) startRound(r *round, current vector, report func(*peer) vector) {
	if r.active {
		return
	}
	for owner := range r.target {
		c.column = c.column[:0]
		for i := range c.peers {
			c.column = append(c.column, report(&c.peers[i])[owner])
		}
		slices.Sort(c.column)
		r.target[owner] = c.column[c.n-c.majority]
	}
	r.active = !current.covers(r.target)
	copy(r.needs, c.known)
}

// endRound reports whether a round takes effect now.
func (c *replica) endRound(r *round) bool {
	if !r.active || c.remainder.Len() > 0 || !c.executed.covers(r.needs) {
		return false
	}
	r.active = false
	return true
}

func (c *replica) seal(sealed, settled vector) {
	if !c.marks.sealed.covers(sealed) {
		c.marks.sealed.raise(sealed)
		c.marks.settled.raise(settled)
		c.known.raise(settled)
		c.raiseFloor(sealed)
		c.changed = true
	}
}

// learnBase records that every state with at least the given index includes base.
func (c *replica) learnBase(base vector, index uint64) {
	switch {
	case c.base.covers(base):
	case index <= c.appliedIndex:
		c.raiseBase(base, index)
	case c.nextBaseIndex == 0 || index < c.nextBaseIndex:
		copy(c.nextBase, base)
		c.nextBaseIndex = index
	}
}

func (c *replica) raiseBase(base vector, index uint64) {
	for owner, seq := range base {
		// A peer's base may arrive before the seal that allows this replica to forget it.
		seq = min(seq, c.marks.sealed[owner], c.applied[owner])
		if seq <= c.base[owner] {
			continue
		}
		c.base[owner] = seq
		c.baseIndex = max(c.baseIndex, index)
		c.changed = true
		if seq > c.committed[owner] { // A snapshot has replaced some of them, so they are of no use to a peer.
			c.drop(owner, seq)
			c.extendCommitted(owner)
		}
	}
	c.trim()
}

// trim drops instances of the base, oldest first. It keeps Config.Retain bytes while a peer needs
// them, and more for the checkpoint of a snapshot in progress.
func (c *replica) trim() {
	retained := c.bytes
	for owner := range c.lanes {
		retained += int(c.executed[owner]-c.dropped[owner])*instanceSize - c.lanes[owner].open
	}
	for retained > c.cfg.Spare() {
		var oldest *instance
		for owner := range c.lanes {
			in := c.at(owner, c.dropped[owner]+1)
			droppable := in != nil && c.base.has(in)
			if droppable && (oldest == nil || in.index < oldest.index) {
				oldest = in
			}
		}
		if oldest == nil {
			return
		}
		keptForPeer := retained <= c.cfg.Retain && c.peerLacks(oldest)
		pinned := len(c.pins) > 0 && !c.pins[0].base.has(oldest)
		keptForCheckpoint := pinned && retained <= 2*c.cfg.Retain+8*c.cfg.Inflight
		if keptForPeer || keptForCheckpoint {
			return
		}
		retained -= oldest.size() + instanceSize
		c.drop(oldest.owner, oldest.seq)
	}
}

func (c *replica) peerLacks(in *instance) bool {
	return slices.ContainsFunc(c.others, func(i int) bool { return !c.peers[i].committed.has(in) })
}

func (c *replica) logMarks(sync smr.SyncKind, base vector, index uint64) {
	c.log(sync, &item{op: opLogMarks, other: roles.Ballot(index)}, nil, c.marks.floor, c.marks.sealed, c.marks.settled, base)
}

// logChangedMarks logs the marks. They need no sync of their own, because they matter only while new
// instances arrive.
func (c *replica) logChangedMarks() {
	if !c.changed {
		return
	}
	c.changed = false
	c.logMarks(smr.SyncNone, c.base, c.baseIndex)
	if c.written == 0 {
		c.writing.set(&c.marks)
		c.written = c.number + 1
	}
}

// confirmMarks handles the end of a write of the marks.
func (c *replica) confirmMarks() {
	if c.written == 0 || c.written > c.persisted {
		return
	}
	c.durable.set(&c.writing)
	c.written = 0
	c.changed = c.changed || !c.durable.floor.covers(c.marks.floor) || !c.durable.sealed.covers(c.marks.sealed)
	c.countMarks(c.self, c.durable.floor, c.durable.sealed)
}

// countMarks records the durable marks of a replica.
func (c *replica) countMarks(from int, floor, sealed vector) {
	if p := &c.peers[from]; !p.nonVoter {
		p.floor.raise(floor)
		p.sealed.raise(sealed)
		c.reported = true
	}
}
