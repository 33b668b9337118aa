package workload

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"

	"github.com/consbench/consbench/bench/smr"
)

// Arrivals is the arrival process of an open loop: an endless sequence of intended send times.
type Arrivals interface {
	// Next returns the next intended send time. Times never decrease, and none is skipped however
	// late Next is called. It returns [smr.Never] when there are no more arrivals or the time would
	// overflow.
	Next() smr.Time
}

// Names of arrival processes.
const (
	ArrivalPoisson  = "poisson"
	ArrivalConstant = "constant"
	// ArrivalRecorded gives each phase exactly its number of commands, at random times. Without phases, it is Poisson.
	ArrivalRecorded = "recorded"
)

// NewArrivals returns the named arrival process, beginning at start.
func NewArrivals(name string, start smr.Time, rate Rate, seed uint64) (Arrivals, error) {
	return NewSharedArrivals(name, start, rate, seed, NewShare(0, 1, nil))
}

// NewSharedArrivals returns one worker's share of the named arrival process, whose rate is that of
// all workers together. The workers take constant arrivals in turn, so that these stay evenly
// spaced. For Poisson arrivals, each worker needs its own seed.
func NewSharedArrivals(name string, start smr.Time, rate Rate, seed uint64, share Share) (Arrivals, error) {
	if !(rate > 0) || math.IsInf(float64(rate), 0) {
		return nil, fmt.Errorf("%g/s is not a valid arrival rate; it must be positive", float64(rate))
	}
	switch name {
	case ArrivalPoisson, ArrivalRecorded:
		return NewPoisson(start, rate/Rate(share.stride()), seed), nil
	case ArrivalConstant:
		c := NewConstant(start, rate)
		c.share = &share
		return c, nil
	}
	return nil, fmt.Errorf("%q is not %s or %s", name, ArrivalPoisson, ArrivalConstant)
}

// Constant produces evenly spaced arrivals, the first of them at the start time.
type Constant struct {
	start smr.Time
	i     uint64  // the number of arrivals so far
	share *Share  // a pointer keeps Constant comparable
	gap   uint64  // whole nanoseconds between two arrivals; 0 = not a whole number
	rate  float64 // arrivals a second
}

// NewConstant returns arrivals at start + i/rate seconds, i = 0, 1, 2 ...
func NewConstant(start smr.Time, rate Rate) *Constant {
	c := &Constant{start: start, share: new(NewShare(0, 1, nil)), rate: float64(rate)}
	if gap := 1e9 / c.rate; gap == math.Trunc(gap) && gap < 1<<53 && gap*c.rate == 1e9 {
		c.gap = uint64(gap)
	}
	return c
}

// Next returns the next intended send time, rounded down to a nanosecond. Each time is computed
// from its index, so rounding errors do not accumulate.
func (c *Constant) Next() smr.Time {
	i := c.share.nth(c.i)
	c.i++
	if c.gap != 0 {
		hi, lo := bits.Mul64(i, c.gap)
		if hi != 0 || lo > math.MaxInt64 {
			return smr.Never
		}
		return later(c.start, lo)
	}
	// Relative error 2^-52: less than 0.1 ns in a run of a day.
	offset := float64(i) * 1e9 / c.rate
	if offset >= math.MaxInt64 {
		return smr.Never
	}
	return later(c.start, uint64(offset))
}

// Poisson produces independent arrivals with exponentially distributed gaps.
type Poisson struct {
	start  smr.Time
	offset float64 // of the last arrival from start, in nanoseconds
	mean   float64 // gap, in nanoseconds
	rng    *rand.Rand
}

// NewPoisson returns a Poisson process with the given rate. The first arrival comes one random gap
// after start.
func NewPoisson(start smr.Time, rate Rate, seed uint64) *Poisson {
	return &Poisson{start: start, mean: 1e9 / float64(rate), rng: rand.New(rand.NewPCG(seed, streamArrivals))}
}

// Next returns the next intended send time, rounded down to a nanosecond. The fraction carries over
// to the following arrival.
func (p *Poisson) Next() smr.Time {
	p.offset += float64(p.rng.ExpFloat64() * p.mean)
	if p.offset >= math.MaxInt64 {
		return smr.Never
	}
	return later(p.start, uint64(p.offset))
}

// later adds without overflow; offset is at most MaxInt64.
func later(start smr.Time, offset uint64) smr.Time {
	if start > 0 && offset > uint64(smr.Never-start) {
		return smr.Never
	}
	return start + smr.Time(offset)
}
