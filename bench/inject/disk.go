package inject

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// diskKinds maps the disk faults of a schedule to the faults of a log.
var diskKinds = map[fault.Verb]wal.FaultKind{
	fault.DiskStall: wal.Stall, fault.DiskSlow: wal.Slow, fault.DiskFull: wal.Full,
	fault.DiskFail: wal.Fail, fault.DiskCorrupt: wal.Corrupt, fault.DiskLose: wal.Lose,
}

// diskKind returns the fault of a log that implements a verb.
func diskKind(v fault.Verb) wal.FaultKind {
	kind, known := diskKinds[v]
	if !known {
		panic("inject: no fault of a log implements " + v.String())
	}
	return kind
}

type diskFault struct {
	id   smr.NodeID
	kind wal.FaultKind
}

// disks tracks the active disk faults. Faults of the same kind may overlap on one replica.
type disks struct {
	count      map[diskFault]int
	slow       map[smr.NodeID]smr.Time // delay added to each sync by all faults together
	stalledAt  map[smr.NodeID]smr.Time // when the latest stall had begun
	restartDue map[smr.NodeID]bool     // a fault has ended that stopped the replica, or may still stop it
}

func newDisks() disks {
	return disks{make(map[diskFault]int), make(map[smr.NodeID]smr.Time), make(map[smr.NodeID]smr.Time), make(map[smr.NodeID]bool)}
}

// injectDisk starts a disk fault on one replica.
func (j *Injector) injectDisk(a *Applied, id smr.NodeID) {
	f := wal.Fault{Kind: diskKind(a.Action.Fault.Verb), Seed: a.Action.Seed}
	switch f.Kind {
	case wal.Lose: // the replica stays down until the fault ends
		j.down[cluster.ReplicaCrash][id]++
		f.Seed = 0
	case wal.Slow:
		j.disks.slow[id] += a.Action.Fault.Amount.Min
		f.Extra = j.disks.slow[id]
	case wal.Full, wal.Fail:
		delete(j.disks.restartDue, id)
	}
	j.disks.count[diskFault{id, f.Kind}]++
	j.tryDisk(a, id, f)
	if f.Kind == wal.Stall && j.disks.count[diskFault{id, f.Kind}] == 1 {
		j.disks.stalledAt[id] = j.now()
	}
}

func (j *Injector) tryDisk(a *Applied, id smr.NodeID, f wal.Fault) {
	j.try(a, cluster.Fault{Kind: cluster.DiskFailure, Node: id, Disk: f})
}

// healDisk ends a disk fault on one replica, and restarts the replica if the fault stopped it.
func (j *Injector) healDisk(a *Applied, id smr.NodeID) {
	k := diskFault{id, diskKind(a.Action.Fault.Verb)}
	j.disks.count[k]--
	switch {
	case k.kind == wal.Lose:
		j.endCrash(id)
	case k.kind == wal.Slow && j.disks.count[k] > 0:
		j.disks.slow[id] -= a.Action.Fault.Amount.Min
		j.tryDisk(a, id, wal.Fault{Kind: wal.Slow, Extra: j.disks.slow[id]})
	case j.disks.count[k] == 0:
		if k.kind == wal.Slow {
			delete(j.disks.slow, id)
		}
		_ = j.undo(cluster.Fault{Kind: cluster.DiskFailure, Node: id, Disk: wal.Fault{Kind: k.kind}})
	}
	if k.kind == wal.Full || k.kind == wal.Fail {
		j.disks.restartDue[id] = true
		j.RestartStopped()
	}
}

// RestartDue reports whether replica id will be restarted if it stops or has stopped, because a
// disk fault that explains the stop has ended.
func (j *Injector) RestartDue(id smr.NodeID) bool { return j.disks.restartDue[id] }

// RestartStopped restarts the replicas that were stopped by a disk fault that has since ended. Call
// it repeatedly, because a replica may notice a failed sync only after the fault has ended.
func (j *Injector) RestartStopped() {
	for id := smr.NodeID(1); int(id) <= j.nodes; id++ {
		d := &j.disks
		if d.restartDue[id] && !j.system.Replicas()[id-1].Up && j.down[cluster.ReplicaCrash][id] == 0 && d.count[diskFault{id, wal.Full}]+d.count[diskFault{id, wal.Fail}] == 0 {
			delete(d.restartDue, id)
			j.restart(id)
		}
	}
}
