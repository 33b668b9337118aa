package collect

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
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

// batchWaitShare is like [pipelineShare] for the batch wait.
const batchWaitShare = 0.2

// batchWait returns --batch-wait as a bottleneck, with its share of the response time.
func (d *diagnosis) batchWait() result.Bottleneck {
	b := result.Bottleneck{Resource: result.ResourceBatchWait, Amount: float64(d.Config.BatchWait)}
	if d.outstanding > 0 {
		b.Waiting = min(d.commandsInBatchWait()/d.outstanding, 1)
	}
	return b
}

// clientsWaitForBatches reports whether the batch wait explains much of the time that the clients of a closed loop
// needed per command, including their pauses. That is so if they spent at least a fifth of their time in it.
func (d *diagnosis) clientsWaitForBatches() bool {
	commands := float64(d.Config.Clients * d.Config.Inflight)
	return d.ofAllHosts(measure.ExpiredBatches) > 0 && d.commandsInBatchWait() >= batchWaitShare*commands
}

// commandsInBatchWait returns the mean number of commands that waited for their batch. Commands also wait in a replica
// for other reasons, so no more than --batch-wait counts for each of them.
func (d *diagnosis) commandsInBatchWait() float64 {
	longest := d.writes * float64(d.Config.BatchWait)
	return min(d.ofAllHosts(measure.TimeWaiting), longest) / d.serving
}
