package collect

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/workload"
)

// mostBatchDelay is the share of --batch-wait by which the waits of a live run may exceed it on average.
const mostBatchDelay = 0.25

// lateBatches returns a warning if the batches of a live run waited clearly longer than --batch-wait.
func (r *Run) lateBatches() string {
	recorded := r.Outcome.Recorded
	if r.Config.Network == config.NetworkSim || recorded == nil || recorded.Counters[measure.ExpiredBatches] == 0 {
		return ""
	}
	wanted := r.Config.BatchWait
	late := time.Duration(recorded.Counters[measure.BatchLateness] / recorded.Counters[measure.ExpiredBatches])
	if float64(late) <= mostBatchDelay*float64(wanted) {
		return ""
	}
	return fmt.Sprintf("batches waited %s on average instead of the %s of --batch-wait, because timers fired late or the "+
		"leader was busy; use a quieter machine, a longer wait or --network sim",
		workload.FormatDuration((wanted + late).Round(time.Microsecond)), workload.FormatDuration(wanted))
}
