package collect

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file divides the measured period into spans; see "Periods" in docs/reports/metrics.md. All times are relative to the
// start of the measured period.

// disturbance is one occurrence of a fault or an operation.
type disturbance struct {
	measure.Gap
	name    string // the same for all occurrences of one that repeats
	repeats bool
	heals   bool // it is a fault that ends within the measured period
}

// span is the time between two consecutive boundaries. A period consists of one span, or of several equal ones.
//
// A boundary lies at the start of each phase of the load, at the start and the end of each fault or operation, and at
// the end of a long outage. An overload of a recorded load is a span too, which lasts until its queue has cleared. The
// repetitions of a fault are pooled into the same periods.
type span struct {
	measure.Gap
	phase      int
	inForce    []string
	version    string // see [versions.nameAt]
	outage     bool
	outageFrom smr.Time // the start of that outage
	overload   bool
	after      bool // only overloads divide the time from its start to the end of the run
	before     bool // it precedes the first disturbance
	during     bool // a fault that heals is in force
	disturbed  bool // a disturbance begins at its start
	// stage changes at every boundary that does not repeat. Only spans of the same stage are pooled.
	stage int
}

// disturbances returns the injected faults and the started operations in the order of their starts.
func (r *Run) disturbances(operations []result.Operation) (all []disturbance) {
	for _, f := range r.injected() {
		d := disturbance{Gap: measure.Gap{From: smr.Time(f.Record.At), To: smr.Never}, repeats: f.Action.Fault.Every > 0}
		if f.Record.Until != nil {
			d.To = smr.Time(*f.Record.Until)
			d.heals = d.To < r.To-r.From
		}
		target := f.Record.Target
		if d.repeats {
			target = f.Record.Role
		}
		d.name = strings.Join(strings.Fields(f.Record.Action+" "+f.Record.Amount+" "+target), " ")
		all = append(all, d)
	}
	schedule, _ := r.Config.Schedule() // the run has parsed it before
	repeating := lists.Filter(schedule, func(f fault.Fault) bool { return f.Every > 0 })
	for _, op := range operations {
		if op.At == nil {
			continue
		}
		d := disturbance{Gap: measure.Gap{From: smr.Time(*op.At), To: smr.Time(*op.Until)}}
		if op.During != nil { // It extends to the first acknowledgement of a new leader.
			d.To = smr.Time(op.During.Until)
		}
		d.repeats = slices.ContainsFunc(repeating, func(f fault.Fault) bool {
			if op.Action == fault.Prefer.String() { // Its checks repeat, but its transfers only if their cause does.
				return f.Verb != fault.Prefer
			}
			return f.Verb.String() == op.Action && f.Target.String() == op.Role
		})
		if d.repeats {
			op.Node = 0 // Name then uses the target as written in the schedule.
		}
		d.name = op.Name()
		all = append(all, d)
	}
	all = lists.Filter(all, func(d disturbance) bool { return d.From < r.To-r.From })
	slices.SortStableFunc(all, func(a, b disturbance) int { return cmp.Compare(a.From, b.From) })
	return all
}

// phaseStarts returns the start of each phase.
func (r *Run) phaseStarts() (starts []smr.Time) {
	var at smr.Time
	for _, phase := range r.Config.Load() {
		starts = append(starts, at)
		at += smr.Time(phase.For)
	}
	return starts
}

// scheduledTimes returns 0 and the ascending times at which a phase, a fault or an operation began or ended.
func (r *Run) scheduledTimes(operations []result.Operation) []smr.Time {
	times := r.phaseStarts()
	for _, d := range r.disturbances(operations) {
		times = append(times, d.From, d.To)
	}
	return boundaries(times, r.To-r.From)
}

