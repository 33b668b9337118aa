package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// events arranges the faults, operations and restarts of a run so that they can be looked up by time. Code that runs for
// each event or gap must not loop over all of them. Times are relative to the start of the measured period.
type events struct {
	inForce intervals.Index[*inject.Applied, smr.Time] // the injected faults that are not instant
	starts  []smr.Time                                 // of all faults, ascending

	restarts map[smr.NodeID][]smr.Time // ascending
	absences intervals.Index[absence, smr.Time]

	forced []*result.Operation // the forced operations that have started and can change the voters
}

// absence is a time in which a replica was in an orderly restart, had stopped by itself or had lost its log.
type absence struct {
	measure.Gap
	node smr.NodeID
}

// events returns the events of the run. It arranges them on its first call.
func (r *Run) events() *events {
	if r.arranged != nil {
		return r.arranged
	}
	e := &events{restarts: map[smr.NodeID][]smr.Time{}}
	lasting := lists.Filter(r.injected(), func(f *inject.Applied) bool { return !f.Action.Fault.Verb.Instant() })
	e.inForce = intervals.New(lasting, func(f *inject.Applied) (from, to smr.Time) { return smr.Time(f.Record.At), f.Until })
	e.starts = lists.Map(r.Faults, func(f *inject.Applied) smr.Time { return smr.Time(f.Record.At) })
	slices.Sort(e.starts)
	for _, back := range r.Outcome.Restarts {
		e.restarts[back.Node] = append(e.restarts[back.Node], back.At-r.From)
	}
	for _, times := range e.restarts {
		slices.Sort(times)
	}
	e.absences = intervals.New(r.absences(e), func(a absence) (from, to smr.Time) { return a.From, a.To })
	e.forced = lists.Filter(lists.Pointers(r.Operations), forcesVoters)
	r.arranged = e
	return e
}

// absences returns the elements of e.absences. e must have its restarts.
func (r *Run) absences(e *events) (all []absence) {
	for _, op := range r.Operations {
		if op.Restart != nil {
			down := measure.Gap{From: smr.Time(op.Restart.Stopped()), To: smr.Time(op.Restart.Started)}
			all = append(all, absence{down, smr.NodeID(op.Node)})
		}
	}
	for _, s := range r.Outcome.Stops {
		all = append(all, absence{measure.Gap{From: s.At - r.From, To: e.nextRestart(s.Node, s.At-r.From)}, s.Node})
	}
	losses := lists.Filter(r.Outcome.Restarts, func(back cluster.Restart) bool { return back.Lost })
	for _, ofNode := range lists.GroupBy(losses, func(back cluster.Restart) smr.NodeID { return back.Node }) {
		first := ofNode.Values[0] // A replica that has lost its log never votes again.
		all = append(all, absence{measure.Gap{From: first.At - r.From, To: smr.Never}, first.Node})
	}
	return all
}

// nextRestart returns the first restart of a replica at t or later, or Never.
func (e *events) nextRestart(node smr.NodeID, t smr.Time) smr.Time {
	return firstFrom(e.restarts[node], t)
}

// firstFrom returns the first of the ascending times that is not earlier than t, or Never.
func firstFrom(times []smr.Time, t smr.Time) smr.Time {
	if i, _ := slices.BinarySearch(times, t); i < len(times) {
		return times[i]
	}
	return smr.Never
}
