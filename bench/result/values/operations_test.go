package values

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// doneOperation returns an operation whose figures are all different.
func doneOperation() result.Operation {
	return result.Operation{
		Status: result.OperationDone, At: new(int64(100)), Until: new(int64(123)), Pause: new(int64(11)), CatchUp: &result.CatchUp{Time: 17, Bytes: 19, Complete: true},
		Before: &result.Window{P99: new(int64(40))}, During: &result.Window{P99: new(int64(50)), Max: new(int64(61))},
	}
}

func TestOperationThatIsNotDoneMeetsNoUpperLimit(t *testing.T) {
	at := new(int64(200))
	for _, other := range []result.Operation{
		doneOperation(),
		{Status: result.OperationFailed, At: at, Until: at, Pause: new(int64)},
		{Status: result.OperationUnfinished, At: at, Until: new(int64(1000))},
		{Status: result.OperationNotStarted, Intended: 200},
	} {
		r := result.Run{Measured: 1000, Operations: []result.Operation{doneOperation(), other}}
		done := other.Status == result.OperationDone
		for _, m := range measure.Metrics() {
			if !strings.HasPrefix(m.Name, "operation.") {
				continue
			}
			limit := stat.Threshold{Metric: m, Limit: 1e9}
			if m.Name == "operation.not_done" {
				limit.Limit = 0
			}
			if f, known := Of(&r, m.Name); !known || f.Meets(limit) != done {
				t.Errorf("with an operation that is %s, %s is %+v", other.Status, m.Name, f)
			}
		}
		if f, _ := Of(&r, "operation.duration"); !done && f.Value != 800 {
			t.Errorf("an operation that is %s counts with %v, want the rest of the period", other.Status, f.Value)
		}
	}
}
