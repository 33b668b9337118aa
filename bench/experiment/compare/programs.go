package compare

import (
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

const (
	// pipeAllowance is the time that pipes, JSON and process scheduling may add to a live response.
	pipeAllowance = 2 * time.Millisecond
	// pipeShare is the share of a live response time that they may add, if that is more. A busy machine
	// delays each hop between processes, but an added round trip usually costs more.
	pipeShare = 0.2
	// dominantDelay is the modelled time of a round trip and a sync from which live response times
	// reflect the protocol more than the pipes.
	dominantDelay = 10 * time.Millisecond
)

// allowForPipes withdraws the verdicts that pipes and JSON could explain, if only one side uses them.
func (b *both) allowForPipes(d *draft) {
	hasNoRank := slices.Contains([]string{result.OneSided, result.OfferedRate, result.OtherWorkload}, d.Verdict)
	if !hasNoRank && b.sides[0].Hides(result.AspectInternals) != b.sides[1].Hides(result.AspectInternals) && b.pipesExplain(d) {
		dropRatio(&d.Line)
		d.Verdict = result.NotComparable
	}
}

// pipesExplain reports whether pipes and JSON alone could cause the difference in a line.
func (b *both) pipesExplain(d *draft) bool {
	if d.metric.Unit != measure.Nanoseconds {
		return d.metric.Unit != measure.Count || d.metric.Kind == measure.CommandCount
	}
	isOutage := d.metric.Kind == measure.LongestGap || d.metric.Kind == measure.PerFailover
	for _, cfg := range b.configs {
		delayDominates := b.c.Exact || cfg.LongestTrip()+cfg.SyncLatency >= dominantDelay
		if !isOutage && (!delayDominates || cfg.Bandwidth > 0 || cfg.Cost != "") {
			return true
		}
	}
	allowance := float64(pipeAllowance)
	if !isOutage {
		allowance = max(allowance, pipeShare*min(d.A.Median, d.B.Median))
	}
	differs := d.Verdict == stat.Better.String() || d.Verdict == stat.Worse.String()
	return !b.c.Exact && differs && math.Abs(d.A.Median-d.B.Median) <= allowance
}
