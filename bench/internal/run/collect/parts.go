package collect

import (
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// mostOverlap is the share of the service time by which the replicas' times may exceed it. In a live run, they
// come from other clock readings than those of the clients.
const mostOverlap = 0.02

// parts divides the mean response time of run. It returns nil if the replicas do not measure their parts, or if
// the parts cannot add up to that mean.
func (r *Run) parts(run *result.Run, l *client.Ledger) *result.Parts {
	measuredByReplicas := r.Outcome.Recorded != nil && run.Covers(result.AspectInternals) && !run.Opaque
	if !measuredByReplicas || run.Latency.Response.Incomplete() { // The rest of such a time belongs to an unknown part.
		return nil
	}
	p := &result.Parts{Of: "response", Retried: l.Retried > 0, QueueInRest: r.Config.Processes || len(run.Machines) > 0}
	response, service := l.Response.Observed(), l.Service.Observed()
	if run.Reads != nil && r.Config.ReadMode.OutsideLog() {
		p.Of = "write"
		response, service = measure.NewPagedHistogram(), measure.NewPagedHistogram()
		for _, w := range r.Clients.Records() {
			response.Merge(w.Kinds.Write.Response.Observed())
			service.Merge(w.Kinds.Write.Service.Observed())
		}
	}
	if response.Count() == 0 || !run.Latency.Response.Resolves(response.Mean()) {
		return nil
	}
	perCommand := func(id measure.CounterID) float64 {
		return float64(r.Outcome.Recorded.Counters[id]) / float64(response.Count())
	}
	p.Client = max(response.Mean()-service.Mean(), 0)
	p.Replica = perCommand(measure.TimeWaiting)
	p.Commit = perCommand(measure.TimeCommitting)
	p.Execution = perCommand(measure.TimeExecuting)
	inReplicas := p.Replica + p.Commit + p.Execution
	p.Rest = service.Mean() - inReplicas
	switch {
	case p.Rest < -mostOverlap*service.Mean(): // Replicas were still working on commands that others had answered.
		return nil
	case p.Rest < 0:
		scale := service.Mean() / inReplicas
		p.Replica *= scale
		p.Commit *= scale
		p.Execution *= scale
		p.Rest = 0
	}
	return p
}
