package gate

import (
	"slices"
	"testing"
)

func TestBytesReplaceUncountedMessages(t *testing.T) {
	for m, want := range map[measurable]bool{{opaque: true, hasBytes: true}: true, {opaque: true}: false, {hasBytes: true}: false} {
		limits := liveLayer{new(Options)}.steadyLimits(newLedger(), m)
		if slices.Contains(limits, byteLimits[0]) != want {
			t.Errorf("%+v: the limits are %q", m, limits)
		}
	}
}

func TestUncountedMessagesAreSkipped(t *testing.T) {
	for _, opaque := range []bool{false, true} {
		g := newLedger()
		limits := liveLayer{new(Options)}.steadyLimits(g, measurable{opaque: opaque, hasBytes: true, hasUsage: true})
		limited, skipped := slices.Contains(limits, messageLimits[0]), len(g.Skipped) == 1
		if limited == opaque || skipped != opaque {
			t.Errorf("opaque=%v: the limits are %q, and %v was skipped", opaque, limits, g.Skipped)
		}
	}
}
