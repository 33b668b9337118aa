package config

import (
	"time"

	"github.com/consbench/consbench/bench/wal"
)

// The kinds of log storage.
const (
	StorageMemory = "memory" // kept in memory; survives an injected crash of its replica
	StorageDisk   = "disk"   // files in a live run, a simulated device in simulation
)

// Policy returns the fsync policy for logs on disk.
func (c *Config) Policy() wal.Policy {
	p, err := wal.ParsePolicy(c.Fsync)
	if err != nil {
		return wal.Batch
	}
	return p
}

// Durable reports whether acknowledged commands are on real or simulated stable storage. It is
// false only with --fsync off.
func (c *Config) Durable() bool { return c.Storage != StorageDisk || c.Policy() != wal.Off }

// simulatedSync is the default of --sync-latency for a simulated disk. It is typical of a cloud SSD.
const simulatedSync = time.Millisecond

func defaultSyncLatency(c *Config, _ IsSet) {
	if c.syncsSimulatedDisk() {
		c.SyncLatency = simulatedSync
	}
}

// syncsSimulatedDisk reports whether the replicas sync their logs to a simulated disk, or model a server that does.
func (c *Config) syncsSimulatedDisk() bool {
	hasDisk := c.Storage == StorageDisk || c.Like != ""
	return c.Network == NetworkSim && hasDisk && c.Durable()
}

// validateStorage checks the storage settings and their combinations.
func (c *Config) validateStorage(v *validation) {
	disk, live := c.Storage == StorageDisk, c.Network != NetworkSim
	v.refuse(c.Storage != StorageMemory && !disk, "storage", "%q is not memory or disk", c.Storage)
	if c.Fsync != "" {
		_, err := wal.ParsePolicy(c.Fsync)
		v.refuse(err != nil, "fsync", "%q is not one of always, batch, off", c.Fsync)
		v.refuse(err == nil && !disk, "fsync", "applies only to logs on disk; add --storage disk")
	}
	onlyPrograms := (c.Exec != "" || c.Start != "") && len(c.Protocols) == 1 // Their real syncs are delayed.
	v.refuse(c.SyncLatency > 0 && disk && live && !onlyPrograms, "sync-latency", "simulates a disk, but with --network %s the logs are real files with real latency; remove this setting or use --network sim", c.Network)
	v.refuse(c.Dir != "" && disk && !live && c.Exec == "", "dir", "a simulated disk has no files; use --network inproc or tcp")
	keepsData := c.Exec != "" && len(c.Protocols) == 1 // A program has data directories with any storage.
	v.refuse(c.Keep && !disk && !keepsData, "keep", "this run has no log files to keep; add --storage disk")
}