// spans divides the measured period, and also returns its outages. It returns nil if the run had neither a varying
// load nor disturbances.
func (r *Run) spans(operations []result.Operation, committing clientSet, times *divider) ([]span, []measure.Gap) {
	length := r.To - r.From
	waiting, phases := r.disturbances(operations), r.phaseStarts()
	hasSchedule := len(waiting)+len(phases) > 0
	if length <= 0 || !hasSchedule && r.Config.RateTrace == nil {
		return nil, nil
	}
	scheduled, unique := r.scheduledTimes(operations), slices.Clone(phases)
	firstDisturbance := smr.Time(0)
	for i, d := range waiting {
		if !d.repeats {
			unique = append(unique, d.From, d.To)
		}
		if i == 0 {
			firstDisturbance = d.From
			unique = append(unique, d.From)
		}
	}
	unique = boundaries(unique, length)

	outages := outage.Dividing(r.stopsOf(committing), r.gaps[committing], scheduled, outage.Shortest(r.Config))
	for _, g := range lists.Pointers(outages) {
		// An operation can end 1 ns into the next gap; see [impact.extend]. That instant must not become a span.
		if _, found := slices.BinarySearch(scheduled, g.To+1); found {
			g.To++
		}
	}
	ends := lists.Map(outages, func(g measure.Gap) smr.Time { return g.To })
	starts := boundaries(slices.Concat(scheduled, ends), length)
	after := starts[len(starts)-1]

	if r.Config.Rate > 0 && !overload.ConstantRate(r.Config) {
		ofFaults := lists.Filter(outages, func(g measure.Gap) bool { return len(waiting) > 0 && g.To > firstDisturbance })
		times.findOverloads(ofFaults)
	}
	var overloadEdges []smr.Time
	if r.Config.RateTrace != nil { // Phases already divide a run where its load changes.
		overloadEdges = lists.FlatMap(times.overloads, func(g measure.Gap) []smr.Time { return []smr.Time{g.From, g.To} })
		starts = boundaries(slices.Concat(starts, overloadEdges), length)
		if len(overloadEdges) <= 2*mostListedOverloads {
			unique = boundaries(slices.Concat(unique, overloadEdges), length)
		}
	}

	spans := make([]span, len(starts))
	versions := r.versionsOf(operations)
	var active []disturbance
	for i, from := range starts {
		s := &spans[i]
		s.Gap = measure.Gap{From: from, To: length}
		if i+1 < len(starts) {
			s.To = starts[i+1]
		}
		s.phase, s.stage, s.before = passed(phases, from), passed(unique, from), from < firstDisturbance
		s.version = versions.nameAt(from)
		s.after = hasSchedule && from >= after
		s.overload = passed(overloadEdges, from)%2 == 1
		for len(waiting) > 0 && waiting[0].From <= from {
			active, waiting = append(active, waiting[0]), waiting[1:]
			s.disturbed = true
		}
		active = slices.DeleteFunc(active, func(d disturbance) bool { return d.To <= from })
		s.inForce = lists.Map(active, func(d disturbance) string { return d.name })
		s.during = slices.ContainsFunc(active, func(d disturbance) bool { return d.heals })
		if next := passed(ends, from); next < len(outages) {
			// The gap of a fault starts slightly before the fault, which does not make the previous span an outage.
			s.outage = outages[next].To == s.To || 2*(s.To-outages[next].From) > s.Length()
			s.outageFrom = outages[next].From
		}
	}
	spans[len(spans)-1].stage++ // The last span shows how the run ended, and is never pooled.
	return spans, outages
}

// boundaries returns 0 and the distinct times that lie inside a measured period, in ascending order.
func boundaries(times []smr.Time, length smr.Time) []smr.Time {
	inside := lists.Filter(times, func(t smr.Time) bool { return 0 < t && t < length })
	inside = append(inside, 0)
	slices.Sort(inside)
	return slices.Compact(inside)
}

// passed returns how many of the ascending times are not later than t.
func passed(times []smr.Time, t smr.Time) int {
	n, _ := slices.BinarySearch(times, t+1)
	return n
}
