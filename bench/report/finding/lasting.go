package finding

import (
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/workload"
)

// separation is how far apart two medians must be.
type separation struct {
	factor float64 // between the medians
	margin float64 // the quantiles this far from the medians must not overlap either
}

var (
	simulatedEvidence = separation{factor: 1.2, margin: .1}  // p40 to p60 is the 95% confidence interval of 100 samples
	liveEvidence      = separation{factor: 1.5, margin: .25} // a live median also varies with the state of the machine
)

// The least that a period needs for a lasting change.
const (
	lastingSamples   = 100
	lastingResponses = 10 // its length, in multiples of its median
)

// lastingChanges finds the changes of [finalMedians] that [degraded] does not state.
func lastingChanges(c *config.Config, r *result.Run) []Finding {
	return slices.DeleteFunc(finalMedians(c, r), func(f Finding) bool { return worsening(f) >= degradedFactor })
}

// finalMedians returns the medians that had another value at the end of a run than before its first fault or
// operation. Both periods must be steady and have the same load, and their medians must be clearly apart.
func finalMedians(c *config.Config, r *result.Run) (changes []Finding) {
	before, after := lastBefore(r), r.NamedPeriod(measure.After)
	if before == nil || after == nil || !before.Steady || !after.Steady || after.Outage || len(cutOffDuring(r, after.From, after.Until)) > 0 {
		return nil
	}
	if !sameLoad(c, before, after) || len(after.InForce) > 0 && hasRepeatingFault(c) {
		return nil
	}
	if r.Warned(result.WarnDisturbed) || r.Warned(result.WarnThrottled) { // The machine may be the cause.
		return nil
	}
	needed := simulatedEvidence
	if r.Network != config.NetworkSim {
		needed = liveEvidence
	}
	for _, name := range latenciesOf(r) {
		was, knownBefore := reliableMedian(before, name)
		is, knownAfter := reliableMedian(after, name)
		if !knownBefore || !knownAfter || within(needed.factor, was.Value, is.Value) {
			continue
		}
		lower, higher := before.NamedLatency(name), after.NamedLatency(name)
		if is.Value < was.Value {
			lower, higher = higher, lower
		}
		if mediansApart(lower, higher, needed.margin) {
			since := onset(r, name, is.Value)
			changes = append(changes, Finding{
				Metric: name + ".p50", From: r.Periods[since].From, Until: r.Measured,
				Before: was, Value: is, Subject: sinceText(r, since),
			})
		}
	}
	return changes
}

// latenciesOf names the latencies that describe what the clients of a run saw.
func latenciesOf(r *result.Run) []string {
	if KindsDiffer(r) {
		return []string{"read", "write"}
	}
	return []string{"response"}
}

// KindsDiffer reports whether a median over the reads and the writes of a run would describe neither. That is assumed for
// a key-value workload. The default load of programs and servers has both kinds too, but they may take the same path.
func KindsDiffer(r *result.Run) bool {
	const factor = 1.25
	read, hasReads := values.OfRun(r, "read.p50")
	write, hasWrites := values.OfRun(r, "write.p50")
	return r.Reads != nil || hasReads && hasWrites && max(read, write) > factor*min(read, write)
}

// sinceText names the time from the start of period i to the end of the run.
func sinceText(r *result.Run, i int) string { return "from " + doc.Seconds(r.Periods[i].From) + " on" }

// lastBefore returns the period that ends at the first fault or operation, or nil if there is none.
func lastBefore(r *result.Run) *result.Period {
	if before := r.NamedPeriod(measure.Before); before != nil {
		for i := range r.Periods {
			if r.Periods[i].Until == before.Until {
				return &r.Periods[i]
			}
		}
	}
	return nil
}

// similarRates is the factor within which two parts of a recorded load count as the same load.
const similarRates = 1.1

// sameLoad reports whether two periods had the same constant load, so that the load does not explain a change.
// It does explain one if an open loop had a backlog at the same resource in both.
func sameLoad(c *config.Config, a, b *result.Period) bool {
	if c.Rate > 0 && a.Limit != nil && a.Limit.Saturated && b.Limit.Is(a.Limit.Resource) {
		return false
	}
	if c.RateTrace != nil {
		meanOfA, peakOfA := c.RateTrace.Rates(time.Duration(a.From), time.Duration(a.Until))
		meanOfB, peakOfB := c.RateTrace.Rates(time.Duration(b.From), time.Duration(b.Until))
		similar := within(similarRates, meanOfA, meanOfB) && within(similarRates, peakOfA, peakOfB)
		return similar && !a.Overload && !b.Overload
	}
	phases := c.Load()
	if len(phases) == 0 {
		return true
	}
	if min(a.Phase, b.Phase) < 1 || max(a.Phase, b.Phase) > len(phases) {
		return false
	}
	x, y := phases[a.Phase-1], phases[b.Phase-1]
	return x.Kind == workload.Steady && y.Kind == workload.Steady && x.From == y.From
}

// hasRepeatingFault reports whether a fault comes and goes, so that the end of the run may only be one occurrence.
func hasRepeatingFault(c *config.Config) bool {
	schedule, _ := c.Schedule() // the run has validated it
	for _, f := range schedule {
		if f.Every > 0 {
			return true
		}
	}
	return false
}

// reliableMedian returns the median of a latency of p, if p is long enough and has enough samples to rely on it.
func reliableMedian(p *result.Period, name string) (median values.Figure, reliable bool) {
	l := p.NamedLatency(name)
	if l == nil || l.Count < lastingSamples {
		return median, false
	}
	median, known := values.OfLatency(l, "p50")
	return median, known && !median.AtLeast && float64(p.Length) >= lastingResponses*median.Value
}

// within reports whether neither of two values exceeds the other by more than a factor.
func within(factor, a, b float64) bool { return max(a, b) <= factor*min(a, b) }

// mediansApart reports whether the quantiles around two medians do not overlap. They do overlap if a median
// only moves between two modes, such as those of two regions.
func mediansApart(lower, higher *result.Latency, margin float64) bool {
	low, lowErr := hdrhistogram.Decode([]byte(lower.HDR))
	high, highErr := hdrhistogram.Decode([]byte(higher.HDR))
	return lowErr == nil && highErr == nil && measure.ValueAt(low, .5+margin) < measure.ValueAt(high, .5-margin)
}

// onset returns the index of the first period from which a latency kept its final median, apart from outages.
func onset(r *result.Run, name string, final float64) int {
	first := len(r.Periods) - 1
	for i := first - 1; i >= 0 && r.Periods[i].Occurrences == 1; i-- {
		if r.Periods[i].Outage {
			continue
		}
		l := r.Periods[i].NamedLatency(name)
		if l == nil || l.P50 == nil || !within(simulatedEvidence.factor, float64(*l.P50), final) {
			break
		}
		first = i
	}
	return first
}
