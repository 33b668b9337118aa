//go:build long

package elections_test

import (
	"testing"
)

// TestLongFigure16 checks every range with 1,000 trials; make figures uses 10,000.
func TestLongFigure16(t *testing.T) {
	trials := map[int]int{}
	for i := range 10 {
		trials[i] = 1000
	}
	checkFigure16(t, trials)
}
