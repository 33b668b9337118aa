package collect

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
)

func TestLateBatchesAreReported(t *testing.T) {
	for late, want := range map[time.Duration]bool{30 * time.Microsecond: false, 100 * time.Microsecond: true} {
		recorded := new(measure.Set)
		recorded.Counters[measure.ExpiredBatches] = 10
		recorded.Counters[measure.BatchLateness] = uint64(10 * late)
		r := &Run{
			Config:  &config.Config{Network: config.NetworkTCP, BatchWait: 200 * time.Microsecond},
			Outcome: &cluster.Outcome{Recorded: recorded},
		}
		if warning := r.lateBatches(); (warning != "") != want {
			t.Errorf("batches that are %v late give the warning %q", late, warning)
		}
	}
}
