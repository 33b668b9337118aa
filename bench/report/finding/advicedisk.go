package finding

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// EtcdSyncLimit is the p99 of the WAL's fsync latency below which etcd's FAQ considers a disk fast enough.
const EtcdSyncLimit = 10 * time.Millisecond

// EtcdDisk says how a disk suits etcd, whose leader sends no heartbeats during a sync. The simulated leader
// does, so these figures come from the distribution alone.
type EtcdDisk struct {
	Timeout time.Duration // the recommended minimum election timeout

	// Outlasting is the share of the syncs, from 0 to 1, that take longer than Timeout. If AtMost is set, it is an
	// upper bound, because the measurement ends below Timeout.
	Outlasting float64
	AtMost     bool

	Slow bool // the p99 exceeds [EtcdSyncLimit]

	Unreliable bool // the measurement may misrepresent the disk
}

// LosesLeaders reports whether some syncs are known to outlast the timeout.
func (d *EtcdDisk) LosesLeaders() bool { return d.Outlasting > 0 && !d.AtMost }

// etcdDisk returns nil unless a is advice for Raft with a disk.
func etcdDisk(a *result.Advice) *EtcdDisk {
	if a.Protocol != "raft" || a.Disk == (result.Disk{}) {
		return nil
	}
	d := &EtcdDisk{
		Timeout: time.Duration(a.Timers[a.Timer].ElectionMin),
		Slow:    time.Duration(max(a.Disk.P50, a.Disk.P99)) > EtcdSyncLimit,
		Unreliable: slices.ContainsFunc(a.RunWarnings, func(w result.CountedWarning) bool {
			return w.Code == result.WarnDiskMeasurement
		}),
	}
	if syncs := a.Disk.Distribution; syncs != nil {
		d.Outlasting = syncs.ShareAbove(d.Timeout)
		d.AtMost = d.Outlasting > 0 && d.Timeout > syncs.Longest()
	}
	return d
}
