package config

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/smr"
)

// This file chooses the first leader in a topology if --leader is not given.

// defaultLeader places the first leader in the first region that has both a replica and clients, or else on node 1.
// With a random leader, two protocols could be led from different regions, and their latencies would not be comparable.
func defaultLeader(c *Config, _ IsSet) {
	if c.placesLeader() {
		c.Leader = strconv.Itoa(leaderNearClients([]Config{*c}))
	}
}

// placesLeader reports whether --leader has a default for c.
func (c *Config) placesLeader() bool {
	movable := c.Start == "" || c.System == "etcd" // The other systems refuse --leader.
	movable = movable && !c.IsDescribed()
	return c.Regions() > 0 && !c.Processes && c.Groups <= 1 && movable
}

// leadsAwayFromNodeOne reports whether the default of --leader is another node than the first.
func (c *Config) leadsAwayFromNodeOne() bool {
	return c.placesLeader() && leaderNearClients([]Config{*c}) != 1
}

// hasClientsAt reports whether there are clients in the region of an initial voter.
func (c *Config) hasClientsAt(node int) bool {
	m := c.homes()
	if len(c.ClientRegions) == 0 || everywhere(m, c.ClientRegions) {
		return true
	}
	names, _ := c.clientRegions(m)
	return slices.ContainsFunc(names, func(name string) bool { return m.Index(name) == m.Of(smr.NodeID(node)) })
}

// leaderNearClients returns the first node that all configs have, and whose region has clients in the most of them.
func leaderNearClients(configs []Config) int {
	nodes := smr.MaxNodes
	for i := range configs {
		nodes = min(nodes, configs[i].Nodes)
	}
	best, most := 1, 0
	for node := 1; node <= nodes && most < len(configs); node++ {
		served := 0
		for i := range configs {
			if configs[i].hasClientsAt(node) {
				served++
			}
		}
		if served > most {
			best, most = node, served
		}
	}
	return best
}

// shareLeader gives one default leader to the variants if they assign their nodes to the same regions. Otherwise
// another number of nodes, or other clients, would also move the leader.
func shareLeader(variants []*Input) {
	var open []*Input
	var configs []Config
	for i, c := range resolved(variants) {
		if !variants[i].IsSet("leader") && c.placesLeader() {
			open, configs = append(open, variants[i]), append(configs, c)
		}
	}
	hasOtherLeader := func(c Config) bool { return c.Leader != configs[0].Leader }
	hasOtherRegions := func(c Config) bool {
		return c.Topology != configs[0].Topology || !slices.Equal(c.ReplicaRegions, configs[0].ReplicaRegions)
	}
	if !slices.ContainsFunc(configs, hasOtherLeader) || slices.ContainsFunc(configs, hasOtherRegions) {
		return
	}
	leader := strconv.Itoa(leaderNearClients(configs))
	for _, in := range open {
		in.share("leader", leader)
	}
}
