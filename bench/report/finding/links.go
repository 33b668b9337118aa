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
	if slices.ContainsFunc(configs, impairsRegions) {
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

// impairsRegions reports whether a reader may take a fault of c for a failure of the network between regions. That is
// so for a partition of a cluster that has regions, and for any fault on links that names a region.
func impairsRegions(c config.Config) bool {
	if c.Topology == "" {
		return false
	}
	faults, _ := fault.Parse(strings.Join(c.Faults, "; ")) // The run has validated them.
	return slices.ContainsFunc(faults, func(f fault.Fault) bool {
		namesRegion := f.Target.Role == fault.Region || f.To.Role == fault.Region
		return f.Verb == fault.Partition || f.Verb.Subject() == fault.OnLinks && namesRegion
	})
}
