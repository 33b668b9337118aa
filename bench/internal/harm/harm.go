// Package harm ranks changes of metrics by how much they affect the users of a cluster. The gate gives further seeds to
// its runs in this order, and its report lists regressions in it. [Harm.Compare] defines the order.
//
// A rank follows from the size of a change, from the fields of its metric in the registry, and from the decision of the
// runs on which gaps are outages.
package harm

import (
	"cmp"

	"github.com/consbench/consbench/bench/measure"
)

// NoticeableFactor is the least factor by which a figure must change for users to notice it.
const NoticeableFactor = 1.05

// Severity classifies a change by its concern and its size. The most severe comes first.
type Severity uint8

// Severities.
const (
	Tenfold    Severity = iota // a run is stuck, or several seeds show that a figure other than a tail latency is ten times as bad
	Doubled                    // users see a figure that is at least twice as bad
	Noticeable                 // users see a figure that is at least 5% worse
	Costlier                   // a commit costs at least 5% more
	Minor                      // a detail is at least 25% worse, or a longer outage may be due to the seed
	Slight
)

// Harm is how much a change in a metric affects users.
type Harm struct {
	Severity Severity
	Concern  measure.Concern
	Factor   float64 // how many times worse the metric is; below 1 for an improvement
}

// Compare orders the greater harm first.
func (h Harm) Compare(o Harm) int {
	return cmp.Or(cmp.Compare(h.Severity, o.Severity), cmp.Compare(h.Concern, o.Concern), cmp.Compare(o.Factor, h.Factor))
}

// IsPause reports whether a value of m is an ordinary pause between responses, and not an outage. ordinaryGap is the
// highest [result.Run.OrdinaryGap] of the compared runs.
func IsPause(m measure.Metric, value float64, ordinaryGap int64) bool {
	return m.IsGap() && value <= float64(ordinaryGap)
}

// Of rates the change of m to a new value, which is ratio times the old one. ordinaryGap is as in [IsPause].
func Of(m measure.Metric, value, ratio float64, ordinaryGap int64) Harm {
	h := Harm{Slight, m.Concern, ratio}
	if IsPause(m, value, ordinaryGap) {
		h.Concern = measure.Detail
	}
	if m.Better == measure.Higher {
		h.Factor = 1 / ratio
	}
	switch {
	case h.Concern == measure.MissingRun:
		h.Severity = Doubled
	case h.Concern == measure.Detail || !(h.Factor >= NoticeableFactor):
	case h.Concern == measure.ResourceUse:
		h.Severity = Costlier
	case h.Factor >= 2 && h.Concern != measure.FailedCommands: // doubling a small count harms only a few commands
		h.Severity = Doubled
	default:
		h.Severity = Noticeable
	}
	return h
}
