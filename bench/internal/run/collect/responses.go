package collect

import (
	"cmp"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// addFailed sets [result.Interval.Failed] in a series, given the number of unanswered commands.
func (r *Run) addFailed(series []result.Interval, unanswered uint64) {
	if unanswered == 0 || len(series) == 0 {
		return
	}
	var logs []*measure.ResponseLog
	for _, w := range r.Clients.Records() {
		if log := cmp.Or(w.Ledger.Log, w.Ledger.Failures); log != nil {
			logs = append(logs, log)
		}
	}
	starts := lists.Map(series, func(i result.Interval) smr.Time { return smr.Time(i.T) })
	spans := measure.NewResponses(r.From, logs...).Split(starts, r.To-r.From, measure.Outcomes{Unanswered: unanswered})
	for i, span := range spans {
		series[i].Failed = span.Unanswered
	}
}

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
