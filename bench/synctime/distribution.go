// Package synctime describes how long the syncs of a simulated disk take. It reads a [Distribution] from text,
// from etcd's metrics or from the output of fio, and draws from it identically on every platform.
package synctime

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// Distribution is an immutable distribution of latencies, given by some of its percentiles. Latencies are
// uniform between two neighbouring percentiles. Those below the first or above the last one equal that percentile.
// In the zero Distribution, every latency is 0.
type Distribution struct {
	points []point // neither the percentages nor the latencies decrease
	source source  // known only if the distribution was read from a file; it is not stored with it
}

// point says that a percentage of the syncs take no longer than a latency.
type point struct {
	percent float64
	latency time.Duration
}

// Uniform returns the uniform distribution from lo to hi, where 0 <= lo <= hi.
func Uniform(lo, hi time.Duration) *Distribution {
	return &Distribution{points: []point{{0, lo}, {100, hi}}}
}

// fromPoints checks the order of points. Two of them have the same percentage if no latency lies between them.
func fromPoints(points []point) (*Distribution, error) {
	var previous point
	for _, p := range points {
		if !(p.percent >= 0 && p.percent <= 100) {
			return nil, fmt.Errorf("%v is not a percentile from p0 to p100", p)
		}
		if p.percent < previous.percent || p.latency < previous.latency {
			return nil, fmt.Errorf("%v follows %v, but percentiles and their latencies must increase", p, previous)
		}
		previous = p
	}
	return &Distribution{points: points}, nil
}

// Percentile returns the latency that the given percentage of the syncs do not exceed.
func (d *Distribution) Percentile(percent float64) time.Duration {
	i := slices.IndexFunc(d.points, func(p point) bool { return p.percent >= percent })
	switch {
	case i < 0:
		return d.Longest()
	case i == 0:
		return d.points[0].latency
	}
	lo, hi := d.points[i-1], d.points[i]
	fraction := (percent - lo.percent) / (hi.percent - lo.percent)
	return lo.latency + time.Duration(math.Round(fraction*float64(hi.latency-lo.latency)))
}

func (d *Distribution) last() point {
	if len(d.points) == 0 {
		return point{percent: 100}
	}
	return d.points[len(d.points)-1]
}

// Longest returns the longest latency that is drawn.
func (d *Distribution) Longest() time.Duration { return d.last().latency }

// Unbounded returns the share of the syncs, from 0 to 1, that exceeded [Distribution.Longest] by an unknown time.
func (d *Distribution) Unbounded() float64 { return (100 - d.last().percent) / 100 }

// Fixed reports whether all syncs are known to take the same time.
func (d *Distribution) Fixed() bool { return d.Percentile(0) == d.Longest() && d.Unbounded() == 0 }

// Coarse reports whether only an upper bound is known for most syncs, as in a histogram whose first bucket
// holds the median.
func (d *Distribution) Coarse() bool {
	return len(d.points) > 1 && d.points[0].latency == 0 && d.points[1].percent > 50
}

// stallFactor is how many times longer than the median a sync must take to count as a stall.
const stallFactor = 10

// Stalls reports whether some syncs take far longer than most.
func (d *Distribution) Stalls() bool { return d.Longest() > stallFactor*d.Percentile(50) }

// ShareAbove returns the share of the syncs, from 0 to 1, that take longer than limit. It includes all of
// [Distribution.Unbounded], so it is an upper bound if limit exceeds [Distribution.Longest].
func (d *Distribution) ShareAbove(limit time.Duration) float64 {
	i := slices.IndexFunc(d.points, func(p point) bool { return p.latency > limit })
	switch {
	case i < 0:
		return d.Unbounded()
	case i == 0:
		return 1
	}
	lo, hi := d.points[i-1], d.points[i]
	fraction := float64(limit-lo.latency) / float64(hi.latency-lo.latency)
	return (100 - lo.percent - float64(fraction*(hi.percent-lo.percent))) / 100
}

// Mean returns the mean of the latencies that are drawn.
func (d *Distribution) Mean() time.Duration {
	mean, _ := d.moments()
	return time.Duration(math.Round(mean))
}

// GeometricSpreadMean returns the mean that the latencies would have if those between two percentiles were spread evenly
// on a logarithmic scale. That is closer to the tail of a real disk, and shows how much the mean depends on the spread.
func (d *Distribution) GeometricSpreadMean() time.Duration {
	mean, _ := d.moments()
	for i := 1; i < len(d.points); i++ {
		lo, hi := float64(d.points[i-1].latency), float64(d.points[i].latency)
		if 0 < lo && lo < hi {
			share := (d.points[i].percent - d.points[i-1].percent) / 100
			mean -= float64(share * (float64((lo+hi)/2) - (hi-lo)/math.Log(hi/lo)))
		}
	}
	return time.Duration(math.Round(mean))
}

// TimeWeightedMean returns the mean latency of the sync that a busy disk is executing at a random moment.
// Rare long syncs raise it far more than they raise the mean.
func (d *Distribution) TimeWeightedMean() time.Duration {
	mean, meanSquare := d.moments()
	if mean == 0 {
		return 0
	}
	return time.Duration(math.Round(meanSquare / mean))
}

// moments converts each product explicitly, so that no platform fuses it with an addition.
func (d *Distribution) moments() (mean, meanSquare float64) {
	previous := point{0, d.Percentile(0)}
	for _, p := range append(slices.Clip(d.points), point{100, d.Longest()}) {
		share := (p.percent - previous.percent) / 100
		lo, hi := float64(previous.latency), float64(p.latency)
		mean += float64(share * (lo + hi) / 2)
		meanSquare += share * (float64(lo*lo) + float64(lo*hi) + float64(hi*hi)) / 3
		previous = p
	}
	return mean, meanSquare
}

// Stream draws the latencies of one device.
type Stream struct {
	from *Distribution
	rng  *rand.PCG
}

// streamSyncs separates these random numbers from the others that a run derives from its seed.
const streamSyncs = 0x73796e6374696d65

// Stream returns the latencies of a device in the run with the given seed. Different devices are independent.
func (d *Distribution) Stream(seed, device uint64) *Stream {
	seeds := rand.NewPCG(seed, streamSyncs^device)
	return &Stream{d, rand.NewPCG(seeds.Uint64(), seeds.Uint64())}
}

// Next draws the latency of the next sync.
func (s *Stream) Next() smr.Time {
	random := float64(s.rng.Uint64() >> 11)
	percent := float64(random * (100 * 0x1p-53))
	return smr.Time(s.from.Percentile(percent))
}
