package harm

import (
	"cmp"
	"math"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// metricOf returns the metric of a row of a gate. Some kinds of rows have none in the registry.
func metricOf(r *result.GateRow) measure.Metric {
	m := measure.Lookup(r.Metric)
	if r.IsGuarantee() {
		m.Concern = measure.MissingRun
	}
	switch m.Name {
	case "run", result.CheckCompareAndSet, result.Progress:
		m.Concern = measure.MissingRun
	case result.FailedShare, result.FailedAfterFault:
		m.Concern = measure.Outage
	}
	return m
}

// OfRow rates the change in a row of a gate. A confirmed gain is rated like the reverse change.
func OfRow(r *result.GateRow) Harm {
	value, ratio := 0.0, 1.0
	if r.New != nil {
		value = *r.New
	}
	switch {
	case r.Redefined || r.New == nil:
	case r.Judgement == result.JudgedBetter && r.Old != nil:
		value, ratio = *r.Old, *r.Old / *r.New
	case r.NewAtLeast && !r.OldAtLeast: // something that used to finish no longer does
		ratio = math.Inf(1)
	case r.Change != nil:
		ratio = 1 + *r.Change
	case r.Old != nil && value > *r.Old:
		ratio = value / *r.Old
	}
	m := metricOf(r)
	h := Of(m, value, ratio, r.OrdinaryGap)
	switch {
	case r.Metric == result.Progress, r.IsGuarantee():
		h.Severity = Tenfold
	case r.Seeds > 0 && h.Severity == Doubled && h.Factor >= 10 && m.Quantile <= 0.5:
		h.Severity = Tenfold
	case r.Redrawn && h.Severity == Doubled:
		h.Severity = Noticeable
	case r.Redrawn && h.Severity == Noticeable:
		h.Severity = Minor
	case !r.Redrawn && h.Concern == measure.Detail && h.Factor >= 1.25 && m.Better != measure.Neither:
		h.Severity = Minor
	}
	return h
}

// Moved reports whether the metric of a row changed by more than its limit.
func Moved(r *result.GateRow) bool {
	return r.Outcome == "fail" || r.Outcome == "changed" || r.Judgement != ""
}

// CompareRows orders rows by their outcome, worst first, and then by their harm.
func CompareRows(a, b *result.GateRow) int {
	rank := func(r *result.GateRow) int {
		switch {
		case Moved(r):
			return 0
		case r.Outcome != "pass":
			return 1
		}
		return 2
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), OfRow(a).Compare(OfRow(b)))
}
