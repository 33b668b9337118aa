package cluster

import (
	"errors"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
)

// DiskControl says what a run does to the disks of programs that write their own files. With the zero value, it
// leaves them alone.
type DiskControl struct {
	Latency  *synctime.Distribution // is added to each sync; may be nil
	Seed     uint64                 // of the latencies
	Measured *measure.Period        // syncs are counted from its start
	Faults   bool                   // the run has disk faults or power losses
	Hold     smr.Time               // see [SyncHolder]; 0 if the run has no power loss
}

// ErrDiskControl is wrapped by the error of a run whose disk faults cannot work on this system or with its programs.
var ErrDiskControl = errors.New("consbench cannot inject disk faults or power losses")

// SyncHolder is implemented by a system that can discard the unsynced writes of a replica only while its disk is stalled.
type SyncHolder interface {
	// SyncHold returns how long before a power loss the disks of its targets must stall. If that is 0, the other
	// methods must not be called.
	SyncHold() smr.Time
	// ExpectStall announces, by the same time, that the disk of a replica will probably stall.
	ExpectStall(smr.NodeID)
	// HoldSyncs holds the syncs of a replica at once, whereas injecting a stall takes time. That stall must follow.
	HoldSyncs(smr.NodeID)
}
