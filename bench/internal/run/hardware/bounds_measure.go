//go:build !js

package hardware

import (
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/machine/copyonly"
	"github.com/consbench/consbench/bench/wal"
)

const (
	floorSyncs = 64                    // syncs per file when the log device is measured
	copyFor    = 20 * time.Millisecond // duration of the copy-only measurement; three times as long changes little
	copyLeast  = time.Second           // shortest measured period that justifies that measurement
)

// copying returns the options for measuring the copy-only upper bound, and whether the bound
// applies. It does not apply if the offered load or the links determine the throughput, or to
// reads, which do not copy a payload to every replica. It is no bound for several groups, whose
// leaders work in parallel, and it is measured only for a single size.
func copying(c *config.Config, logs string) (o copyonly.Options, ok bool) {
	o = copyonly.Options{
		Nodes: c.Nodes, Size: c.Size, Clients: c.Clients, TCP: c.Network == config.NetworkTCP, For: copyFor, Dir: logs,
	}
	liveHere := c.Network != config.NetworkSim && len(c.Cluster) == 0
	perfectLinks := c.Delay == 0 && c.Jitter == 0 && c.Loss == 0 && c.Bandwidth == 0 && c.Topology == "" && c.Packets == ""
	fullSpeed := c.Rate == 0 && c.ThinkMax == 0 && len(c.Faults) == 0 && perfectLinks && c.SyncLatency == 0
	sameWork := c.Durable() && !c.Operations().HasReads() && c.Groups <= 1 && c.Sizes == ""
	affordable := c.Duration >= copyLeast && o.Memory() <= copyonly.MaxMemory
	return o, liveHere && fullSpeed && sameWork && affordable
}

// Measure adds a measurement of the bounds that apply to a run of c. logs is the directory of the run's
// log files, or "" if it has none.
func (b *Bounds) Measure(c *config.Config, logs string) error {
	if o, ok := copying(c, logs); ok {
		copied, err := copyonly.Copy(o)
		if err != nil {
			return err
		}
		b.Copying = max(b.Copying, copied.PerSecond)
	}
	if logs == "" {
		return nil
	}
	times, err := wal.SyncFloor(logs, c.Nodes, floorSyncs)
	b.SyncFloor = append(b.SyncFloor, times...)
	return err
}
