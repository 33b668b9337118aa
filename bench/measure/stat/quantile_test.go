package stat

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/measure"
)

// failoverPairs draws pairs like simulated failovers: most are equal, and the rest are independent.
func failoverPairs(rng *rand.Rand, n int, ratio float64) (a, b []float64, groups [][2][]float64) {
	for range n {
		x := 1 + rng.ExpFloat64()/4
		y := x
		if rng.Float64() < .4 {
			y = 1 + rng.ExpFloat64()/4
		}
		a, b = append(a, x), append(b, ratio*y)
		groups = append(groups, [2][]float64{{x}, {ratio * y}})
	}
	return a, b, groups
}

func TestCoverageWithEqualPairs(t *testing.T) {
	const samples, ratio = 400, 1.1
	rng := rand.New(rand.NewPCG(3, 4))
	var missed [2]int
	for range samples {
		a, b, groups := failoverPairs(rng, 100, ratio)
		mean, err := MeanRatio(a, b, .95)
		tail, err2 := QuantileRatio(groups, .9, .95)
		if err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		for i, e := range []Estimate{mean, tail} {
			if e.Low > ratio || e.High < ratio {
				missed[i]++
			}
			if e.Changed() != (e.P < .05) || e.High/e.Low > 2 {
				t.Fatalf("%+v", e)
			}
		}
	}
	// Five percent of 400 are 20, with a standard deviation of 4.4.
	if missed[0] > 30 || missed[1] > 30 {
		t.Errorf("of %d intervals, %d miss the mean ratio and %d miss the p90 ratio", samples, missed[0], missed[1])
	}
}

func TestMeanRatioSeesAMinorityOfPairs(t *testing.T) {
	a := slices.Repeat([]float64{1}, 100)
	b := slices.Repeat([]float64{1, 1, 1, 1, 2}, 20)
	e, err := MeanRatio(a, b, .95)
	if err != nil || math.Abs(e.Value-1.2) > 1e-9 || e.Verdict(measure.Lower, DefaultTolerance) != Worse {
		t.Errorf("%+v, %v", e, err)
	}
}

// A fault that hits the leader in 40% of the runs gives two clusters of outages.
func TestMeanRatioOfClusters(t *testing.T) {
	const samples, truth = 400, 12 / (.4*210 + .6*4)
	rng := rand.New(rand.NewPCG(5, 6))
	missed := 0
	for range samples {
		var a, b []float64
		for range 80 {
			outage := 4.0
			if rng.Float64() < .4 {
				outage = 160 + 100*rng.Float64()
			}
			a = append(a, outage)
			b = append(b, 10+4*rng.Float64())
		}
		e, _ := MeanRatio(a, b, .95)
		swapped, _ := MeanRatio(b, a, .95)
		if e.Verdict(measure.Lower, DefaultTolerance) != Better || math.Abs(e.Low*swapped.High-1) > 1e-9 {
			t.Fatalf("%+v, and with the sides swapped %+v", e, swapped)
		}
		if e.Low > truth || e.High < truth {
			missed++
		}
	}
	if missed > 30 {
		t.Errorf("%d of %d intervals miss the ratio of the expected outages", missed, samples)
	}
}

func TestOneOutlierIsNoVerdict(t *testing.T) {
	a := append(slices.Repeat([]float64{1}, 11), 1000)
	b := slices.Repeat([]float64{1}, 12)
	for _, sides := range [][2][]float64{{a, b}, {b, a}} {
		if e, _ := MeanRatio(sides[0], sides[1], .95); e.Verdict(measure.Lower, DefaultTolerance) != CannotTell {
			t.Errorf("%+v", e)
		}
	}
}

func TestPooledMeanRatioWeighsEveryValue(t *testing.T) {
	groups := slices.Repeat([][2][]float64{{{1, 1, 1}, nil}, {{5}, {6}}}, 20)
	if e, err := PooledMeanRatio(groups, .95); err != nil || math.Abs(e.Value-3) > 1e-9 || !e.Changed() {
		t.Errorf("%+v, %v", e, err)
	}
}

func TestOneToleranceForAllVerdicts(t *testing.T) {
	for _, c := range []struct {
		value, low, high float64
		want             Verdict
	}{
		{1.011, 1.009, 1.067, CannotTell},
		{1.013, 1.011, 1.015, Same},
		{1.012, 1.002, 1.022, Same},
		{1.012, .97, 1.03, CannotTell},
		{1.021, 1.019, 1.023, Worse},
		{.989, .93, .991, CannotTell},
		{.97, .96, .99, Better},
	} {
		if got := (Estimate{Value: c.value, Low: c.low, High: c.high}).Verdict(measure.Lower, DefaultTolerance); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
