package replica

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

const (
	// maxApplyBacklog is how much work a replica lets the state machine have ahead of it before it
	// stops proposing.
	maxApplyBacklog = smr.Time(100 * time.Millisecond)

	// maxEntryApplyTime limits batches, because no command of an entry gets its response before
	// the whole entry is applied.
	maxEntryApplyTime = smr.Time(10 * time.Millisecond)
)

// slowApplier models a state machine that runs beside the event loop and takes
// Options.ApplyLatency for each write. It holds each committed entry until the time for its writes
// has passed. Its times are those of [slowApplier.clock].
//
// The core keeps every entry that is not applied, so the size of its in-memory log bounds the
// backlog of a follower.
type slowApplier struct {
	g        *Group
	board    *Board    // of the host
	database *Database // may be nil
	entries  fifo.Queue[heldEntry]
	data     fifo.Queue[byte] // the data of the entries, one after the other

	committed smr.Time // when the state machine will have applied all held entries
	proposed  smr.Time // when it could have applied all proposals, at the earliest
}

// heldEntry is a committed entry that is not applied yet.
type heldEntry struct {
	smr.Entry // without Data
	size      int
	writes    bool // it changes the database
	due       smr.Time
}

// newSlowApplier returns the applier of g and limits the size of its batches.
func newSlowApplier(g *Group) *slowApplier {
	if g.ApplyLatency > 0 {
		g.Batch = min(g.Batch, max(1, int(maxEntryApplyTime/g.ApplyLatency)))
	}
	return &slowApplier{g: g, board: g.host.board, database: g.host.devices.Database}
}

// clock returns the time of the state machine, which does not advance while its database commits.
func (a *slowApplier) clock(now smr.Time) smr.Time { return now - a.database.pausedUntil(now) }

// hostTime converts a time of the state machine, on the assumption that it is not paused again.
func (a *slowApplier) hostTime(t smr.Time) smr.Time { return t + a.database.pausedUntil(a.g.host.now) }

// duration returns the time that it takes to apply the commands in data. Reads take no time, and
// neither do retries of commands that are already applied.
func (a *slowApplier) duration(data []byte) smr.Time {
	return smr.Time(a.g.state.newWrites(data)) * a.g.ApplyLatency
}

// hold queues a copy of a committed entry.
func (a *slowApplier) hold(now smr.Time, e smr.Entry) {
	a.committed = max(a.committed, a.clock(now)) + a.duration(e.Data)
	if by := int64(a.hostTime(a.committed)); by > a.board.appliedBy.Load() {
		a.board.appliedBy.Store(by)
	}
	if p := a.g.tags.find(e.Tag); p != nil {
		p.chosen = min(p.chosen, now)
	}
	a.data.Push(e.Data...)
	size := len(e.Data)
	writes := a.database != nil && a.g.state.newWrites(e.Data) > 0
	e.Data = nil
	a.entries.Push(heldEntry{e, size, writes, a.committed})
}

// applyUntil applies the entries that are due at the given time, and reports whether there were
// any. The caller must then call Core.Applied.
func (a *slowApplier) applyUntil(now smr.Time) (applied bool) {
	return !a.database.committing() && a.applyDue(a.clock(now))
}

func (a *slowApplier) applyDue(by smr.Time) (applied bool) {
	for a.entries.Len() > 0 && a.entries.Items()[0].due <= by {
		e := &a.entries.Items()[0]
		e.Data = a.data.Items()[:e.size]
		a.g.apply(&e.Entry)
		if e.writes {
			a.database.dirty += e.size
		}
		a.data.Drop(e.size)
		a.entries.Drop(1)
		applied = true
	}
	return applied
}

// skipBacklog applies all held entries at once. It is called before a peer's snapshot replaces the
// state, because the core considers those entries delivered and their clients need responses.
func (a *slowApplier) skipBacklog() {
	if a != nil && a.applyDue(smr.Never) {
		a.committed = a.clock(a.g.host.now)
		a.g.core.Applied(a.g.state.applied())
		var appliedBy smr.Time
		for _, g := range a.g.host.Groups {
			appliedBy = max(appliedBy, g.slow.committed)
		}
		a.board.appliedBy.Store(int64(a.hostTime(appliedBy)))
	}
}

// admit accounts for a proposal.
func (a *slowApplier) admit(now smr.Time, data []byte) {
	a.proposed = max(a.proposed, a.clock(now)) + a.duration(data)
}

// opens returns the host's time from which the backlog leaves room for another proposal.
func (a *slowApplier) opens() smr.Time {
	return a.hostTime(max(a.committed, a.proposed)) - maxApplyBacklog
}

// full reports whether proposals must wait. A follower never makes them wait, because it rejects
// them.
func (a *slowApplier) full(now smr.Time) bool {
	return now < a.opens() && a.g.Protocol.Routing().MayPropose(a.g.id, a.g.rd.Leader)
}

// wake returns when the next entry is due or waiting commands can be proposed.
func (a *slowApplier) wake(now smr.Time) smr.Time {
	wake := smr.Never
	if a.database.committing() { // The end of the commit wakes the group.
		return wake
	}
	if a.entries.Len() > 0 {
		wake = a.hostTime(a.entries.Items()[0].due)
	}
	if len(a.g.inbound) > 0 && a.opens() > now {
		wake = min(wake, a.opens())
	}
	return wake
}
