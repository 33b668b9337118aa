package config

import (
	"cmp"
	"time"

	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/workload"
)

// Syncs returns the distribution of the sync latency, even if that is fixed.
func (c *Config) Syncs() *synctime.Distribution {
	if c.SyncDistribution != nil {
		return c.SyncDistribution
	}
	return synctime.Uniform(c.SyncLatency, c.SyncLatency)
}

// SetSyncs sets the sync latency. file names the file that d was read from, and may be empty.
func (c *Config) SetSyncs(d *synctime.Distribution, file string) {
	if d.Fixed() {
		c.SyncLatency, c.SyncDistribution, c.SyncFile = d.Longest(), nil, ""
		return
	}
	c.SyncLatency, c.SyncDistribution, c.SyncFile = d.Mean(), d, file
}

// SlowSync returns the sync latency that timeouts must allow for, which is its 99th percentile.
func (c *Config) SlowSync() time.Duration { return c.Syncs().Percentile(99) }

// SyncNote returns a warning if the file of the sync latency is too coarse for its disk, and otherwise "".
func (c *Config) SyncNote() string {
	if c.SyncFile == "" || c.Elsewhere() || !c.Syncs().Coarse() {
		return ""
	}
	return c.SyncFile + ": most syncs are in the first bucket, so the disk may be much faster than simulated; " +
		"measure it with fio"
}

func (c *Config) validateSyncs(v *validation) {
	longest := c.Syncs().Longest()
	v.refuse(longest < 0 || longest > time.Minute,
		"sync-latency", "%v is out of range: use 0s to 1m", workload.FormatDuration(longest))
	if d := c.SyncDistribution; d != nil {
		v.refuse(c.SyncLatency != d.Mean(),
			"sync-latency", "%v is not the mean of the distribution, which is %v", c.SyncLatency, d.Mean())
	}
}

// syncValue is the value of --sync-latency.
type syncValue struct{ c *Config }

func (v syncValue) Set(s string) error {
	d, file, err := synctime.Load(s)
	if err == nil {
		v.c.SetSyncs(d, file)
	}
	return err
}
func (v syncValue) String() string { return cmp.Or(v.c.SyncFile, v.c.Syncs().String()) }
func (syncValue) Type() string     { return "duration" }
