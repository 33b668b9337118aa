package crosscheck

import (
	"slices"
	"strings"
)

// This file recomputes the separate figures of reads and writes from the definitions in
// docs/reports/metrics.md. It must not import any package of consbench.

// only returns the recording with either its Gets or its other commands.
func (r *recording) only(gets bool) *recording {
	part := *r
	part.commands = slices.DeleteFunc(slices.Clone(r.commands), func(c command) bool { return c.get != gets })
	for _, c := range r.offered() {
		if c.get != gets && c.blocked {
			part.backlog = append(part.backlog, span{c.due, min(c.assigned, r.end)})
		}
	}
	return &part
}

// kindFigures returns the metrics of reads and writes. Each kind is measured as if it
// were alone in the run. A kind that the workload does not have has no values.
func (r *recording) kindFigures() figures {
	all := figures{}
	for kind, gets := range map[string]bool{"read.": true, "write.": false} {
		part := r.only(gets)
		own := part.rates()
		ofKind := audience{worker: everyWorker, reads: gets, writes: !gets}
		gap := r.unavailable(ofKind)
		for _, a := range r.partsOf(ofKind) {
			if r.cfg.Rate > 0 || a.replica != 0 {
				continue
			}
			allBlocked := r.seenBy(audience{worker: a.worker, reads: true, writes: true}).asOneGroup().longestGap()
			if allBlocked.value > max(gap.value, float64(r.cfg.Heartbeat)) {
				gap.mustBeBound, gap.mayBeBound = true, true
			}
		}
		own["unavailable"] = gap
		for name, f := range part.latencies(part.offered(), r.endsInOutage(gets)) {
			if statistic, ok := strings.CutPrefix(name, "response."); ok {
				own[statistic] = f
			}
		}
		own["offered"], own["acknowledged"] = part.counts()["offered"], part.counts()["acknowledged"]
		for name, f := range own {
			if !r.hasReads || !gets && !r.hasWrites {
				f = figure{}
			}
			all[kind+name] = f
		}
	}
	return all
}

// logged reports whether c passed through the log.
func (r *recording) logged(c command) bool { return !c.get || !r.bypass }
