package remote

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/machine"
)

// state returns the size of the replica's key-value state, or 0 if it has none.
func (c *nodeConfig) state() replica.Footprint {
	if !c.KeyValue {
		return 0
	}
	return replica.FootprintOf(c.Keys, c.ValueSize)
}

// sessionMemory is a lower bound in bytes on the memory of a session in an active group.
const sessionMemory = 50

// checkLimits returns a [machine.MemoryError] if the replica's groups and key-value state do not fit into
// the memory or onto the disk of this machine. A node does not know the faults of the run, so it
// always allows for as many snapshots from peers as it accepts at once.
func (c *nodeConfig) checkLimits(limits machine.Memory) error {
	state := c.state()
	if state == 0 && !c.Groups.Many() || c.Incarnation > 0 { // After a restart, the replica's own files take up space.
		return nil
	}
	need, fix := state.Memory()+int64(state), fmt.Sprintf("%v, and as much again while it receives a snapshot; lower --keys or --size", state)
	if count, active := int64(c.Groups.Count), int64(c.Groups.Active); c.Groups.Many() {
		need = state.Memory() + int64(state)*min(replica.MaxRecoveries, active)/active + count*replica.GroupMemory + active*int64(c.Sessions)*sessionMemory
		fix = "lower --groups, --clients, --keys or --size"
	}
	if err := limits.Check(need, need, fix); err != nil || !c.Storage.Disk {
		return err
	}
	if segments := int64(c.Groups.Count) * cluster.SeparateSegment(c.Groups.OnLoop(0)); c.Storage.Separate && segments > state.Disk() {
		return machine.CheckSpace(c.Storage.Dir, segments, "each group has its own log files; use --group-log shared or fewer --groups, or give the node another --dir")
	}
	return machine.CheckSpace(c.Storage.Dir, state.Disk(), fmt.Sprintf("%v, and keeps two snapshots and a log of that size; lower --keys or --size, or give the node another --dir", state))
}
