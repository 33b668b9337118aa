package config

import (
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
)

// Replicas returns the number of replicas that run: the Nodes initial voters, the spares that
// the schedule adds, and the Witnesses. It parses the operations of the schedule, so keep it out of loops.
func (c *Config) Replicas() int { return c.plan(c.operations(), nil).Replicas }

// Layout returns the replicas that the schedule needs, and their regions.
func (c *Config) Layout() fault.Layout { return c.plan(c.operations(), c.homes()) }

// operations returns the transfers and membership changes of the schedule. It skips text with
// syntax errors, which [Config.Schedule] reports.
func (c *Config) operations() (all []fault.Fault) {
	for _, text := range c.Faults {
		if fault.MayOperate(text) {
			faults, _ := fault.Parse(text)
			all = append(all, slices.DeleteFunc(faults, func(f fault.Fault) bool { return !f.Verb.Operation() })...)
		}
	}
	return all
}

// plan completes a schedule for the topology m, which may be nil, and returns its layout.
func (c *Config) plan(all []fault.Fault, m *topology.Matrix) fault.Layout {
	var home func(smr.NodeID) string
	if m != nil && len(m.Regions) > 0 && c.Nodes <= smr.MaxNodes { // Validate reports the last two
		nameRegions(all, m)
		home = func(id smr.NodeID) string { return m.Regions[m.Of(id)] }
	}
	layout := fault.Plan(all, c.Nodes, home)
	layout.Replicas += c.Witnesses
	return layout
}

// fewestVoters returns the lowest number of voters that the run may have. If faults or the network can
// keep a new replica from catching up, the removals may succeed although the additions fail.
func (c *Config) fewestVoters() int {
	all := c.operations()
	layout := c.plan(all, nil)
	if !layout.Changes {
		return layout.FewestVoters
	}
	poorNetwork := c.Loss > 0 || c.Bandwidth > 0 || c.Interface != nil || c.Trip() >= c.ElectionMin
	if c.hasFaults() || poorNetwork {
		return min(layout.FewestVoters, fault.FewestWithoutPromotions(all, c.Nodes))
	}
	return layout.FewestVoters
}

// hasFaults reports whether the schedule has anything besides operations.
func (c *Config) hasFaults() bool {
	return slices.ContainsFunc(c.parsedFaults(), func(f fault.Fault) bool { return !f.Verb.Operation() })
}

// Hosts returns the addresses in Cluster that run a replica. It leaves out spares that the schedule
// does not need.
func (c *Config) Hosts() []string { return c.Cluster[:max(min(len(c.Cluster), c.Replicas()), 0)] }

// validateHosts checks that there is a remote node for each replica.
func (c *Config) validateHosts(v *validation) {
	layout, hosts := c.Layout(), len(c.Cluster)
	if !layout.Changes {
		v.refuse(c.Nodes != hosts, "nodes", "%d replicas do not match the %d nodes in --cluster; each node runs one replica", c.Nodes, hosts)
		return
	}
	v.refuse(layout.Replicas > hosts, "cluster", "has %d addresses, but the run needs %d: %d for the initial voters (--nodes) and %d for the replicas that --fault adds",
		hosts, layout.Replicas, c.Nodes, layout.Replicas-c.Nodes)
}

// maxAlpha is the limit of --alpha. A leader fills up to α slots with no-ops for each change.
const maxAlpha = 1 << 16

// validateAlpha checks that --alpha is in range and has an effect.
func (c *Config) validateAlpha(v *validation) {
	switch {
	case c.Alpha == 0:
	case c.Alpha < 0 || c.Alpha > maxAlpha:
		v.refuseRange(true, "alpha", "%d is out of range: use 1 to %d", c.Alpha, maxAlpha)
	case !c.Layout().Changes:
		*v = append(*v, &FieldError{Flag: "alpha", Msg: "has no effect without a membership change; add one, such as --fault 'replace node 2 at 2s'", After: []string{"fault"}})
	}
}
