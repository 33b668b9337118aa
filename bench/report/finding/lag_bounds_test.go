package finding

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestUnobservedLagIsNoUnfinishedCommand(t *testing.T) {
	side := func(bounds ...string) result.Side {
		return result.Side{Samples: []result.Sample{{Status: result.Good, AtLeast: bounds}}}
	}
	c := &result.Comparison{Sides: []result.Side{side("response.max"), side("lag.max", "at_risk")}}
	got := map[CaveatKind][]int{}
	for _, caveat := range Compare(c).Caveats {
		got[caveat.Kind] = caveat.Sides
	}
	if !slices.Equal(got[LowerBounds], []int{0}) || !slices.Equal(got[LagBounds], []int{1}) {
		t.Errorf("the caveats name the sides %v", got)
	}
}
