package result

import "math"

// Latency is a latency distribution in nanoseconds. Min, Mean and Max are exact. Quantile q is null
// if there are fewer than 10/(1-q) samples.
//
// A command that was never answered, or that waited in an outage that had not ended, ranks above all others. It counts
// with the time that it had waited, or with the longest time of the others if that is more. If there are any, Mean and
// Max are lower bounds, and [Latency.QuantileAtLeast] reports whether Min or a quantile is one.
type Latency struct {
	Count    uint64   `json:"count"`
	Min      *int64   `json:"min"`
	Mean     *float64 `json:"mean"`
	P50      *int64   `json:"p50"`
	P90      *int64   `json:"p90"`
	P99      *int64   `json:"p99"`
	P999     *int64   `json:"p99.9"`
	P9999    *int64   `json:"p99.99"`
	Max      *int64   `json:"max"`
	Overflow uint64   `json:"overflow"` // values above the histogram's range; counted in its last bucket
	HDR      string   `json:"hdr"`      // base64 of HdrHistogram's V2 compressed encoding

	Unanswered   uint64 `json:"unanswered,omitempty"`    // the part of Count that was never answered
	ShortestWait *int64 `json:"shortest_wait,omitempty"` // the least with which a command that ranks last counts

	// RankedLast is the part of Count that ranks above all others. Files with metric definitions before version 8 lack
	// it. Their unanswered commands rank by the time that they had waited.
	RankedLast uint64 `json:"ranked_last,omitempty"`

	// Sampled is set if the figures of a [Period] rest on a random sample of Count commands. Max is then a lower
	// bound and Min an upper bound, and HDR counts each command for all that it represents.
	Sampled bool `json:"sampled,omitempty"`

	clockStep int64 // the resolution of a coarse clock, or 0; see [Run.SetClockStep]
}

// Incomplete reports whether the true time of some command is unknown, so that Mean and Max are lower bounds.
func (l *Latency) Incomplete() bool { return l.Unanswered > 0 || l.RankedLast > 0 }

// AtLeast reports whether a sample of the given value may be only a lower bound. It may unless it lies below
// ShortestWait by more than the histogram's precision.
func (l *Latency) AtLeast(value float64) bool {
	const precision = 1e-3 // 3 significant digits
	return l.Incomplete() && (l.ShortestWait == nil || value >= float64(*l.ShortestWait)*(1-precision))
}

// QuantileAtLeast reports whether value, which is quantile q of l, is only a lower bound. The minimum is quantile 0.
func (l *Latency) QuantileAtLeast(q, value float64) bool {
	if l.RankedLast == 0 {
		return l.AtLeast(value)
	}
	const rounding = 1e-6 // q times Count is not exact.
	rank := max(1, math.Ceil(float64(q*float64(l.Count))-rounding))
	return rank > float64(l.Count)-float64(l.RankedLast)
}
