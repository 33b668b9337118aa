package gate

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestBytesReplaceUncountedMessages(t *testing.T) {
	for m, want := range map[measurable]bool{{opaque: true, hasBytes: true}: true, {opaque: true}: false, {hasBytes: true}: false} {
		limits := new(Options).steadyLimits(new(result.Gate), m)
		if slices.Contains(limits, byteLimits[0]) != want {
			t.Errorf("%+v: the limits are %q", m, limits)
		}
	}
}

func TestUncountedMessagesAreSkipped(t *testing.T) {
	for _, opaque := range []bool{false, true} {
		var g result.Gate
		limits := new(Options).steadyLimits(&g, measurable{opaque: opaque, hasBytes: true, hasUsage: true})
		limited, skipped := slices.Contains(limits, messageLimits[0]), len(g.Skipped) == 1
		if limited == opaque || skipped != opaque {
			t.Errorf("opaque=%v: the limits are %q, and %v was skipped", opaque, limits, g.Skipped)
		}
	}
}
