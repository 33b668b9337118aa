package main

import (
	"math"

	"github.com/consbench/consbench/bench/measure/stat"
)

func column(pairs []Pair, metric int) (old, new []float64) {
	for _, p := range pairs {
		old, new = append(old, p.Old[metric]), append(new, p.New[metric])
	}
	return old, new
}

// describe computes the noise statistics and the smallest detectable drop in throughput.
func (e *experiment) describe() {
	e.Follows, e.Second = map[string]float64{}, map[string]Bounds{}
	for m, name := range e.Metrics {
		old, new := column(e.Pairs, m)
		logs := make([]float64, len(old))
		for i := range old {
			logs[i] = math.Log(new[i]) - math.Log(old[i])
			if e.Pairs[i].Swapped {
				old[i], new[i] = new[i], old[i]
			}
		}
		e.Follows[name] = correlation(logs)
		if b, err := stat.Paired(old, new, stat.DefaultConfidence); err == nil && b.Bounded() {
			e.Second[name] = Bounds{b.Value, b.Low, b.High}
		}
	}
	var sees []float64
	for _, r := range e.liveRows("throughput") {
		if r.Visible != nil {
			sees = append(sees, *r.Visible)
		}
	}
	e.Sees = stat.Summarize(sees).Median
}

// correlation returns the autocorrelation of x at lag 1.
func correlation(x []float64) float64 {
	mean := stat.Mean(x)
	var with, all float64
	for i, v := range x {
		all += (v - mean) * (v - mean)
		if i > 0 {
			with += (v - mean) * (x[i-1] - mean)
		}
	}
	if all == 0 {
		return 0
	}
	return with / all
}
