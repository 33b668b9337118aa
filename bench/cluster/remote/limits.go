package remote

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/machine"
)

// sessionMemory is a lower bound in bytes on the memory of a session in an active group.
const sessionMemory = 50

// checkLimits returns a [machine.MemoryError] if the replica's groups and key-value state do not fit into
// the memory or onto the disk of this machine. A node does not know the faults of the run, so it
// always allows for as many snapshots from peers as it accepts at once.
func (c *nodeConfig) checkLimits(limits machine.Memory) error {
	o, storage := &c.Replica, &c.Hardware.Storage
	state := o.Footprint()
	if state == 0 && !o.Groups.Many() || c.Incarnation > 0 { // After a restart, the replica's own files take up space.
		return nil
	}
	need, fix := state.Memory()+int64(state), fmt.Sprintf("%v, and as much again while it receives a snapshot; lower --keys or --size", state)
	if count, active := int64(o.Groups.Count), int64(o.Groups.Active); o.Groups.Many() {
		need = state.Memory() + int64(state)*min(replica.MaxRecoveries, active)/active + count*replica.GroupMemory + active*int64(o.Sessions)*sessionMemory
		fix = "lower --groups, --clients, --keys or --size"
	}
	if err := limits.Check(need, need, fix); err != nil || !storage.Disk {
		return err
	}
	if segments := int64(o.Groups.Count) * cluster.SeparateSegment(o.Groups.OnLoop(0)); storage.Separate && segments > state.Disk() {
		return machine.CheckSpace(storage.Dir, segments, "each group has its own log files; use --group-log shared or fewer --groups, or give the node another --dir")
	}
	return machine.CheckSpace(storage.Dir, state.Disk(), fmt.Sprintf("%v, and keeps two snapshots and a log of that size; lower --keys or --size, or give the node another --dir", state))
}
