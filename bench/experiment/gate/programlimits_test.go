package gate

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestUncountedMessagesAreSkipped(t *testing.T) {
	for _, opaque := range []bool{false, true} {
		var g result.Gate
		limits := new(Options).steadyLimits(&g, measurable{opaque: opaque, hasUsage: true})
		limited, skipped := slices.Contains(limits, messageLimits[0]), len(g.Skipped) == 1
		if limited == opaque || skipped != opaque {
			t.Errorf("opaque=%v: the limits are %q, and %v was skipped", opaque, limits, g.Skipped)
		}
	}
}
