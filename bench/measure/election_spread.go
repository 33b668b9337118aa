package measure

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Phases are the distributions of the phases over all elections that a fault caused, each measured
// from [Election.Crash].
type Phases struct{ Detected, Elected, Announced, FirstCommit Spread }

// NewPhases computes the distributions. It ignores elections that no fault caused. A phase that was
// not reached counts with the time until observation ended.
func NewPhases(elections []Election) Phases {
	pick := func(instant func(*Election) *int64) Spread {
		var finished, waits []int64
		for i := range elections {
			switch e := &elections[i]; {
			case e.Crash == nil:
			case instant(e) != nil:
				finished = append(finished, *instant(e)-*e.Crash)
			case e.Until != nil:
				waits = append(waits, *e.Until-*e.Crash)
			}
		}
		return SpreadOf(finished, waits)
	}
	return Phases{
		Detected:    pick(func(e *Election) *int64 { return e.Detected }),
		Elected:     pick(func(e *Election) *int64 { return e.Elected }),
		Announced:   pick(func(e *Election) *int64 { return e.Announced }),
		FirstCommit: pick(func(e *Election) *int64 { return e.FirstCommit }),
	}
}

// Spread is the distribution of a sample small enough to be kept whole.
type Spread struct {
	Count         int   // finished cases
	Never         int   // unfinished cases
	Min, P50, P90 int64 // P90 is 0 if there are too few values (see [Enough])
	Max           int64
	Mean          float64
	// ShortestWait is the least that an unfinished case had waited, or nil if the statistics include no
	// such case. The mean, and any other statistic that is not below it, is then a lower bound.
	ShortestWait *int64
}

// SpreadOf summarises the times of the finished cases together with the times that the unfinished
// ones had waited. The quantile q is the value of rank ceil(q n), without interpolation.
func SpreadOf(finished, waits []int64) Spread {
	s := Spread{Count: len(finished), Never: len(waits)}
	if len(waits) > 0 {
		s.ShortestWait = new(slices.Min(waits))
	}
	v := slices.Concat(finished, waits)
	if len(v) == 0 {
		return s
	}
	s.Mean = lists.SumOf(v, func(t int64) float64 { return float64(t) }) / float64(len(v))
	slices.Sort(v)
	rank := func(percent int) int64 { return v[(percent*len(v)+99)/100-1] }
	s.Min, s.P50, s.Max = v[0], rank(50), v[len(v)-1]
	if Enough(len(v), .9) {
		s.P90 = rank(90)
	}
	return s
}
