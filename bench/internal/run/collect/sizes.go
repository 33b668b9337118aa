package collect

import (
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// sizes returns the results of each weighted size. It returns nil if there are no weights, or the workload only reads.
func (r *Run) sizes(l *client.Ledger) (all []result.SizeClass) {
	if r.Config.Read != "" || !r.Config.Operations().HasWrites() {
		return nil
	}
	classes := r.Config.SizeMix()
	for i, times := range l.BySize {
		all = append(all, result.SizeClass{
			Min: classes[i].Min, Max: classes[i].Max, Share: float64(classes[i].Weight) / workload.TotalWeight,
			Response: ranked(times, r.unfinished.writes),
		})
	}
	return all
}
