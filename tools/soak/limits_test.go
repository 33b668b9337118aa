package main

import (
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/sample"
)

// chanceOfFailure returns the probability that the default soak fails a share whose cases miss at the given rate.
func chanceOfFailure(share sample.Share, rate float64) float64 {
	var chance float64
	term := math.Pow(1-rate, float64(share.Cases)) // the probability of exactly share.Misses misses
	for share.Misses = 0; share.Misses <= share.Cases; share.Misses++ {
		if new(total).exceeded(share) {
			chance += term
		}
		term *= float64(share.Cases-share.Misses) / float64(share.Misses+1) * rate / (1 - rate)
	}
	return chance
}

// TestDefaultLimits checks the shares of the default soak at its numbers of seeds. A rate at the limit must fail a share
// at most once in 10,000 soaks, and a harmful rate must fail it in nine of ten.
func TestDefaultLimits(t *testing.T) {
	seeds := map[string]int{}
	for _, p := range allParts(false) {
		seeds[p.name] = p.seeds
	}
	for _, c := range []struct {
		part           string
		casesPerSeed   int
		limit, harmful float64
	}{
		{"flow/recovery", 1, 0.01, 0.071},
		{"flow/overload", 1, 0.01, 0.09},
		{"flow/group-faults", 1, 0.01, 0.12},
		{"relations/burst", 1, 0.01, 0.31},
		{"measurements/bottleneck", 5, 0.1, 0.18},
		{"capacity", 5, 0.05, 0.18},
		{"compare", 1, 0.1, 0.51},
		{"peaks", 1, 0.4, 0.88},
	} {
		share := sample.Share{Cases: c.casesPerSeed * seeds[c.part], Limit: c.limit, Strict: true}
		if chance := chanceOfFailure(share, c.limit); chance > 0.0001 {
			t.Errorf("%s: a rate at the limit fails with a probability of %g", c.part, chance)
		}
		if chance := chanceOfFailure(share, c.harmful); chance < 0.9 {
			t.Errorf("%s: a rate of %g fails with a probability of only %.2f", c.part, c.harmful, chance)
		}
	}
}

func TestOnlyTheDefaultSoakFailsOnItsMeasuredCost(t *testing.T) {
	for _, c := range []struct {
		cpu         time.Duration // of each of two shards
		long, fails bool
	}{
		{cpu: time.Hour},
		{cpu: time.Hour + time.Second, fails: true},
		{cpu: 5 * time.Hour, long: true},
	} {
		finished := &shard{part: part{long: c.long}, result: &result{CPU: c.cpu}}
		if err := checkCost([]*shard{finished, finished, {}}); (err != nil) != c.fails {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}
