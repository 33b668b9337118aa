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
