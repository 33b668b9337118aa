package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Winners says which regions won the elections on two sides of a comparison.
type Winners struct {
	Wins      map[string][2]int // by region, for the base and the other side
	Pairs     int               // with a good run on both sides
	Different int               // the pairs in which different regions won

	// Decisive says that the winners explain the differences in latency: in the other pairs, the sides have
	// the same median response time.
	Decisive bool
}

// ElectionsWon counts the elections that each region won in the pairs of a.
func ElectionsWon(c *result.Comparison, a *result.Against) Winners {
	w := Winners{Wins: map[string][2]int{}}
	sides := [2]*result.Side{&c.Sides[a.Base], &c.Sides[a.Side]}
	var configs [2]config.Config
	for i, s := range sides {
		configs[i], _ = config.Read(s.Config)
	}
	var medians [2][]float64 // of the pairs with the same winners
	for _, pair := range result.GoodPairs(sides[0], sides[1]) {
		var won [2][]string
		for i, s := range pair {
			won[i] = RegionsOfNodes(&configs[i], s.Leaders)
			for _, region := range won[i] {
				wins := w.Wins[region]
				wins[i]++
				w.Wins[region] = wins
			}
		}
		w.Pairs++
		if len(won[0]) > 0 && len(won[1]) > 0 && !slices.Equal(won[0], won[1]) {
			w.Different++
			continue
		}
		for i, s := range pair {
			if median, known := s.Values["response.p50"]; known {
				medians[i] = append(medians[i], median)
			}
		}
	}
	if e, err := stat.MeanRatio(medians[0], medians[1], stat.DefaultConfidence); err == nil {
		w.Decisive = w.Different > 0 && e.Verdict(measure.Lower, stat.DefaultTolerance) == stat.Same
	}
	return w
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
