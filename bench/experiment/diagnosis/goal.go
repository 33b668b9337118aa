package diagnosis

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/result/values"
)

const (
	// leastGain is the share by which a change must improve the goal. Less is not worth four times the resource.
	leastGain = 0.1
	// longTail is the ratio of the p99 to the median from which the tail is the problem. Random arrivals at a busy
	// server give up to about this much.
	longTail = 7
)

// goalOf returns the metric that shows the main problem of a run, and the share by which a change must improve it.
func goalOf(c *config.Config, r *result.Run) (metric string, least float64) {
	value := func(metric string) float64 {
		f, _ := values.Of(r, metric)
		return f.Value
	}
	shortfall := overload.OfferedRate(r)/r.Throughput - 1
	switch {
	case r.State == result.StateOverloaded && shortfall > 1-overload.KeepsUp:
		return "throughput", min(leastGain, shortfall/2) // No change can gain more than the shortfall.
	case r.Limit.Is(result.ResourceOutage) && value("write.unavailable") > 0:
		return "write.unavailable", leastGain
	case r.Limit.Is(result.ResourceOutage):
		return "unavailable", leastGain
	case c.Rate == 0 && (!hasUsers(c, r) || r.Limit.Saturated):
		return "throughput", leastGain
	case value("response.p99") > longTail*value("response.p50"):
		return "response.p99", leastGain
	case value("response.mean") > 2*value("response.p50"): // The slow commands are too few for a p99.
		return "response.mean", leastGain
	}
	return "response.p50", leastGain
}

// hasUsers reports whether the clients of a closed loop spend most of their time on --think-time. They then set the
// throughput as the rate of an open loop does.
func hasUsers(c *config.Config, r *result.Run) bool {
	mean, _ := values.Of(r, "response.mean")
	return float64(c.MeanPause()) > mean.Value
}

// gain returns the gain of t in the goal, on fresh seeds if they have confirmed it.
func (d *diagnoser) gain(t *trial) float64 {
	if t.Confirmed {
		return values.Gain(d.Goal, *t.Fresh.MeanA, *t.Fresh.MeanB)
	}
	after, known := t.Sample.Values[d.Goal]
	if !known {
		return math.Inf(-1)
	}
	return values.Gain(d.Goal, d.base.Sample.Values[d.Goal], after)
}

// rank sorts the trials as [result.Diagnosis.Changes] requires.
func (d *diagnoser) rank() {
	slices.SortStableFunc(d.trials, func(a, b *trial) int {
		switch {
		case a.Confirmed && !b.Confirmed:
			return -1
		case b.Confirmed && !a.Confirmed:
			return 1
		case d.endsOverload(a) && d.endsOverload(b): // Both have the offered rate as their throughput.
			return cmp.Compare(a.Sample.Values["response.mean"], b.Sample.Values["response.mean"])
		}
		return cmp.Compare(d.gain(b), d.gain(a))
	})
}

func (d *diagnoser) endsOverload(t *trial) bool {
	return d.Goal == "throughput" && t.config.Rate > 0 && !t.Sample.State.Unsteady() && d.gain(t) >= d.LeastGain
}
