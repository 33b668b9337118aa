package plan

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

const (
	largeCommand = 8 << 10 // bytes of payload from which copies take most of the time
	cachedQueue  = 1 << 20 // bytes; it holds two bursts
	leastQueued  = 4       // commands; if fewer fit, they leave the cache anyway
)

// QueueBytes returns how many bytes of commands may wait at a replica, or 0 for the default.
//
// From a long queue of large commands, the leader writes more entries at once than the processor's cache holds. With a
// short one, the other commands wait at their clients. Clients refill the queue only when they get a response, so it
// is short only if nothing but the processors can delay a response.
// Libraries with their own event loops keep the long queue, because a short one lowers their throughput.
//
// In effect, the queue holds only 1 MiB in a closed loop over TCP with commands from 8 KiB to just under 256 KiB.
func (c Plan) QueueBytes(p *smr.Protocol) int {
	external := c.Processes || len(c.Cluster) > 0 || c.Exec != "" || p.Service != nil || p.Library != nil
	polled := c.Pollers() > 0 && !external // On the in-process network, no queue builds up.
	perfectLinks := c.Delay == 0 && c.Jitter == 0 && c.Loss == 0 && c.Bandwidth == 0 && c.Topology == ""
	noWaits := c.SyncLatency == 0 && c.ApplyLatency == 0 && c.ExtraWait() == 0 && c.ThinkMax == 0
	fullSpeed := c.Rate == 0 && len(c.Faults) == 0 && perfectLinks && noWaits
	large := c.SmallestSize() >= largeCommand && leastQueued*command.Size(c.Size) <= cachedQueue
	// Reads, manual proposals and other groups would compete with the writes for room in the queue.
	onlyLargeWrites := large && !c.Operations().HasReads() && len(c.Propose) == 0 && c.Groups <= 1
	if !polled || !fullSpeed || !onlyLargeWrites || !p.Routing().HasLeader() {
		return 0
	}
	return cachedQueue
}
