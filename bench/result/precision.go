package result

import (
	"math"
	"time"
)

// ThroughputTolerance is the error of throughput, as a fraction, above which a run gets a warning.
const ThroughputTolerance = 0.02

// DurationForPrecision returns the duration that a run like r needs so that the start and the end of its measured
// period no longer distort its throughput or its mean response time. It returns 0 if they do not, and for a run that is
// not steady, whose figures a longer run would change for other reasons. The duration is that of r times a power of
// two, so that similar runs get the same one and stay comparable.
func (r *Run) DurationForPrecision() time.Duration {
	isDistorted := r.Warned(WarnFirstRound) || r.Warned(WarnImprecise) && r.ThroughputError > ThroughputTolerance
	mean := r.Latency.Response.Mean
	if !isDistorted || mean == nil || r.State != StateSteady {
		return 0
	}
	steadyMean := *mean / (1 - r.MeanShortfall)
	round := max(steadyMean, float64(r.Unavailable))
	doublings := math.Ceil(math.Log2(round / ThroughputTolerance / float64(r.Measured)))
	return time.Duration(r.Measured) << int(max(doublings, 1))
}
