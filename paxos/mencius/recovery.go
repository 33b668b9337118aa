package mencius

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

const (
	// maxPins is the number of snapshots in progress for which entries are kept. Some never end in a call
	// of Snapshotted, because they are taken only to be sent to a peer.
	maxPins = 4
	// replayHorizon is how far beyond the commit index a record can reach. A replica stores slots up to
	// horizon beyond its commit index, and logs that index at least every maxOpen slots.
	replayHorizon = 2 * horizon
)

// Meta implements smr.Core. A snapshot records the size of the cluster, which decides who owns a slot.
func (c *replica) Meta(index uint64, dst []byte) []byte {
	if len(c.pins) == maxPins {
		c.pins = slices.Delete(c.pins, 0, 1)
	}
	c.pins = append(c.pins, index)
	return append(dst, byte(c.n))
}

// pinned returns the slot after which a checkpoint may need the entries.
func (c *replica) pinned() uint64 {
	if c.checkpoint {
		return c.snapshot
	}
	for _, index := range c.pins {
		if index >= c.slots.released && index > c.snapshot {
			return index
		}
	}
	return math.MaxUint64
}

// Snapshotted implements smr.Core.
func (c *replica) Snapshotted(index uint64) {
	if index >= c.snapshot && index <= c.applied {
		c.snapshot = index
		c.checkpoint = true
	}
}

// Installed implements smr.Core.
func (c *replica) Installed(now smr.Time, index uint64, _ []byte) {
	c.now = now
	if index <= c.applied {
		return
	}
	for c.proposals.Len() > 0 && c.proposals.Front().slot <= index {
		if tag := c.finish(); tag != 0 {
			c.reached(probe.MenciusTagsLost)
			c.lost = append(c.lost, tag)
		}
	}
	c.voided = max(c.voided, index) // The snapshot does not show which of this replica's values were chosen.
	c.resetToSnapshot(index)
	c.checkpoint = true
	c.reviewAt = now
}

// resetToSnapshot advances the replica to the state of the snapshot at index.
func (c *replica) resetToSnapshot(index uint64) {
	c.retire(index)
	c.slots.release(index)
	c.retained = 0
	c.snapshot = index
	c.delivered = max(c.delivered, index)
	c.synced.commit = max(c.synced.commit, index)
	c.commitUpTo(index)
}

// commitUpTo raises the commit index without looking at the slots.
func (c *replica) commitUpTo(index uint64) {
	c.commit = max(c.commit, index)
	c.waiting = false
	c.useUpTo(index)
	for q := range c.lanes {
		c.lanes[q].open = max(c.lanes[q].open, c.after(q, index))
		c.advanceLane(q)
	}
}

// Restore implements smr.Core.
func (c *replica) Restore(index uint64, meta []byte) error {
	if index == 0 {
		return nil
	}
	if index > maxSlot || len(meta) != 1 || uint64(meta[0]) != c.n {
		return malformed("the snapshot at slot %d is not one of a Mencius cluster of %d replicas", index, c.n)
	}
	c.resetToSnapshot(index)
	return nil
}

// Replay implements smr.Core.
func (c *replica) Replay(b []byte) error {
	rec, err := parseRecord(b, c.noops)
	c.noops = rec.spans
	switch {
	case err != nil:
		return err
	case rec.kind == recordCheckpoint && rec.commit > c.snapshot:
		return malformed("the checkpoint needs the snapshot at slot %d, but the newest is at slot %d", rec.commit, c.snapshot)
	case rec.top > c.commit+replayHorizon:
		return malformed("a record reaches slot %d, which is too far beyond the commit index %d", rec.top, c.commit)
	}
	for i := range rec.spans {
		if err := c.replaySpan(&rec.spans[i]); err != nil {
			return err
		}
	}
	for rest := rec.entries; len(rest) > 0; {
		var e window.Encoded
		e, rest, err = window.DecodeInto(&c.slots.memory, rest)
		if err != nil {
			return malformed("an entry of a record: %v", err)
		}
		stored := takeOver(&e)
		if !c.validEntry(&e) || e.Index > rec.top {
			stored.drop()
			return malformed("a record has an invalid entry for slot %d", e.Index)
		}
		c.replayVote(e.Index, roles.Ballot(e.Ballot), stored)
	}
	c.reserved = max(c.reserved, rec.reserved)
	c.useUpTo(rec.top)
	for s := c.commit + 1; s <= rec.commit; s++ {
		c.slots.at(s).chosen = true
	}
	c.commitUpTo(rec.commit)
	return nil
}

func (c *replica) replaySpan(sp *span) error {
	q := c.ownerOf(sp.lo)
	tooFar := sp.op == opAccept && sp.hi > c.commit+replayHorizon
	if (sp.hi-sp.lo)%c.n != 0 || tooFar {
		return malformed("a record has the invalid range of slots %d to %d", sp.lo, sp.hi)
	}
	if l := &c.lanes[q]; sp.op == opPromise {
		l.promised, l.through = max(l.promised, sp.ballot), max(l.through, sp.hi)
		return nil
	}
	for s := max(sp.lo, c.after(q, c.commit)); s <= sp.hi; s += c.n {
		c.replayVote(s, sp.ballot, entry{})
	}
	return nil
}

// replayVote restores the proposal that was accepted in slot s. It takes over the reference of e.
func (c *replica) replayVote(s uint64, b roles.Ballot, e entry) {
	if s <= c.commit {
		e.drop()
		return
	}
	sl := c.put(c.ownerOf(s), s, b, e)
	sl.chosen = sl.chosen || b == learned
}

// Start implements smr.Core. An earlier incarnation may have used any reserved slot, so this one starts
// after them and leaves the open ones to a revocation.
func (c *replica) Start(now smr.Time) {
	c.started = true
	c.now = now
	c.recovered = c.reserved
	c.voided = c.recovered
	own := &c.lanes[c.self]
	c.hidden = c.after(c.self, max(c.recovered, c.commit))
	c.giveUp(max(c.before(c.hidden), c.top))
	c.next = max(c.next, c.hidden)
	c.yield(own.through)
	own.unacked = c.hidden
	c.marked = c.commit
	c.markable = c.commit
	c.synced = write{commit: c.commit, top: c.top, reserved: c.reserved}
	for i := range c.peers {
		c.peers[i].unsent = c.hidden
	}
	c.startHealth()
}
