package finding

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestEveryFindingHasADetector(t *testing.T) {
	for _, row := range result.Explanations() {
		isDetected := slices.ContainsFunc(kinds, func(k kind) bool { return k.code == row.Code })
		if row.Code.IsFinding() && !isDetected {
			t.Errorf("%s has no row in kinds", row.Code)
		}
	}
}
