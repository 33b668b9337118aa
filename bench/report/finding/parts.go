package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/result"
)

// PartDifference names the part of the response time that explains most of the difference between two sides.
type PartDifference struct {
	Side  int           // its index
	Parts *result.Parts // of that side
	Total float64       // its mean minus that of the base, in nanoseconds

	Part   result.Part // the one that changed most in the direction of Total
	Change float64     // of that part; it exceeds Total if others changed in the opposite direction
}

// PartDifferences returns an explanation for each side whose mean response time is significantly better or worse
// than that of its base.
func PartDifferences(c *result.Comparison) (all []PartDifference) {
	for _, a := range c.Against {
		base, side := c.Sides[a.Base].Parts(), c.Sides[a.Side].Parts()
		if base == nil || side == nil || base.Of != side.Of || base.QueueInRest != side.QueueInRest {
			continue
		}
		d := PartDifference{Side: a.Side, Parts: side, Total: side.Total() - base.Total()}
		confirms := func(l result.Line) bool {
			return l.Metric == side.Of+".mean" && l.Ranked() && l.Ratio != nil && (*l.Ratio > 1) == (d.Total > 0)
		}
		if !slices.ContainsFunc(a.Lines, confirms) {
			continue
		}
		for part := range result.NumParts {
			change := side.Times()[part] - base.Times()[part]
			if change/d.Total > d.Change/d.Total {
				d.Part, d.Change = part, change
			}
		}
		all = append(all, d)
	}
	return all
}
