package config

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/command"
)

// The values of [Config.GroupLog].
const (
	GroupLogShared   = "shared"
	GroupLogSeparate = "separate"
)

// Grouping returns the consensus groups of a run on nodes with the given number of processors.
func (c *Config) Grouping(processors int) command.Groups {
	if c.Groups <= 1 {
		return command.Groups{}
	}
	if c.Network == NetworkSim || c.needsOneLoop() != "" {
		processors = 1
	}
	return command.Groups{Count: c.Groups, Active: min(cmp.Or(c.ActiveGroups, c.Groups), c.Groups), Loops: min(cmp.Or(c.Loops, processors), c.Groups)}
}

// needsOneLoop names the setting that rules out several worker loops, each of which has its own connections.
func (c *Config) needsOneLoop() string {
	schedule, _ := c.Schedule() // Validate reports its errors.
	switch {
	case c.Bandwidth > 0 || slices.ContainsFunc(schedule, func(f fault.Fault) bool { return f.Verb == fault.Slow && f.Amount.Bandwidth > 0 }):
		return "a bandwidth limit"
	case c.Listen != "":
		return "--listen"
	case c.Processes:
		return "--processes or --cluster"
	}
	return ""
}
