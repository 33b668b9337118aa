package advise

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestSeedsDifferInAnyFigure(t *testing.T) {
	for highest, want := range map[float64]bool{100e6: false, 100.4e6: false, 101e6: true} {
		r := &result.AdvisedRun{Values: map[string]result.Seeds{
			"response.p50": {Low: 50e6, High: 50e6, Mean: new(50e6)},
			"response.p99": {Low: 100e6, High: highest, Mean: new(100e6)},
		}}
		if got := seedsDiffer(r); got != want {
			t.Errorf("with a p99 of 100ms to %gms, got %v", highest/1e6, got)
		}
	}
}
