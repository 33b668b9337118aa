package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// pairsWithOtherWinners counts the pairs of a in which different regions won the elections of the two sides.
func pairsWithOtherWinners(c *result.Comparison, a *result.Against) (pairs int) {
	base, side := &c.Sides[a.Base], &c.Sides[a.Side]
	ofBase, ofSide := base.Config.Value(), side.Config.Value()
	for _, pair := range result.GoodPairs(base, side) {
		wonInBase, wonInSide := RegionsOfNodes(&ofBase, pair[0].Leaders), RegionsOfNodes(&ofSide, pair[1].Leaders)
		if len(wonInBase) > 0 && len(wonInSide) > 0 && !slices.Equal(wonInBase, wonInSide) {
			pairs++
		}
	}
	return pairs
}

// RegionsOfNodes returns the region of each of the nodes, or nil without a topology.
func RegionsOfNodes(c *config.Config, nodes []uint32) (out []string) {
	if len(nodes) == 0 || c.Nodes > smr.MaxNodes { // the latter only in a damaged file
		return nil
	}
	regions := c.NodeRegions()
	for _, n := range nodes {
		if n >= 1 && int(n) <= len(regions) && regions[n-1] != "" {
			out = append(out, regions[n-1])
		}
	}
	return out
}
