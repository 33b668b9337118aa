package comparereport

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// regionsOfComparison returns the latencies of each region and the round-trip times between the regions. It returns nil
// if no side has a topology.
func regionsOfComparison(c *result.Comparison) (out []doc.Block) {
	for _, a := range lists.Pointers(c.Against) {
		if len(a.Regions) > 0 {
			out = append(out, ratios(a, lists.Pointers(a.Regions)))
		}
	}
	configs := lists.Map(c.Sides, func(s result.Side) *config.Config { return new(s.Config.Value()) })
	return append(out, wording.RoundTrips(configs)...)
}
