package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Reason says why an option is not the recommended one.
type Reason struct {
	Option    int
	Objection Objection
	Against   int // the option that it lost against

	// Aspect is the figure behind the objection, and Own and Other are its values for the two options. With
	// [FewerReplicas], it is the largest gain that the recommendation gives up.
	Aspect     Aspect
	Own, Other Cell
}

// Objection is the rule that excluded an option.
type Objection uint8

// Objections.
const (
	Slower           Objection = iota
	NotMuchFaster              // it has no significant gain of more than [result.RelevantChange]
	AssumesConflicts           // it is faster, but with an assumed conflict rate
	FallsBehind                // it is overloaded
	FewerReplicas              // it has fewer replicas, at about the same median
	NoFaster                   // it is neither clearly slower nor clearly faster
	RanksLower                 // the round-trip times predict that the placement is not better
	OnlyCompared               // it is the second protocol with a leader, which is never recommended
)

var (
	overallMedian = Aspect{Metric: "response.p50"}
	overallTail   = Aspect{Metric: "response.p99"}
)

// reason explains why option i lost.
func (f *Advice) reason(i int) Reason {
	because := func(objection Objection, aspect Aspect, against int) Reason {
		r := Reason{i, objection, against, aspect, f.Options[i].Cell(aspect), f.Options[against].Cell(aspect)}
		if objection == Slower && r.isTie() {
			r.Objection = NoFaster
		}
		return r
	}
	o, best := &f.Options[i], &f.Options[0]
	if o.Usual.Overloaded {
		return Reason{Option: i, Objection: FallsBehind}
	}
	if alt := o.Alternative; alt != nil {
		switch alt.Verdict {
		case result.HigherMedian:
			return because(Slower, overallMedian, f.Main)
		case result.HigherTail:
			return because(Slower, overallTail, f.Main)
		case result.LongerOutage:
			return because(Slower, Aspect{Metric: f.Outage, Crash: true}, f.Main)
		case result.SlowerAfterCrash:
			return because(Slower, Aspect{Metric: overallMedian.Metric, Crash: true}, f.Main)
		case result.Similar:
			return because(NotMuchFaster, overallMedian, f.Main)
		case result.BetterIfAssumed:
			if f.Main == 0 || o.Cell(overallMedian).Value <= best.Cell(overallMedian).Value {
				return because(AssumesConflicts, f.weakerLatency(0, i), 0)
			}
		}
		return because(Slower, overallMedian, 0) // than the alternative that is recommended
	}
	slower := because(Slower, f.weakerLatency(i, 0), 0)
	if inTail := because(Slower, overallTail, 0); slower.IsUndecided() && inTail.Objection == Slower {
		slower = inTail
	}
	switch {
	case o.Nodes < f.Options[f.Main].Nodes:
		gains := lists.Filter(f.Losses, func(l AdviceLoss) bool { return l.Option == i && !l.Crash })
		if gain := f.largestLoss(gains); gain != nil {
			return because(FewerReplicas, gain.Aspect, 0)
		}
		if slower.Objection == Slower {
			return slower
		}
		return because(FewerReplicas, overallMedian, 0)
	case slower.Objection == Slower:
		return slower
	case o.Protocol != f.Options[f.Main].Protocol:
		return because(OnlyCompared, overallMedian, 0)
	case o.Nodes > best.Nodes:
		return because(NoFaster, overallMedian, 0)
	}
	return because(RanksLower, overallMedian, 0)
}

// isTie reports whether the figures of r fail to show that its option is slower.
func (r *Reason) isTie() bool {
	if r.Own.AtLeast || r.Own.Overloaded {
		return false
	}
	return r.IsUndecided() || r.Own.Value <= (1+stat.DefaultTolerance)*r.Other.Value
}

// IsUndecided reports whether the seeds cannot tell the two figures of r apart.
func (r *Reason) IsUndecided() bool {
	l := r.Own.Line // It compares the option with the recommended one.
	isExact := !r.Own.AtLeast && !r.Other.AtLeast
	return r.Against == 0 && isExact && l != nil && l.Is(stat.CannotTell)
}

// weakerLatency returns the median or the p99, whichever is higher for option i relative to the other option.
func (f *Advice) weakerLatency(i, other int) Aspect {
	ratio := func(of Aspect) float64 { return f.Options[i].Cell(of).Value / f.Options[other].Cell(of).Value }
	if ratio(overallTail) > ratio(overallMedian) {
		return overallTail
	}
	return overallMedian
}

// largestLoss returns the largest of losses, by the rule for the headline of a comparison, or nil.
func (f *Advice) largestLoss(losses []AdviceLoss) *AdviceLoss {
	lines := lists.Map(losses, func(l AdviceLoss) *result.Line { return f.Options[l.Option].Cell(l.Aspect).Line })
	change := f.largest(lines, stat.Better)
	if change == nil {
		return nil
	}
	return &losses[slices.Index(lines, change.Line)]
}
