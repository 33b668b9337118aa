package config

import (
	"strings"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/support/suggest"
)

// maxCores is the maximum number of CPUs that replicas and clients can share.
const maxCores = 1024

// Work returns the cost model of the run with the rate of --interface, or nil if work takes no time. Without --cost,
// only the interface of that model takes time.
func (c *Config) Work() *cost.Model {
	model := c.namedModel()
	if c.Interface == nil || model == nil && *c.Interface == 0 {
		return model
	}
	var changed cost.Model
	if model != nil {
		changed = *model
	}
	changed.Bandwidth = *c.Interface
	return &changed
}

// namedModel returns the model of --cost, or nil if there is none.
func (c *Config) namedModel() *cost.Model {
	if c.CostModel != nil {
		return c.CostModel
	}
	return cost.Builtin(c.Cost)
}

// LinkCapacity returns the nominal capacity of the link to each peer in bytes per second, or 0 if it is unlimited.
// A link's share of the modelled interface counts only if sending one window would outlast an election timeout. A
// faster interface cannot delay heartbeats for that long.
func (c *Config) LinkCapacity() int64 {
	model := c.Work()
	if model == nil || model.Bandwidth == 0 || c.Nodes < 2 {
		return c.Bandwidth
	}
	share := model.Bandwidth / int64(c.Nodes-1)
	interfaceIsFast := float64(share)*c.ElectionMin.Seconds() >= float64(c.Window)
	linkIsSlower := 0 < c.Bandwidth && c.Bandwidth < share
	if interfaceIsFast || linkIsSlower {
		return c.Bandwidth
	}
	return share
}

// RanksThroughput reports whether the throughput of the run reflects the capacity of the protocol.
// It does not in a simulation that has neither a cost model nor a bandwidth limit.
func (c *Config) RanksThroughput() bool {
	return c.Network != NetworkSim || c.Cost != "" || c.Bandwidth > 0 || c.InterfaceRate() > 0
}

func (c *Config) validateCost(v *validation) {
	names := cost.Names()
	if c.Cost != "" {
		v.refuse(c.namedModel() == nil, "cost", "%q is not none, %s or a file%s", c.Cost, strings.Join(names, ", "), suggest.Hint(c.Cost, append(names, "none")))
		if c.CostModel != nil {
			err := c.CostModel.Validate()
			v.refuse(err != nil, "cost", "%v", err)
		}
	}
	c.validateInterface(v)
	v.refuseRange(c.Cores < 0 || c.Cores > maxCores, "cores", "%d is out of range: use 0 (one CPU per replica) to %d", c.Cores, maxCores)
	v.refuse(c.Cores != 0 && c.Cost == "", "cores", "shared CPUs need a cost model; add --cost, such as --cost %s", cost.Recommended)
}
