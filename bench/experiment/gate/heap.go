package gate

import (
	"math"
	"os"
	"slices"

	"github.com/consbench/consbench/bench/result"
)

const (
	heapLive   = "heap.live"
	heapGrowth = "heap.growth"
)

// Limits on the retained memory of a simulated run. The larger of each pair applies.
const (
	liveTolerance   = 0.1      // relative increase of the live heap
	liveSlack       = 2 << 20  // bytes; leaves room for another histogram in each replica
	growthTolerance = 0.05     // relative increase of the growth in the second half of the run
	growthSlack     = 32 << 10 // bytes
)

func isHeap(metric string) bool { return metric == heapLive || metric == heapGrowth }

// heapSlack returns by how much a heap metric may exceed that of old, in the unit of the metric.
func heapSlack(old *result.Heap, metric string) float64 {
	switch {
	case old == nil:
		return 0
	case metric == heapLive:
		return max(liveSlack, liveTolerance*float64(old.Live))
	}
	return allowedGrowth(old) / float64(max(old.Operations, 1))
}

// allowedGrowth returns the additional bytes by which the heap may grow in the second half of a run.
func allowedGrowth(old *result.Heap) float64 {
	return max(growthSlack, growthTolerance*math.Abs(float64(old.Growth)))
}

// judgeHeap applies the default limit of a heap metric. Faster growth passes if the heap ends up no larger,
// because the build then only allocates its buffers later.
func (c *check) judgeHeap() {
	c.judgeCost(heapSlack(c.oldHeap, c.metric.Name), "this build retains less memory")
	if c.metric.Name != heapGrowth || !c.bothKnown() {
		return
	}
	if float64(c.newHeap.Live-c.oldHeap.Live) <= allowedGrowth(c.oldHeap) {
		c.outcome = outcomePass
	}
}

// Why retained memory was not compared.
const (
	noOldHeap = "retained memory was not compared, because the baseline or revision did not measure it"
	noNewHeap = "retained memory was not compared, because this build did not measure it"
	noGC      = "retained memory was not compared, because GOGC=off is set"
)

// skipHeap returns the entry for a check that lacks a value of a heap metric. It names no run, because one
// entry stands for all of them.
func skipHeap(c *check) result.GateSkip {
	skip := result.GateSkip{Source: c.run.source, Run: "memory", Why: noOldHeap, Reason: result.SkipNoHeap}
	if c.new == nil && os.Getenv("GOGC") == "off" {
		skip.Why = noGC
	} else if c.new == nil {
		skip.Why = noNewHeap
	}
	return skip
}

// addSkipped appends more to skipped, but gives each reason for not comparing retained memory only once.
func addSkipped(skipped []result.GateSkip, more ...result.GateSkip) []result.GateSkip {
	for _, skip := range more {
		sameReason := func(s result.GateSkip) bool { return s.Why == skip.Why }
		if skip.Reason != result.SkipNoHeap || !slices.ContainsFunc(skipped, sameReason) {
			skipped = append(skipped, skip)
		}
	}
	return skipped
}
