package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/bench/wal"
)

// syncsPerCommit is the number of syncs in a commit of the database. A copy-on-write B-tree, such as bbolt, syncs
// its data pages and then the page that points to them.
const syncsPerCommit = 2

// Database models the time that the state machines of a simulated node spend on committing their database. They
// neither apply entries nor serve reads during a commit. It stores nothing, so recovery still uses the log.
//
// It wraps the log on the same disk, in order to receive its faults and to add to its count of syncs. The unexported
// methods that groups call accept a nil Database, which never commits.
type Database struct {
	wal.Store
	Interval  smr.Time // from the end of one commit to the next check for changes
	Latencies wal.Latencies
	Throttle  *wal.Throttle

	faults map[wal.FaultKind]wal.Fault // those in force
	syncs  uint64                      // of all incarnations

	checkAt   smr.Time // when the interval ends
	dirty     int      // the bytes applied since the last commit began
	remaining int      // the syncs of the current commit that have not ended; 0 between commits
	began     smr.Time // when the current commit began
	until     smr.Time // when the current sync ends; Never if the disk is stalled
	paused    smr.Time // the total duration of the completed commits
}

// Impair implements [wal.Store].
func (d *Database) Impair(now smr.Time, f wal.Fault) error {
	if d.faults == nil {
		d.faults = map[wal.FaultKind]wal.Fault{}
	}
	d.faults[f.Kind] = f
	if f.Kind == wal.Stall && d.until > now {
		d.until = smr.Never
	}
	return d.Store.Impair(now, f)
}

// Repair implements [wal.Store].
func (d *Database) Repair(now smr.Time, kind wal.FaultKind) {
	delete(d.faults, kind)
	if d.committing() && d.until == smr.Never {
		d.until = d.endOfSync(now)
	}
	d.Store.Repair(now, kind)
}

// Crash implements [wal.Store].
func (d *Database) Crash(now smr.Time) {
	d.dirty = 0
	d.remaining = 0
	d.Store.Crash(now)
}

// Stats implements [wal.Store].
func (d *Database) Stats() wal.Stats {
	stats := d.Store.Stats()
	stats.Syncs += d.syncs
	return stats
}

func (d *Database) has(kind wal.FaultKind) bool {
	_, inForce := d.faults[kind]
	return inForce
}

func (d *Database) endOfSync(start smr.Time) smr.Time {
	if d.has(wal.Stall) {
		return smr.Never
	}
	return start + d.Latencies.Next() + d.faults[wal.Slow].Extra
}

// advance starts or continues a commit, and reports whether one has ended.
func (d *Database) advance(now smr.Time) (ended bool, err error) {
	if !d.committing() && now >= d.checkAt {
		switch {
		case d.dirty == 0:
			d.checkAt = now + d.Interval - (now-d.checkAt)%d.Interval
		case d.has(wal.Full):
			return false, wal.ErrFull
		default:
			d.remaining = syncsPerCommit
			d.began = now
			d.until = d.endOfSync(now + d.Throttle.Reserve(now, d.dirty))
			d.dirty = 0
		}
	}
	for d.committing() && d.until <= now {
		if d.has(wal.Fail) {
			return false, wal.ErrSync
		}
		d.syncs++
		d.remaining--
		if d.remaining == 0 {
			d.paused += now - d.began
			d.checkAt = now + d.Interval
			return true, nil
		}
		d.until = d.endOfSync(now)
	}
	return false, nil
}

func (d *Database) committing() bool { return d != nil && d.remaining > 0 }

// wake returns when advance has work.
func (d *Database) wake() smr.Time {
	switch {
	case d.committing():
		return d.until
	case d != nil && d.dirty > 0:
		return d.checkAt
	}
	return smr.Never
}

// pausedUntil returns the time that all commits have taken up to now.
func (d *Database) pausedUntil(now smr.Time) smr.Time {
	switch {
	case d == nil:
		return 0
	case d.committing():
		return d.paused + now - d.began
	}
	return d.paused
}

// hangs reports whether a commit has stalled. If the log is idle, the core cannot see this, and would stay the
// leader without answering any client.
//
// Each sync of the commit may take [timer.Hung], so the limit is twenty times the maximum election timeout. The replica
// then stops sending messages, so that another one takes over.
func (d *Database) hangs(now smr.Time, cfg *smr.Config) bool {
	return d.committing() && now-d.began >= syncsPerCommit*timer.Hung(cfg)
}

// advanceDatabase runs the database, and wakes the groups that have waited for its commit.
func (h *Host) advanceDatabase() {
	ended, err := h.devices.Database.advance(h.now)
	h.err = err
	if !ended {
		return
	}
	for _, g := range h.Groups {
		if g.awaitsStateMachine() || len(g.inbound) > 0 {
			h.wakeGroup(g)
		}
	}
}
