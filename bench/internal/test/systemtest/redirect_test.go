package systemtest

import (
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

func checkTransfers(t *testing.T, c bench.Config) {
	trip := float64(c.Trip())
	for _, o := range run(t, c).Operations {
		if o.Status != result.OperationDone {
			t.Fatalf("%s: %s: %s", o.Name(), o.Status, o.Reason)
		}
		pause, longest := float64(*o.Pause)/trip, float64(*o.During.Max)/trip
		if pause > 5 || longest > 5 {
			t.Errorf("%s: the pause took %.2f round trips and the slowest response %.2f", o.Name(), pause, longest)
		}
	}
}
