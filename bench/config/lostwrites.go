package config

import (
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/workload"
)

// lostWritesSetting replaces the check of linearizability with a count.
var lostWritesSetting = Setting{
	Name: "allow-lost-writes", Group: GroupReads, Key: "workload.allow-lost-writes", Example: "true",
	Help: "count the acknowledged writes that a failover of --server or --exec loses, instead of checking linearizability. " +
		"Each write gets a new key, and all are read back at the end (see docs/your-system/lost-writes.md)",
	Field: func(c *Config) any { return &c.AllowLostWrites },
	Needs: needs(capability.LostWrites),
	Except: except(idleTrials, onlySimulated, sharedBySides, unswept("use --allow-lost-writes to set it at every point"),
		Exclusion{From: InGate, Reason: "its own runs must be linearizable; save two results with run -o, and gate those"}),
}

// The most keys that a run with --allow-lost-writes may write, and the most bytes in their values.
const (
	maxNewKeys  = 5_000_000
	maxNewBytes = 2_000_000_000
)

// MaxNewKeys returns the most keys that a run with [Config.AllowLostWrites] may write.
func (c *Config) MaxNewKeys() int { return min(maxNewKeys, maxNewBytes/max(c.Size, 1)) }

// PlannedNewKeys returns how many keys an open loop with [Config.AllowLostWrites] is expected to write.
func (c *Config) PlannedNewKeys() float64 {
	return float64(c.PlannedCommands() * (1 - c.ReadRatio))
}

func (c *Config) validateLostWrites(v *validation) {
	const name = "allow-lost-writes"
	if !c.AllowLostWrites {
		return
	}
	v.refuse(c.ReadRatio == 1, name, "the workload has no writes; lower --read-ratio")
	v.refuse(c.Conflicts != nil, name, "gives each write a new key, so no commands conflict; remove --conflicts")
	v.refuse(c.Check == CheckLinearizable, name, "skips the check of linearizability; remove --check")
	v.refuse(c.PlannedNewKeys() > float64(c.MaxNewKeys()), name,
		"the run would write about %s keys, and the limit at this --size is %s; lower the rate or shorten the run",
		workload.Count(uint64(c.PlannedNewKeys())), workload.Count(uint64(c.MaxNewKeys())))
}
