//go:build !js

package bench

import (
	"time"

	"github.com/consbench/consbench/bench/machine/copyonly"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/wal"
)

const (
	floorSyncs = 64                    // syncs per file when the log device is measured
	copyFor    = 20 * time.Millisecond // duration of the copy-only measurement; three times as long changes little
	copyLeast  = time.Second           // shortest measured period that justifies that measurement
	copyMemory = 64 << 20              // maximum bytes of copy-only logs; more would take too long to write
)

// copying returns the options for measuring the copy-only upper bound, and whether the bound
// applies. It does not apply if the offered load or the links determine the throughput, or to
// reads, which do not copy a payload to every replica. It is no bound for several groups, whose
// leaders work in parallel.
func (r *runner) copying() (o copyonly.Options, ok bool) {
	c := r.cfg
	o = copyonly.Options{Nodes: c.Nodes, Size: c.Size, Clients: c.Clients, TCP: c.Network == NetworkTCP, For: copyFor, Dir: r.logs.path()}
	return o, !r.backend.hidden.Has(result.AspectStorage) && c.Network != NetworkSim && len(c.Cluster) == 0 && c.Rate == 0 && len(c.Faults) == 0 &&
		c.Delay == 0 && c.Jitter == 0 && c.Loss == 0 && c.Bandwidth == 0 && c.Topology == "" && c.SyncLatency == 0 && c.Durable() &&
		!c.Operations().HasReads() && c.Groups <= 1 && c.Duration >= copyLeast && o.Memory() <= copyMemory
}

// measureFloors measures the bounds of the run. It is called before and after the run, because
// other activity on the machine varies over time.
func (r *runner) measureFloors() error {
	if o, ok := r.copying(); ok {
		copied, err := copyonly.Copy(o)
		if err != nil {
			return err
		}
		r.notes.Copying = max(r.notes.Copying, copied.PerSecond)
	}
	if r.logs == nil {
		return nil
	}
	times, err := wal.SyncFloor(r.logs.dir, r.cfg.Nodes, floorSyncs)
	r.notes.SyncFloor = append(r.notes.SyncFloor, times...)
	return err
}

// measureFloorsAgain measures the bounds after the run. If the log device has failed by then,
// perhaps because another program filled it, the result is kept but has no bounds.
func (r *runner) measureFloorsAgain() (warnings []string) {
	if err := r.measureFloors(); err != nil {
		r.notes.Copying, r.notes.SyncFloor = 0, nil
		return []string{"the hardware lower bound and the copy-only upper bound are not reported, because measuring them after the run failed: " + err.Error()}
	}
	return nil
}
