//go:build !js

package launch

import (
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// shortestHold is the least time for which syncs are held before a power loss.
const shortestHold = 100 * time.Millisecond

// diskControl returns what the run does to the disks of programs and started servers.
func (run *Setup) diskControl() (d cluster.DiskControl) {
	c := run.Plan
	if c.Network == config.NetworkSim {
		return d
	}
	d.Measured = run.Measured
	if c.SyncLatency > 0 {
		d.Latency, d.Seed = c.Syncs(), c.Seed
	}
	for _, f := range run.Schedule {
		if f.Verb.LosesPower() {
			// A write must be able to commit during the hold, which should not cause an election by itself.
			d.Hold = smr.Time(max(shortestHold, c.ElectionMin/2) + c.Trip())
		}
		d.Faults = d.Faults || f.Verb.LosesPower() || f.Verb.Subject() == fault.OnStorage
	}
	return d
}
