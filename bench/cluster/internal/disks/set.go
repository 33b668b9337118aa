package disks

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim/park"
)

// Set holds the disks of a cluster. It is safe for concurrent use. A nil Set intercepts nothing, and has no faults.
type Set struct {
	control cluster.DiskControl
	disks   []*disk
	clock   *park.Clock

	selfDelayed atomic.Bool           // see [Set.LeaveLatencyToNodes]
	syncs       atomic.Uint64         // of all disks
	unfollowed  atomic.Pointer[error] // the first reason why a disk does not control all durable writes

	sawSync           atomic.Bool // a node has called a sync
	deniedRing        atomic.Bool // a node has asked for an io_uring, and got none
	deniedRingAtStart atomic.Bool // that happened before the measured period

	// untracked maps each file that was synced without being tracked, such as one outside the directory of the
	// calling node, to the time of that sync.
	untracked sync.Map

	mu          sync.Mutex
	losses      []*loss
	longestCopy time.Duration // for which a tracker kept the syncs of its node waiting
}

// New returns the disks of the nodes that keep their data in dirs, in the order of their IDs. It returns nil if the
// run needs no control. A sync latency alone is optional, so New also returns nil if this system cannot apply it.
func New(control cluster.DiskControl, dirs []string) (*Set, error) {
	if !control.Faults && control.Latency == nil {
		return nil, nil
	}
	if err := available(); err != nil {
		if control.Faults {
			return nil, fmt.Errorf("--fault: %w: %w", cluster.ErrDiskControl, err)
		}
		return nil, nil
	}
	s := &Set{control: control, clock: park.NewClock()}
	for i, dir := range dirs {
		d := &disk{set: s, id: smr.NodeID(i + 1), dir: dir}
		if control.Latency != nil {
			d.latencies = control.Latency.Stream(control.Seed, uint64(d.id))
		}
		s.disks = append(s.disks, d)
	}
	return s, nil
}

// LatencyWarning returns a warning if control has a sync latency that this system cannot apply, and otherwise "".
func LatencyWarning(control cluster.DiskControl) string {
	if control.Latency == nil || available() == nil {
		return ""
	}
	return "--sync-latency had no effect on the servers, because " + available().Error()
}

// Start starts a node, like [processes.Start]. The caller must call [Set.Killed] after it has killed it.
func (s *Set) Start(id smr.NodeID, spec processes.Spec) (*processes.Owner, error) {
	if s == nil {
		return processes.Start(spec)
	}
	return s.disks[id-1].start(spec)
}

// Killed discards the unsynced writes of a node that has been killed, if it has lost power.
func (s *Set) Killed(id smr.NodeID) {
	if s != nil {
		s.disks[id-1].killed()
	}
}

// Supports reports whether the disks can inject a kind of fault.
func (s *Set) Supports(kind cluster.FaultKind) bool { return s != nil && kind == cluster.DiskFailure }

// Inject starts a disk fault. paused says that a fault has stopped the node's processes.
func (s *Set) Inject(f cluster.Fault, paused bool) error {
	switch {
	case s != nil && f.Disk.Kind == wal.Stall:
		s.disks[f.Node-1].stall(paused)
	case s != nil && f.Disk.Kind == wal.Slow:
		s.disks[f.Node-1].slow(time.Duration(f.Disk.Extra))
	default:
		return cluster.ErrUnsupported
	}
	return nil
}

// Heal ends a disk fault.
func (s *Set) Heal(f cluster.Fault) {
	switch {
	case s != nil && f.Disk.Kind == wal.Stall:
		s.disks[f.Node-1].resume()
	case s != nil && f.Disk.Kind == wal.Slow:
		s.disks[f.Node-1].slow(0)
	}
}

// ExpectStall implements the method of [cluster.SyncHolder].
func (s *Set) ExpectStall(id smr.NodeID) { s.disks[id-1].expectStall() }

// HoldSyncs implements the method of [cluster.SyncHolder].
func (s *Set) HoldSyncs(id smr.NodeID) { s.disks[id-1].hold() }

