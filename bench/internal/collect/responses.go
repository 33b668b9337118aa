package collect

import "github.com/consbench/consbench/bench/measure"

// responses returns the response times of all workers, or nil if they were not recorded.
func (r *Run) responses() *measure.Responses {
	var logs []*measure.ResponseLog
	for _, w := range r.Clients.Records() {
		if w.Ledger.Log == nil {
			return nil
		}
		logs = append(logs, w.Ledger.Log)
	}
	all := measure.NewResponses(r.From, logs...)
	if r.unfinished.reads {
		all.RankLast(measure.OnlyReads, r.To-r.From)
	}
	if r.unfinished.writes {
		all.RankLast(measure.OnlyWrites, r.To-r.From)
	}
	return all
}
