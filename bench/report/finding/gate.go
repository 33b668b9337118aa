package finding

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Gate explains the verdict of a gate.
type Gate struct {
	// Decisive holds the rows that explain why the gate did not pass, the greatest harm to users first. It
	// omits side effects: if any metric got worse, those that improved or stayed within the variation between seeds.
	// A longer outage is never a side effect.
	Decisive []*result.GateRow
	Leading  int // the number of decisive rows in front of those that repeat a concern of their run

	Harm     *GateChange // the greatest harm; nil if Redrawn or NotWorse is set, or if no row failed or changed
	Gain     *GateChange // the greatest gain that several seeds confirmed and that is no side effect of a harm, or nil
	NotWorse bool        // simulated runs changed, and several seeds showed that none is worse
	Redrawn  bool        // metrics changed, but all stayed within the variation between seeds

	decisive map[*result.GateRow]bool
}

// Decides reports whether r is one of the decisive rows.
func (f *Gate) Decides(r *result.GateRow) bool { return f.decisive[r] }

// GateRun identifies the run to which a row of a gate belongs.
type GateRun struct{ Layer, Source, Workload, Run string }

// RunOf returns the run of a row.
func RunOf(r *result.GateRow) GateRun { return GateRun{r.Layer, r.Source, r.Workload, r.Run} }

// sameWorkload reports whether two rows belong to runs that differ at most in their protocol.
func sameWorkload(a, b *result.GateRow) bool {
	return a.Layer == b.Layer && a.Source == b.Source && a.Workload == b.Workload
}

// GateChange is a change in one metric, which may appear in several rows.
type GateChange struct {
	Row            *result.GateRow // the most harmful row
	Least, Largest *result.GateRow // the similar rows with the smallest and the largest change
	Protocols      []string        // of all similar rows
}

// ExplainGate returns the findings of g. They point to the rows of g.
func ExplainGate(g *result.Gate) *Gate {
	f := &Gate{decisive: map[*result.GateRow]bool{}}
	most := unjudged
	all := lists.Pointers(g.Rows)
	for _, r := range lists.Filter(all, harm.Moved) {
		w := weigh(r)
		if r.Redrawn { // an outage that may be due to the seed does not hide the improvements
			w = min(w, improved)
		}
		most = max(most, w)
	}
	decisive := func(r *result.GateRow) bool { return r.Outcome != "pass" && (!harm.Moved(r) || weigh(r) >= most) }
	f.Decisive, f.Leading = byHarm(lists.Filter(all, decisive))
	for _, r := range f.Decisive {
		f.decisive[r] = true
	}
	harms := lists.Filter(f.Decisive, func(r *result.GateRow) bool { return r.Judgement == result.JudgedWorse })
	isGain := func(r *result.GateRow) bool {
		return isBetter(r) && !slices.ContainsFunc(harms, func(loss *result.GateRow) bool { return mayFollow(r, loss) })
	}
	if gains, _ := byHarm(lists.Filter(all, isGain)); gains != nil {
		f.Gain = similarRows(gains[0], gains)
	}
	switch rows := lists.Filter(f.Decisive, harm.Moved); {
	case len(rows) == 0:
	case !slices.ContainsFunc(rows, mayBeWorse):
		f.NotWorse = true
	case most == redrawn:
		f.Redrawn = true
	case harm.OfRow(rows[0]).Concern == measure.ResourceUse:
		costs := lists.Filter(rows, func(r *result.GateRow) bool { return sameWorkload(r, rows[0]) })
		f.Harm = similarRows(greatestLike(rootCause(costs), rows), rows)
	default:
		f.Harm = similarRows(rows[0], rows)
	}
	return f
}

func isBetter(r *result.GateRow) bool { return r.Judgement == result.JudgedBetter }

// mayFollow reports whether a gain may be a side effect of a loss. Commands that wait share batches, which lowers
// their costs in any workload. Within one run, work that is late or not done also makes the rest faster. A higher
// cost has no such effects on clients, so their gain is then a real trade-off.
func mayFollow(gain, loss *result.GateRow) bool {
	sameRun := RunOf(gain) == RunOf(loss)
	helpsClients := AffectsClients(gain)
	if harm.OfRow(loss).Concern == measure.ResourceUse {
		return sameRun && !helpsClients
	}
	return sameRun || gain.Protocol == loss.Protocol && !helpsClients
}

func mayBeWorse(r *result.GateRow) bool {
	return !isBetter(r) && r.Judgement != result.JudgedEqual && r.Judgement != result.JudgedDetail
}

// weight ranks how much a row that did not pass contributes to the verdict.
type weight uint8

