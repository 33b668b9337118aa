package measure

import (
	"slices"
	"testing"
)

// A new metric that is not declared as new would fail the gate of every existing baseline.
func TestNewMetricsAreDeclared(t *testing.T) {
	const original = 177 // the size of set 0, which never changes
	sizes := make([]int, MetricSet+1)
	for _, m := range Metrics() {
		sizes[IntroducedIn(m.Name)]++
	}
	if sizes[0] != original {
		t.Errorf("metric set 0 has %d metrics instead of %d; declare new metrics with since and the next number",
			sizes[0], original)
	}
	if set := slices.Index(sizes, 0); set >= 0 {
		t.Errorf("metric set %d is empty", set)
	}
	if got := IntroducedIn("write.unavailable@paris"); got != 1 {
		t.Errorf("the metric of a region is in set %d, want 1", got)
	}
}
