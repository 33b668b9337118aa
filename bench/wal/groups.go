package wal

import "github.com/consbench/consbench/bench/smr"

// GroupLog is the part of a [LargeLog] that one consensus group uses. Its methods have the same
// contracts.
type GroupLog interface {
	Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record)
	Poll(now smr.Time) Progress
	Recover(restore func(index uint64, meta, image []byte) error, replay func(record []byte) error) (Recovery, error)
	Stream() *Stream
	SaveLarge(now smr.Time, index uint64, held Held)
	RestoreLarge(f func(index uint64, snapshot Large) error)
	Stats() Stats
}

// Store is the storage of the groups of one event loop, which are numbered from 0. It is not safe
// for concurrent use.
type Store interface {
	// Group returns the log of group i.
	Group(i int) GroupLog
	// Load must be called before the first Append and after every Crash. It calls recoverGroup for
	// each group in order, which must call that group's RestoreLarge and Recover. It returns the
	// totals, and the highest index of a restored snapshot.
	Load(recoverGroup func(i int) (Recovery, error)) (Recovery, error)
	// Advance must be called at the start and at the end of each iteration of the event loop. It
	// submits what the groups have appended, calls progressed for each group that should call Poll,
	// and returns when to call it again. Its cost does not depend on the number of idle groups. A
	// group must also call Poll at its own Progress.Next. The device has failed if either Advance
	// or a Poll returns an error.
	Advance(now smr.Time, progressed func(i int)) (next smr.Time, err error)

	// The other methods are those of a [Log], and apply to all groups.

	Durable(now smr.Time) uint64
	Crash(now smr.Time)
	Impair(now smr.Time, f Fault) error
	Repair(now smr.Time, kind FaultKind)
	Observe(f func(Sync))
	Stats() Stats
	Close() error
}

// Single returns the store of one group. Its Advance does nothing, so the group must call Poll in
// every iteration.
func Single(log LargeLog) Store { return single{log} }

type single struct{ LargeLog }

func (s single) Group(int) GroupLog                                 { return s.LargeLog }
func (single) Load(f func(int) (Recovery, error)) (Recovery, error) { return f(0) }
func (single) Advance(smr.Time, func(int)) (smr.Time, error)        { return smr.Never, nil }

// recoverGroups recovers n groups and adds up the results.
func recoverGroups(n int, recoverGroup func(i int) (Recovery, error)) (sum Recovery, err error) {
	for i := 0; i < n && err == nil; i++ {
		var r Recovery
		r, err = recoverGroup(i)
		sum.Add(r)
	}
	return sum, err
}

// Add adds the recovery of another log of the same node.
func (r *Recovery) Add(other Recovery) {
	r.Records += other.Records
	r.Bytes += other.Bytes
	r.Torn += other.Torn
	r.Snapshot = max(r.Snapshot, other.Snapshot)
	r.Lost = r.Lost || other.Lost
	r.Spent.Scan += other.Spent.Scan
	r.Spent.Wait += other.Spent.Wait
	r.Spent.Replay += other.Spent.Replay
	r.Spent.Sync += other.Spent.Sync
}
