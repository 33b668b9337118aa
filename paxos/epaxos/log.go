package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/paxos/internal/roles"
)

const (
	// maxRecord is the size at which a record is full.
	maxRecord = 256 << 10
	// maxReplaySpan is like maxSpan for the log and for snapshots. They may exceed maxSpan, because a
	// snapshot from a peer can lack instances that were executed here.
	maxReplaySpan = 1 << 24
)

// journal collects the records for the next Ready, and tracks what is durable.
type journal struct {
	record  packet         // the record being built
	records []smr.Record   // the finished records for the next Ready
	sync    smr.SyncKind   // the strongest sync that any of them needs
	held    []*arena.Block // the bodies of the records, in case their instances are dropped
	handed  int            // how many of them belong to the previous Ready

	number    uint64   // of the last Ready with records
	barrier   uint64   // the Ready that has the latest vote; a reply waits until it is durable
	persisted uint64   // all Readys up to this one are durable
	syncedAt  smr.Time // when the log last made progress or began to be needed
	lastSync  smr.Time // how long the last sync took

	// The log has the commits of all applied instances, so a restart recovers them once it is durable.
	durableIndex  uint64
	loggingIndex  uint64 // the next durableIndex
	loggingNumber uint64 // the Ready that it waits for
}

// log adds an item to the next Ready. If in is not nil, the item carries its entry.
func (c *replica) log(sync smr.SyncKind, it *item, in *instance, vectors ...vector) {
	if c.record.size() >= maxRecord || (in != nil && !c.record.takes(in)) {
		c.finishRecord()
	}
	if in != nil {
		it.flags |= flagEntry
		if c.record.body == 0 {
			in.place.Block.Hold()
			c.held = append(c.held, in.place.Block)
		}
		c.record.addEntry(in)
	}
	c.record.items = appendItem(c.record.items, it, vectors...)
	if sync != smr.SyncNone {
		if c.barrier <= c.persisted {
			c.syncedAt = c.now
		}
		c.sync = max(c.sync, sync)
		c.barrier = c.number + 1
	}
}

func (c *replica) finishRecord() {
	if c.record.size() > 0 {
		head, body, place := c.record.finish(c.n, nil)
		c.records = append(c.records, smr.Record{Head: head, Body: body, Place: place})
	}
}

// logInstance logs the state of an instance, and its entry if the log does not have it yet.
func (c *replica) logInstance(in *instance, sync smr.SyncKind) {
	if !c.started {
		return
	}
	var carried *instance
	if in.hasEntry() && !in.logged {
		carried = in
		in.logged = true
	}
	it := item{op: opLogCommit, flags: flagIf(in.noop, flagNoop), id: in.id, ballot: in.Promised, other: in.Accepted}
	if in.isCommitted() {
		c.log(sync, &it, carried, in.deps)
		return
	}
	it.op = opLogVote
	it.flags |= flagIf(in.phase == smr.InstancePreAccepted, flagPreAccepted) | flagIf(in.hasInitial, flagInitial)
	c.log(sync, &it, carried, in.deps, in.initial)
}

func (c *replica) logReservation() {
	c.log(smr.SyncEntries, &item{op: opLogReserve, other: roles.Ballot(c.reserved)}, nil)
}

// writeRecords moves the records to rd.
func (c *replica) writeRecords(rd *smr.Ready) {
	if c.checkpointAt != 0 {
		rd.Baseline = c.checkpoint()
	}
	c.logChangedMarks()
	c.finishRecord()
	for _, b := range c.held[:c.handed] {
		b.Release()
	}
	c.held = c.held[:copy(c.held, c.held[c.handed:])]
	c.handed = len(c.held)
	if len(c.records) == 0 {
		return
	}
	c.number++
	rd.Number = c.number
	rd.Sync = c.sync
	rd.Records = append(rd.Records, c.records...)
	c.records = c.records[:0]
	c.sync = smr.SyncNone
	c.record.rewind()
}

// advanceDurableIndex updates the index that Status reports as durable. Call it after writeRecords.
func (c *replica) advanceDurableIndex() {
	if c.loggingNumber <= c.persisted {
		c.durableIndex = c.loggingIndex
		c.loggingIndex = c.appliedIndex
		c.loggingNumber = c.number
	}
}

// Persisted implements smr.Core.
func (c *replica) Persisted(now smr.Time, number uint64) {
	if number > c.persisted {
		if c.barrier > c.persisted {
			c.lastSync = now - c.syncedAt
		}
		c.now = now
		c.persisted = number
		c.syncedAt = now
		c.confirmMarks()
	}
}

// Replay implements smr.Core.
func (c *replica) Replay(record []byte) error {
	if err := c.in.decode(record, nil, true, &c.peerMemory); err != nil {
		return err
	}
	defer c.in.release()
	if c.in.n != c.n {
		return malformed("the record is from a cluster of %d replicas, not %d", c.in.n, c.n)
	}
	for i := range c.in.items {
		switch it := &c.in.items[i]; it.op {
		case opLogReserve:
			c.reserved = max(c.reserved, min(uint64(it.other), maxSeq))
		case opLogMarks:
			c.raiseFloor(it.vector(0, c.n))
			c.seal(it.vector(1, c.n), it.vector(2, c.n))
			c.learnBase(it.vector(3, c.n), uint64(it.other))
		default:
			if err := c.replayInstance(it); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *replica) replayInstance(it *item) error {
	owner, seq := it.id.Owner(c.n), it.id.Seq(c.n)
	in := c.at(owner, seq)
	switch {
	case seq <= c.dropped[owner]:
		return nil
	case seq > c.executed[owner]+maxReplaySpan:
		return malformed("instance %s is too far ahead of the snapshot", it.id.Name(c.cfg.Peers))
	case in == nil:
		in = c.create(owner, seq)
	case in.isCommitted():
		return nil
	}
	if it.entry != nil {
		c.keep(in, it.entry)
		in.logged = true
	}
	phase := it.phase()
	hasVote := phase != smr.InstanceUnknown && !it.has(flagNoop)
	needsEntry := it.has(flagInitial) || hasVote
	if !in.hasEntry() && needsEntry {
		return malformed("the log lacks the entry of instance %s", it.id.Name(c.cfg.Peers))
	}
	in.Acceptor = roles.Acceptor{Promised: it.ballot, Accepted: it.other}
	if phase == smr.InstanceCommitted {
		c.commit(in, it.has(flagNoop), it.vector(0, c.n), smr.SlowPath)
		return nil
	}
	in.phase = phase
	in.noop = it.has(flagNoop)
	in.hasInitial = it.has(flagInitial)
	copy(in.deps, it.vector(0, c.n))
	copy(in.initial, it.vector(1, c.n))
	c.index(in, nil)
	return nil
}

// phase returns the phase that an opLogVote or opLogCommit stores.
func (it *item) phase() smr.InstancePhase {
	switch {
	case it.op == opLogCommit:
		return smr.InstanceCommitted
	case it.other != 0:
		return smr.InstanceAccepted
	case it.has(flagPreAccepted):
		return smr.InstancePreAccepted
	}
	return smr.InstanceUnknown
}
