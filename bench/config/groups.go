package config

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// The values of [Config.GroupLog].
const (
	GroupLogShared   = "shared"
	GroupLogSeparate = "separate"
)

// maxLoops is the highest value of [Config.Loops].
const maxLoops = 256

// Grouping returns the consensus groups of a run on nodes with the given number of processors.
func (c *Config) Grouping(processors int) command.Groups {
	if c.Groups <= 1 {
		return command.Groups{}
	}
	if c.needsOneLoop() != "" {
		processors = 1
	}
	return command.Groups{
		Count:  c.Groups,
		Active: min(cmp.Or(c.ActiveGroups, c.Groups), c.Groups),
		Loops:  min(cmp.Or(c.Loops, processors), c.Groups, maxLoops),
		Sleep:  c.Sleep,

		FreeLinks: !c.limitsBandwidth() && !c.OverTCP(),
	}
}

// FirstLeaders returns the nodes over which the first leaders of several groups are spread: the node that
// Leader names, or all nodes of that region. It returns nil if Leader is not set.
func (c *Config) FirstLeaders() (ids []smr.NodeID) {
	first := c.FirstLeader()
	if first == smr.None {
		return nil
	}
	regions := c.NodeRegions()
	if m := c.World(); m == nil || m.Name(c.Leader) != regions[first-1] {
		return []smr.NodeID{first}
	}
	for i, region := range regions {
		if region == regions[first-1] {
			ids = append(ids, smr.NodeID(i+1))
		}
	}
	return ids
}

// limitsBandwidth reports whether a setting or a fault limits the bandwidth of a link.
func (c *Config) limitsBandwidth() bool {
	schedule, _ := c.Schedule() // Validate reports its errors.
	limits := func(f fault.Fault) bool { return f.Verb.LimitsBandwidth() && f.Amount.Bandwidth > 0 }
	return c.LinkCapacity() > 0 || slices.ContainsFunc(schedule, limits)
}

// OverTCP reports whether the replicas use TCP across a real or modelled network. No setting then says how much
// a link will carry.
func (c *Config) OverTCP() bool { return c.Packets != "" || len(c.Cluster) > 0 }

// needsOneLoop names the setting that rules out several worker loops, each of which has its own connections.
func (c *Config) needsOneLoop() string {
	switch {
	case c.Network == NetworkSim:
		return "--network sim"
	case c.limitsBandwidth():
		return "a bandwidth limit"
	case c.Listen != "":
		return "--listen"
	case c.Processes:
		return "--processes or --cluster"
	}
	return ""
}

// withoutGroups is [Setting.Unused] for the settings that describe several groups.
func withoutGroups(c *Config) string {
	if c.Groups > 1 {
		return ""
	}
	return "with a single group; add --groups"
}

// validateGroups checks the settings of groups, and refuses the settings that work only with a single group.
// With one group, the other settings only cause a warning, so that a sweep can start there.
func (c *Config) validateGroups(v *validation) {
	const outOfRange = "%d is out of range: use 1 to %d"
	v.refuseRange(c.Groups < 0 || c.Groups > command.MaxGroups, "groups", outOfRange, c.Groups, command.MaxGroups)
	v.refuseRange(c.ActiveGroups < 0 || c.ActiveGroups > command.MaxGroups, "active-groups", outOfRange, c.ActiveGroups, command.MaxGroups)
	v.refuseRange(c.Loops < 0 || c.Loops > maxLoops, "loops", outOfRange, c.Loops, maxLoops)
	v.refuse(c.GroupLog != "" && c.GroupLog != GroupLogShared && c.GroupLog != GroupLogSeparate, "group-log", "%q is not shared or separate", c.GroupLog)
	if c.Groups <= 1 {
		return
	}
	exclude := func(used bool, what string) {
		v.refuse(used, "groups", "several groups cannot be combined with %s; remove one of the two", what)
	}
	exclude(c.Layout().Changes, "a membership change in --fault")
	exclude(c.Cost != "" || c.Meter, "--cost, because cost models are calibrated for one group")
	exclude(c.Cost == "" && c.InterfaceRate() > 0, "--interface, which is modelled only for one group")
	exclude(c.Conflicts != nil, "--conflicts")
	exclude(len(c.Propose) > 0, "--propose")
	exclude(c.Cold, "--cold-start")
	if c.Transcript != nil || c.Watch != nil {
		*v = append(*v, c.CheckWatchable())
	}
	limit := c.needsOneLoop()
	v.refuse(c.Loops > 1 && limit != "", "loops", "several loops cannot be combined with %s; use --loops 1", limit)
}

// CheckWatchable returns an error if c has too many groups for a transcript or for play.
func (c *Config) CheckWatchable() error {
	if c.Groups > 1 {
		return wrong("groups", "several groups cannot be combined with --transcript or play, which show a single group; remove --groups")
	}
	return nil
}