const (
	unjudged  weight = iota // the seeds decided other metrics or runs instead
	redrawn                 // within the variation between seeds
	improved                // better, or a metric with no preferred direction
	accepted                // a minor cost, or worse with the first seed and recorded by a baseline of --accept
	undecided               // the seeds do not rule out that it is worse
	broken                  // worse, or outside an explicit limit
)

func weigh(r *result.GateRow) weight {
	switch r.Judgement {
	case result.JudgedWorse:
		return broken
	case result.JudgedBetter:
		return improved
	case result.JudgedEqual:
		return redrawn
	case result.JudgedMinor:
		return accepted
	case result.JudgedDetail, result.JudgedSkipped:
		return unjudged
	case result.JudgedAccepted:
		return min(weighFigures(r), accepted)
	case result.JudgedInconclusive:
		if r.Seeds > 0 || r.Outcome == "inconclusive" {
			return undecided
		}
		return min(weighFigures(r), undecided)
	}
	return weighFigures(r)
}

// weighFigures weighs a row by its two figures alone.
func weighFigures(r *result.GateRow) weight {
	m := measure.Lookup(r.Metric)
	known := m.Name == r.Metric && m.Unit != ""
	isNewZero := r.Old == nil && r.New != nil && *r.New == 0 && m.Better == measure.Lower
	switch {
	case isNewZero && r.Outcome == "changed": // An update has added a metric.
		return unjudged
	case r.Redrawn && !longerOutage(r):
		return redrawn
	case !known || r.Old == nil || r.New == nil || !r.LimitKind.IsDefault():
		return broken
	case r.Redefined, r.NewAtLeast: // not known to be better
		return broken
	case m.Better == measure.Neither, (m.Better == measure.Higher) == (*r.New > *r.Old):
		return improved
	}
	return broken
}

// causes lists the costs from the closest to the root cause of a change to the most indirect.
var causes = []string{
	"heap.growth", // a leak also allocates, but the allocations do not explain it
	"messages/commit", "fsyncs/commit", "catch_up/commit", "allocs/commit", "log_bytes/commit", "wire_bytes/commit", "instructions/commit", "cpu/commit",
	"messages/op", "fsyncs/op", "allocs/op", "log_bytes/op", "wire_bytes/op", "cpu/op", "node_cpu/op",
	"heap.live", "node_peak_rss",
}

// rootCause returns the most severe cost per commit that is closest to the root cause of a change. rows
// must contain a cost.
func rootCause(rows []*result.GateRow) *result.GateRow {
	place := func(r *result.GateRow) uint { return uint(slices.Index(causes, r.Metric)) } // unlisted costs come last
	costs := slices.DeleteFunc(slices.Clone(rows), func(r *result.GateRow) bool { return harm.OfRow(r).Concern != measure.ResourceUse })
	largest := 0.0 // of the finite increases
	for _, r := range costs {
		if factor := harm.OfRow(r).Factor; !math.IsInf(factor, 0) {
			largest = max(largest, factor-1)
		}
	}
	if largest >= 1 { // A cost that has barely risen does not explain one that has doubled.
		costs = slices.DeleteFunc(costs, func(r *result.GateRow) bool { return harm.OfRow(r).Factor-1 < largest/10 })
	}
	return slices.MinFunc(costs, func(a, b *result.GateRow) int {
		return cmp.Or(cmp.Compare(harm.OfRow(a).Severity, harm.OfRow(b).Severity), cmp.Compare(place(a), place(b)))
	})
}

// similarRows returns the change in the row first and in the rows of its workload with a similar change in the
// same metric.
func similarRows(first *result.GateRow, rows []*result.GateRow) *GateChange {
	c := &GateChange{Row: first, Least: first, Largest: first}
	for _, r := range rows {
		if !similar(r, first) {
			continue
		}
		if !slices.Contains(c.Protocols, r.Protocol) {
			c.Protocols = append(c.Protocols, r.Protocol)
		}
		if r.Change != nil && math.Abs(*r.Change) < math.Abs(*c.Least.Change) {
			c.Least = r
		}
		if r.Change != nil && math.Abs(*r.Change) > math.Abs(*c.Largest.Change) {
			c.Largest = r
		}
	}
	return c
}

// similar reports whether one sentence can describe the changes in both rows.
func similar(a, b *result.GateRow) bool {
	sameCheck := sameWorkload(a, b) && a.Metric == b.Metric && a.Limit == b.Limit
	sameKind := a.OldAtLeast == b.OldAtLeast && a.NewAtLeast == b.NewAtLeast && (a.Change == nil) == (b.Change == nil)
	if !sameCheck || !sameKind {
		return false
	}
	sameDirection := a.Change == nil || *a.Change**b.Change >= 0
	return sameDirection && a.Redrawn == b.Redrawn && harm.OfRow(a).Severity == harm.OfRow(b).Severity
}
