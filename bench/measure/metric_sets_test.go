package measure

import "testing"

// A new metric that is missing from the table would fail the gate of every existing baseline.
func TestNewMetricsAreDeclared(t *testing.T) {
	const original = 177 // the size of set 0, which never changes
	sizes := make([]int, MetricSet+1)
	for _, m := range Metrics() {
		sizes[IntroducedIn(m.Name)]++
	}
	if sizes[0] != original {
		t.Errorf("metric set 0 has %d metrics instead of %d; list new metrics in a new row of the table in metric_sets.go",
			sizes[0], original)
	}
	for set, names := range introduced {
		if sizes[set] < len(names) {
			t.Errorf("metric set %d lists %q, but only %d metrics match", set, names, sizes[set])
		}
	}
	if got := IntroducedIn("write.unavailable@paris"); got != 1 {
		t.Errorf("the metric of a region is in set %d, want 1", got)
	}
}
