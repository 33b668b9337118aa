package advise

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// slowestDisk is the highest p99 of the sync latency that gets advice. A slower disk needs election timeouts
// of about a minute, and its commands outlast the drain of a run.
const slowestDisk = 4 * time.Second

// CheckDisk returns an error if the syncs of cfg are too slow for any advice.
func CheckDisk(cfg *bench.Config) error {
	if slow := cfg.SlowSync(); slow > slowestDisk {
		return fmt.Errorf("the disk is the problem: its syncs take %s at p99, and no placement or timeout makes up for "+
			"more than %s; use a faster disk", duration(slow.Round(time.Millisecond)), duration(slowestDisk))
	}
	return nil
}

// describeDisk summarizes the sync latency of cfg.
func describeDisk(cfg *bench.Config) result.Disk {
	d := cfg.SyncDistribution
	if d == nil {
		return result.Disk{P50: int64(cfg.SyncLatency)}
	}
	return result.Disk{
		P50: int64(d.Percentile(50)), P99: int64(d.Percentile(99)), Longest: int64(d.Longest()), Distribution: d,
	}
}

// planDisk sets the least duration of the runs in a steady state, and notes if that is too short for the disk.
func (a *advisor) planDisk() {
	needed := a.base.DiskSpan()
	a.steady = max(shortest, a.base.AffordableDiskSpan(a.base.Rate))
	if a.steady < needed {
		a.note(fmt.Sprintf("The p99 is uncertain, because this disk needs runs of %s, "+
			"and they lasted %s. Lower --rate for longer runs.", duration(needed), duration(a.steady)))
	}
}
