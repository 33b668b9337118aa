package collect

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr/flow"
)

// pipelineShare is the share of their time for which commands must have waited for the pipeline. Without that wait,
// the same commands in flight would give a quarter more throughput.
const pipelineShare = 0.2

// pipeline returns --pipeline as a bottleneck, with its share of the time from proposal to commit.
func (d *diagnosis) pipeline() result.Bottleneck {
	share := d.ofAllHosts(measure.TimeInPipeline) / max(d.ofAllHosts(measure.TimeCommitting), 1)
	return result.Bottleneck{Resource: result.ResourcePipeline, Amount: float64(d.Config.Pipeline), Waiting: min(share, 1)}
}

// fillsRequests reports whether more entries waited for the pipeline than its next requests could carry. More load
// would then only lengthen that queue.
func (d *diagnosis) fillsRequests() bool {
	waiting := d.ofAllHosts(measure.TimeInPipeline) / d.serving / float64(max(d.Groups.Active, 1))
	return waiting*float64(d.Config.MeanSize()) >= float64(d.Config.Pipeline)*flow.FullRequest
}

// clientsWaitForPipeline reports whether the pipeline explains much of the time that the clients needed per command.
// In a closed loop, that time includes their pauses.
func (d *diagnosis) clientsWaitForPipeline() bool {
	commands := d.outstanding
	if d.Config.Rate == 0 {
		commands = float64(d.Config.Clients * d.Config.Inflight)
	}
	waiting := d.ofAllHosts(measure.TimeInPipeline) / d.serving
	return waiting > 0 && waiting >= pipelineShare*commands
}
