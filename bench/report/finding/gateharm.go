package finding

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// severity classifies a change by its concern and its size. The most severe comes first.
type severity uint8

const (
	tenfold    severity = iota // several seeds show that a figure other than a tail latency is ten times as bad
	doubled                    // users see a figure that is at least twice as bad
	noticeable                 // users see a figure that is at least 5% worse
	costlier                   // a commit costs at least 5% more
	minor                      // a detail is at least 25% worse, or a longer outage may be due to the seed
	slight
)

// noticeableGap is the time without an acknowledgement, in nanoseconds, below which a change of that time ranks as a
// detail. It does not say what an outage is: the brief outage of a leadership transfer harms users very little.
const noticeableGap = 20e6

// Harm is how much a change in a metric affects users.
type Harm struct {
	severity severity
	concern  measure.Concern
	factor   float64 // how many times worse the metric is; below 1 for an improvement
}

// Compare orders the greater harm first.
func (h Harm) Compare(o Harm) int {
	return cmp.Or(cmp.Compare(h.severity, o.severity), cmp.Compare(h.concern, o.concern), cmp.Compare(o.factor, h.factor))
}

// concernOf returns the concern of a row of a gate. Some kinds of rows have no metric in the registry.
func concernOf(m measure.Metric, value float64) measure.Concern {
	switch {
	case m.Name == "run" || m.Name == result.CheckCompareAndSet:
		return measure.MissingRun
	case m.Name == result.FailedShare || m.Name == result.FailedAfterFault:
		return measure.Outage
	case m.Concern == measure.Outage && m.Unit == measure.Nanoseconds && value < noticeableGap:
		return measure.Detail
	}
	return m.Concern
}

// HarmOf rates the change of a metric to a new value, which is ratio times the old one.
func HarmOf(metric string, value, ratio float64) Harm {
	m := measure.Lookup(metric)
	h := Harm{slight, concernOf(m, value), ratio}
	if m.Better == measure.Higher {
		h.factor = 1 / ratio
	}
	switch {
	case h.concern == measure.MissingRun:
		h.severity = doubled
	case h.concern == measure.Detail || !(h.factor >= 1.05):
	case h.concern == measure.ResourceUse:
		h.severity = costlier
	case h.factor >= 2 && h.concern != measure.FailedCommands: // doubling a small count harms only a few commands
		h.severity = doubled
	default:
		h.severity = noticeable
	}
	return h
}

// rowHarm rates the change in a row of a gate. A confirmed gain is rated like the reverse change.
func rowHarm(r *result.GateRow) Harm {
	value, ratio := 0.0, 1.0
	if r.New != nil {
		value = *r.New
	}
	switch {
	case r.Redefined || r.New == nil:
	case isBetter(r) && r.Old != nil:
		value, ratio = *r.Old, *r.Old / *r.New
	case r.NewAtLeast && !r.OldAtLeast: // something that used to finish no longer does
		ratio = math.Inf(1)
	case r.Change != nil:
		ratio = 1 + *r.Change
	case r.Old != nil && value > *r.Old:
		ratio = value / *r.Old
	}
	h := HarmOf(r.Metric, value, ratio)
	switch {
	case r.Seeds > 0 && h.severity == doubled && h.factor >= 10 && measure.Lookup(r.Metric).Quantile <= 0.5:
		h.severity = tenfold
	case r.Redrawn && h.severity == doubled:
		h.severity = noticeable
	case r.Redrawn && h.severity == noticeable:
		h.severity = minor
	case !r.Redrawn && h.concern == measure.Detail && h.factor >= 1.25 && measure.Lookup(r.Metric).Better != measure.Neither:
		h.severity = minor
	}
	return h
}

// longerOutage reports whether r shows an outage or a failover that is noticeably longer. A run has only a few
// of those, so other seeds cannot show that the change is harmless.
func longerOutage(r *result.GateRow) bool {
	h := rowHarm(r)
	return (h.concern == measure.Outage || h.concern == measure.FailoverTime) && h.severity != slight
}

// CompareGateRows orders rows by their outcome, worst first, and then by their harm.
func CompareGateRows(a, b *result.GateRow) int {
	rank := func(r *result.GateRow) int {
		switch {
		case moved(r):
			return 0
		case r.Outcome != "pass":
			return 1
		}
		return 2
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), rowHarm(a).Compare(rowHarm(b)))
}

// promoteOutage moves an outage or a rise in failed commands to the front of sorted rows, if they begin with a tail
// latency of the same run that several seeds judged alike. Either makes such a percentile change manyfold.
func promoteOutage(rows []*result.GateRow) {
	if len(rows) == 0 || rows[0].Seeds == 0 {
		return
	}
	if m := measure.Lookup(rows[0].Metric); m.Concern != measure.ResponseTime || m.Quantile <= 0.5 {
		return
	}
	i := slices.IndexFunc(rows, func(r *result.GateRow) bool {
		unserved := longerOutage(r) || rowHarm(r).concern == measure.FailedCommands
		return RunOf(r) == RunOf(rows[0]) && r.Judgement == rows[0].Judgement && unserved
	})
	moveToFront(rows, i)
}

// promoteMedian moves the median response time to the front of sorted rows, if they begin with a gap of the same run
// that is about as long on both sides. Such a gap is the wait for an ordinary response, and not an outage.
func promoteMedian(rows []*result.GateRow) {
	if len(rows) == 0 || measure.Lookup(rows[0].Metric).Kind != measure.LongestGap || !rows[0].LimitKind.IsDefault() {
		return
	}
	ordinary := func(gap, median *float64) bool { return gap != nil && median != nil && *gap <= 2**median }
	gap := rows[0]
	i := slices.IndexFunc(rows, func(r *result.GateRow) bool {
		judgedAlike := RunOf(r) == RunOf(gap) && r.Judgement == gap.Judgement
		return judgedAlike && r.Metric == "response.p50" && ordinary(gap.Old, r.Old) && ordinary(gap.New, r.New)
	})
	moveToFront(rows, i)
}

// moveToFront moves the row at index i to the front, unless i is negative.
func moveToFront(rows []*result.GateRow, i int) {
	if i > 0 {
		row := rows[i]
		copy(rows[1:], rows[:i])
		rows[0] = row
	}
}

// byHarm sorts rows as CompareGateRows does. One change moves many related metrics, so a row goes to the back
// if a more harmful row of its run has the same concern. leading is the number of rows in front of those.
func byHarm(rows []*result.GateRow) (sorted []*result.GateRow, leading int) {
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, CompareGateRows)
	promoteOutage(rows)
	promoteMedian(rows)
	type group struct {
		run     GateRun
		metric  string
		concern measure.Concern
	}
	seen := map[group]bool{}
	var related []*result.GateRow
	for _, r := range rows {
		g := group{RunOf(r), "", rowHarm(r).concern}
		if g.concern == measure.ResourceUse {
			g.metric = r.Metric
		}
		if seen[g] {
			related = append(related, r)
			continue
		}
		seen[g] = true
		seen[group{RunOf(r), "", measure.Detail}] = true
		sorted = append(sorted, r)
	}
	return append(sorted, related...), len(sorted)
}
