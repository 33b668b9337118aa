package stat

import (
	"math"
	"slices"
	"testing"
)

func TestUnpairedDifference(t *testing.T) {
	const critical = 2.5706 // of Student's t with 5 degrees of freedom, at 95%
	few, many := slices.Repeat([]float64{0, 2}, 3), slices.Repeat([]float64{0, 2}, 12)
	for name, c := range map[string]struct {
		a, b           []float64
		mean, variance float64
	}{
		"Welch's": {few, make([]float64, 24), -1, 6.0 / 5 / 6},
		"pooled":  {make([]float64, 6), many, 1, 24.0 / 28 * (1.0/6 + 1.0/24)},
	} {
		d := UnpairedDifference(c.a, c.b, 0.95)
		if d.Mean != c.mean || math.Abs(d.HalfWidth/math.Sqrt(c.variance)-critical) > 1e-3 {
			t.Errorf("%s: got %+v", name, d)
		}
	}
	if got := WelchHalfWidth(make([]float64, 6), many, 0.95); math.Abs(got/math.Sqrt(1.0/23)-critical) > 1e-3 {
		t.Errorf("Welch's half width is %g", got)
	}
}
