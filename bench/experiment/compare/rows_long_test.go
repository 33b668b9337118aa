//go:build long

package compare

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongUncorrectedLooksAreDetected shows that the synthetic tables expose looks that do not share the significance level.
func TestLongUncorrectedLooksAreDetected(t *testing.T) {
	nightly.Only(t)
	tables := max(*syntheticTables, 400)
	corrected, uncorrected := falseTables(t, tables, 1, len(looks)), falseTables(t, tables, 1, 1)
	t.Logf("of %d tables, %d have a false verdict, and %d without the correction", tables, corrected, uncorrected)
	if limit := mostFalse(tables); corrected > limit || uncorrected <= limit {
		t.Errorf("the limit of %d must lie between these counts", limit)
	}
}

// The tables are numbered seeds, so -tables N repeats a failure.
func TestLongRepeatedLooksKeepTheRateOfFalseVerdicts(t *testing.T) {
	nightly.Only(t)
	for _, ratio := range []float64{1, 1.041} { // The second is the smallest difference for which "same" is false.
		wrong := falseTables(t, *syntheticTables, ratio, len(looks))
		t.Logf("true ratio %g: %d of %d tables have a false statement", ratio, wrong, *syntheticTables)
		if limit := mostFalse(*syntheticTables); wrong > limit {
			t.Errorf("at most %d may have one", limit)
		}
	}
}
