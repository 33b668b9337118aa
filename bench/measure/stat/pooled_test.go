package stat

import "testing"

func TestPooledQuantile(t *testing.T) {
	// pairs returns ten pairs of runs with 100 values each. The first new runs have some slow values.
	pairs := func(runs int, slow int64) (all [][2][]Bin) {
		for run := range 10 {
			pair := [2][]Bin{{{40, 100}}, {{40, 100}}}
			if run < runs {
				pair[1] = []Bin{{40, 100 - slow}, {800, slow}}
			}
			all = append(all, pair)
		}
		return all
	}
	for name, c := range map[string]struct {
		pairs                      [][2][]Bin
		floor, p99, ratio, low, up float64
	}{
		"1% are slow":           {pairs(10, 1), 0, 40, 1, 1, 1},
		"2% are slow":           {pairs(10, 2), 0, 800, 20, 20, 20},
		"one run has a stall":   {pairs(1, 20), 0, 800, 20, 1, 20},
		"a floor applies":       {pairs(10, 2), 400, 800, 2, 2, 2},
		"half have many stalls": {pairs(5, 20), 0, 800, 20, 20, 20},
	} {
		quantiles, e := PooledQuantile(c.pairs, 0.99, c.floor, DefaultConfidence)
		if quantiles != [2]float64{40, c.p99} || e.Value != c.ratio || e.Low != c.low || e.High != c.up {
			t.Errorf("%s: got the quantiles %v and the ratio %+v", name, quantiles, e)
		}
	}
	if _, e := PooledQuantile(pairs(10, 2)[:MinPairs-1], 0.99, 0, DefaultConfidence); e.Bounded() {
		t.Errorf("too few pairs have the interval %+v", e)
	}
}
