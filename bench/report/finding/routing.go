package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// anyNearest reports whether the clients of any side use the nearest replica.
func anyNearest(c *result.Comparison) bool {
	return slices.ContainsFunc(c.Sides, func(s result.Side) bool { return s.Nearest })
}

// AboutRouting reports whether the caveat says that the commands of the sides take different routes.
func (k CaveatKind) AboutRouting() bool {
	return k == SpreadClients || k == LeaderClients || k == ElectedLeader
}

// leaderRegion returns the region of the replica to which all clients first send their commands. It
// returns false if c names no such replica, or if the clients use several.
func leaderRegion(c *config.Config, nearest bool) (string, bool) {
	n := c.FirstLeader()
	if n == 0 || nearest || c.Proposers == "all" {
		return "", false
	}
	return c.NodeRegions()[n-1], true
}
