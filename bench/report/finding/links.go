package finding

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/support/lists"
)

// LinkCaveats returns the caveats about the way in which the links of configs are modelled. They apply to simulated
// and to live runs.
func LinkCaveats(configs ...config.Config) []Caveat {
	caveats := lossCaveats(configs)
	if slices.ContainsFunc(configs, sparesClients) {
		caveats = append(caveats, Caveat{Kind: ConnectedClients})
	}
	return caveats
}

// lossCaveats returns the caveat about the way in which the links of configs lose data, if one applies. On other
// networks than inproc, whole messages are lost only if the user has asked for that.
func lossCaveats(configs []config.Config) []Caveat {
	lossy := lists.Filter(configs, func(c config.Config) bool { return c.HasRandomLoss() })
	switch {
	case slices.ContainsFunc(lossy, func(c config.Config) bool { return c.RealPackets() }):
		return nil
	case slices.ContainsFunc(lossy, func(c config.Config) bool { return c.Packets != "" }):
		return []Caveat{{Kind: OnlyCubic}}
	case slices.ContainsFunc(lossy, func(c config.Config) bool { return c.Network == config.NetworkInproc }):
		return []Caveat{{Kind: MessageLoss}}
	}
	return nil
}

// sparesClients reports whether a reader may take a fault of c for a cut between regions, although it leaves the clients
// connected. That is so for a partition of nodes in a cluster that has regions, and for the cuts of regions in older files.
func sparesClients(c config.Config) bool {
	if c.Topology == "" {
		return false
	}
	faults, _ := fault.Parse(strings.Join(c.Faults, "; ")) // The run has validated them.
	separatesNodes := func(f fault.Fault) bool { return f.Verb == fault.Partition && !f.CutsRegions() }
	return c.FormerFaults != nil || slices.ContainsFunc(faults, separatesNodes)
}
