package wal

import (
	"errors"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// Log is the durable storage of one replica. It is not safe for concurrent use: calls come
// from the replica's event loop, or from the code that crashes and restarts the replica
// between iterations. Only Crash, Recover and Close may block on the device.
type Log interface {
	// Append appends the records of one Ready. It requests a sync unless sync is
	// smr.SyncNone. If baseline is set, the records form a checkpoint, which makes all
	// earlier records obsolete once it is durable. Append does nothing after the device has
	// failed.
	Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record)
	// Save stores a snapshot of the state machine at index. It may replace an earlier
	// snapshot that is not durable yet.
	Save(now smr.Time, index uint64, meta, image []byte)
	// Poll returns what has become durable, and submits pending work to the device.
	Poll(now smr.Time) Progress
	// Durable returns how many bytes a recovery would read after a crash at now.
	Durable(now smr.Time) uint64
	// Crash simulates a power failure at now. Data that is not known to be durable is lost.
	Crash(now smr.Time)
	// Recover passes the latest durable snapshot, if any, to restore. It then passes each
	// record from the latest durable checkpoint onward to replay. The slices are valid only
	// during those calls. Recover stops at the first error from either function, and
	// returns a [*RotError] if synced data cannot be read. It must be called before the
	// first Append and after every Crash.
	Recover(restore func(index uint64, meta, image []byte) error, replay func(record []byte) error) (Recovery, error)
	// Impair injects a device fault. It returns an error if the fault cannot be injected
	// into this log.
	Impair(now smr.Time, f Fault) error

	// Repair ends a device fault. It does not undo the damage that the fault caused.
	Repair(now smr.Time, kind FaultKind)
	// Observe registers f to be called for each completed sync. f runs during a call to one
	// of the log's methods, such as Poll.
	Observe(f func(Sync))

	// Stats returns the log's counters.
	Stats() Stats
	// Close releases the log's files and goroutines. It first makes all appended records
	// durable, unless the device has failed or is stalled. It may be called more than once.
	Close() error
}

// LargeLog is a [Log] that can also store large snapshots. Both logs in this package implement it.
type LargeLog interface {
	Log
	// Stream returns the writer for snapshots that are too large for Save. It is nil for a log in
	// memory, which keeps such snapshots by reference.
	Stream() *Stream
	// SaveLarge is like Save, for a large snapshot that includes its metadata. The snapshot is what
	// was written to Stream since Begin, or held if there is no Stream. A log is used with either
	// Save or SaveLarge.
	SaveLarge(now smr.Time, index uint64, held Held)
	// RestoreLarge registers the function that Recover calls instead of restore if the snapshot
	// was saved with SaveLarge.
	RestoreLarge(f func(index uint64, snapshot Large) error)
}

// Progress reports what has become durable.
type Progress struct {
	Number   uint64   // the last Ready whose records are all durable
	Snapshot uint64   // the index of the latest durable snapshot, or 0
	Next     smr.Time // when to call Poll again; Never if the log is idle or will use the Waker
	// Err is set if the device has failed. Nothing after Number and Snapshot will become
	// durable, and the replica must stop. A failed sync is never retried, because the
	// kernel may have dropped the unwritten pages and would then report success. Only Crash
	// followed by Recover clears this state.
	Err error
}

// Recovery describes the result of Recover.
type Recovery struct {
	Records  uint64 // the number of records replayed
	Bytes    uint64 // their total size, including framing
	Snapshot uint64 // the index of the restored snapshot, or 0
	Torn     uint64 // the bytes discarded after the last complete record
	Lost     bool   // the entire log was lost since the previous recovery
	Spent    Spent
}

// Spent breaks down the duration of a recovery. It is zero for a log without real files.
type Spent struct {
	Scan   smr.Time // listing the files, and reading their headers and the snapshot
	Wait   smr.Time // waiting for the device to read records
	Replay smr.Time // verifying checksums and replaying records
	Sync   smr.Time // syncing the end of the log and any data that may be unsynced
}

// Sync describes one completed sync of the log.
type Sync struct {
	Took           smr.Time // the time from its first write to its completion
	Records, Bytes int      // the amount made durable, including framing
}

// Stats holds a log's counters since its creation.
type Stats struct {
	Records, Bytes uint64 // records appended and their size, including framing
	Syncs          uint64 // syncs of segments, snapshots and the directory
	Snapshots      uint64 // snapshots saved
	SnapshotBytes  uint64 // their total size
}

// Waker wakes a replica when its log has progress to report.
type Waker interface{ Wake() }

// Policy determines when a log is synced.
type Policy uint8

// The sync policies.
const (
	Batch  Policy = iota // Group commit: one sync covers everything appended during the previous sync.
	Always               // Every record has its own sync.
	Off                  // Nothing is synced, and records are reported as durable immediately. This is unsafe.
)

var policyNames = []string{"batch", "always", "off"}

// String returns the policy's name, as used by --fsync.
func (p Policy) String() string { return nameOf(policyNames, int(p), "policy") }

// ParsePolicy returns the policy with the given name.
func ParsePolicy(s string) (Policy, error) {
	for i, name := range policyNames {
		if s == name {
			return Policy(i), nil
		}
	}
	return 0, fmt.Errorf("unknown sync policy %q; use always, batch or off", s)
}

// FaultKind identifies a type of device fault.
type FaultKind uint8

// The device faults. Repair has no effect on Corrupt and Lose.
const (
	Stall   FaultKind = iota // No write completes until Repair.
	Slow                     // Every sync takes an additional Fault.Extra.
	Full                     // Writes fail with ErrFull.
	Fail                     // Syncs fail with ErrSync.
	Corrupt                  // One bit of a durable record flips immediately.
	Lose                     // The entire log is erased immediately, and the device fails until Recover.
	Torn                     // A crash keeps a random part of the unsynced data.
)

var faultNames = []string{"stall", "slow", "full", "fail", "corrupt", "lose", "torn"}

// String returns the fault's name, such as "stall".
func (k FaultKind) String() string { return nameOf(faultNames, int(k), "fault") }

// Fault describes a device fault to inject.
type Fault struct {
	Kind  FaultKind
	Extra smr.Time // for Slow: the added latency
	Seed  uint64   // for Corrupt: selects the bit; for Torn: selects the data that survives
}

// Errors reported by a failed device or returned by Impair.
var (
	ErrFull        = errors.New("wal: no space left on device")
	ErrSync        = errors.New("wal: sync failed")
	ErrLost        = errors.New("wal: the log directory was lost")
	ErrNothing     = errors.New("wal: there is no durable data to corrupt yet")
	ErrRotten      = errors.New("wal: all durable segments are already corrupted")
	ErrUnsupported = errors.New("wal: a log in memory does not support this fault because it has no checksums; use --storage disk")
	ErrLarge       = errors.New("wal: the log has a snapshot from SaveLarge, but RestoreLarge was not called")
	ErrClosed      = errors.New("wal: the log is closed")
)

// RotError reports corruption: data that had been synced can no longer be read. A corrupt
// log is never used, because a replica that forgets its promises is more dangerous than one
// that is down.
type RotError struct {
	File   string // the path of the damaged file
	Offset int64  // the offset of the damaged record or header in File
	Reason string
}

// Error implements the error interface.
func (e *RotError) Error() string {
	return fmt.Sprintf("wal: %s is corrupt at offset %d: %s", e.File, e.Offset, e.Reason)
}

func nameOf(names []string, i int, what string) string {
	if i < len(names) {
		return names[i]
	}
	return fmt.Sprintf("%s(%d)", strings.ToLower(what), i)
}