// Crashing must be called before a node is killed for f, with the time of the cluster. If f is a power loss,
// [Set.Killed] discards what the node has not synced.
func (s *Set) Crashing(f cluster.Fault, now smr.Time) {
	if s != nil && f.PowerLoss {
		s.disks[f.Node-1].cutPower(&loss{node: f.Node, at: now - s.control.Measured.From(), wallTime: time.Now()})
	}
}

// Wait returns when the disks no longer use the directories of the nodes that have been killed.
func (s *Set) Wait() {
	if s != nil {
		for _, d := range s.disks {
			d.comparing.Wait()
		}
	}
}

// isMeasuring reports whether the measured period has begun.
func (s *Set) isMeasuring() bool { return s.control.Measured.From() != smr.Never }

// Hold returns the value for [cluster.SyncHolder].
func (s *Set) Hold() smr.Time {
	if s == nil {
		return 0
	}
	return s.control.Hold
}

// Impaired reports whether the disk of a node is stalled or slow.
func (s *Set) Impaired(id smr.NodeID) bool { return s != nil && s.disks[id-1].impaired() }

// LeaveLatencyToNodes stops applying the sync latency, because the nodes report their syncs and get it that way.
func (s *Set) LeaveLatencyToNodes() {
	if s != nil {
		s.selfDelayed.Store(true)
	}
}

// Syncs returns the number of syncs that the nodes have called since the start of the measured period.
func (s *Set) Syncs() uint64 {
	if s == nil {
		return 0
	}
	return s.syncs.Load()
}

// Err returns an error if the run has disk faults that cannot work for its nodes.
func (s *Set) Err() error {
	if s == nil || !s.control.Faults {
		return nil
	}
	if err := s.unfollowed.Load(); err != nil {
		return fmt.Errorf("--fault: %w: %w", cluster.ErrDiskControl, *err)
	}
	return nil
}

// Report adds what the disks did to a result whose totals include [Set.Syncs].
func (s *Set) Report(o *cluster.Outcome, run *result.Run) {
	if s == nil {
		return
	}
	if !s.selfDelayed.Load() {
		text := "the nodes called " + workload.Count(run.Totals.Fsyncs) + " syncs"
		if s.control.Latency != nil {
			text += ", each delayed by " + describe(s.control.Latency) + " in addition to the real disk"
		}
		run.Setup = append(run.Setup, text)
	}
	unfollowed := s.unfollowed.Load()
	onlyReads := run.Reads != nil && run.Writes == nil
	shouldSync := s.control.Faults || !s.selfDelayed.Load() // Reporting a sync is enough for a sync latency.
	switch {
	case unfollowed != nil && !s.selfDelayed.Load():
		o.Warn(result.WarnOther, fmt.Sprintf("consbench did not delay every durable write: %v", *unfollowed))
	case shouldSync && s.Syncs() == 0 && run.Commands.Acknowledged > 0 && !onlyReads:
		o.Warn(result.WarnNotDurable, fmt.Sprintf("NOT DURABLE: %s commands were acknowledged, "+
			"but the processes of the nodes called no sync", workload.Count(run.Commands.Acknowledged)))
	}
	if s.deniedRing.Load() {
		run.Setup = append(run.Setup, ringDenial)
	}
	s.reportCopying(run)
	s.reportLosses(o, run)
}

// describe returns a sync latency for a report.
func describe(latency *synctime.Distribution) string {
	if latency.Fixed() {
		return workload.FormatDuration(latency.Longest())
	}
	return fmt.Sprintf("a drawn time with a mean of %v", latency.Mean().Round(10*time.Microsecond))
}

// recordCopying records that a tracker has kept the syncs of its node waiting.
func (s *Set) recordCopying(took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isMeasuring() {
		s.longestCopy = max(s.longestCopy, took)
	}
}

// reportCopying says how much the copies may have added to the latencies of a run, if that is noticeable.
func (s *Set) reportCopying(run *result.Run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.longestCopy >= time.Millisecond {
		longest := workload.FormatDuration(s.longestCopy.Round(time.Millisecond))
		run.Setup = append(run.Setup, "copying files for the power losses delayed syncs by up to "+longest)
	}
}
