package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Limits on the size of a result.
const (
	mostPoints   = 200                              // in the series of a replica
	shortestStep = smr.Time(100 * time.Millisecond) // of that series
	mostSpans    = 500                              // of each kind; the longest are kept
)

// Result returns the figures of the whole run. It leaves [result.Growth.Limit] to the caller.
func (a *Analysis) Result() *result.Lag {
	step := max(shortestStep, a.resolution, (a.options.Length+mostPoints-1)/mostPoints)
	l := &result.Lag{
		LagFigures: a.During([]measure.Gap{{To: smr.Never}}),
		Resolution: int64(a.resolution), Allowance: int64(a.allowance), Step: int64(step),
	}
	l.Risks = a.spans(0, func(k int) (smr.NodeID, bool) { return smr.None, a.atRisk[k] })
	l.Waits = a.spans(a.allowance, func(k int) (smr.NodeID, bool) { return a.waits[k], a.waits[k] != smr.None })
	for node := range a.log.nodes {
		if a.options.Witnesses.Has(node) {
			continue
		}
		recoveries := a.recoveries(node)
		l.Recoveries = append(l.Recoveries, recoveries...)
		if replica, wasMember := a.replica(node, step); wasMember {
			replica.Slipped = int64(a.slipped(node, recoveries))
			replica.Growth = a.growth(node, recoveries)
			l.Replicas = append(l.Replicas, replica)
		}
	}
	slices.SortStableFunc(l.Recoveries, func(x, y result.LagRecovery) int { return cmp.Compare(x.At, y.At) })
	return l
}

// During returns the figures of some ascending spans of time.
func (a *Analysis) During(spans []measure.Gap) (f result.LagFigures) {
	incomplete := false
	for _, span := range spans {
		first, end := a.firstAt(span.From), a.firstAt(span.To)
		for k := max(first-1, 0); k < end; k++ {
			if overlap := min(a.end(k), span.To) - max(a.start(k), span.From); a.atRisk[k] && overlap > 0 {
				f.AtRisk += int64(overlap)
			}
		}
		for k := first; k < end; k++ {
			f.End, f.EndAtLeast = nil, false
			missesVoter := a.isIncomplete(k)
			incomplete = incomplete || missesVoter
			f.AtRiskAtLeast = f.AtRiskAtLeast || missesVoter && !a.atRisk[k]
			worst := a.worstVoter(k)
			if worst == nil {
				continue
			}
			lag := int64(worst.lag)
			f.End, f.EndAtLeast = &lag, worst.atLeast || missesVoter
			if f.Max == nil || lag > *f.Max {
				f.Max, f.MaxAtLeast = f.End, worst.atLeast
			}
		}
	}
	f.MaxAtLeast = f.MaxAtLeast || incomplete
	return f
}

// worstVoter returns the running voter with the highest lag in sample k, or nil if none was observed.
func (a *Analysis) worstVoter(k int) (worst *state) {
	for i, s := range a.log.sample(k) {
		own := &a.statesOf(k)[i]
		if s.voter && own.running && !own.unobserved && (worst == nil || own.lag > worst.lag) {
			worst = own
		}
	}
	return worst
}

// spans joins the consecutive samples for which holds returns true and the same node. It omits short spans.
func (a *Analysis) spans(shortest smr.Time, holds func(k int) (smr.NodeID, bool)) (all []result.LagSpan) {
	for k := range a.log.times {
		node, applies := holds(k)
		if !applies {
			continue
		}
		span := result.LagSpan{From: int64(a.start(k)), Until: int64(a.end(k)), Node: uint32(node)}
		if last := len(all) - 1; last >= 0 && all[last].Until == span.From && all[last].Node == span.Node {
			all[last].Until = span.Until
		} else {
			all = append(all, span)
		}
	}
	all = slices.DeleteFunc(all, func(s result.LagSpan) bool { return s.Length() <= int64(shortest) })
	slices.SortStableFunc(all, func(x, y result.LagSpan) int { return cmp.Compare(y.Length(), x.Length()) })
	all = all[:min(len(all), mostSpans)]
	slices.SortFunc(all, func(x, y result.LagSpan) int { return cmp.Compare(x.From, y.From) })
	return all
}

// replica returns the figures of one replica, with a series that has the given step.
func (a *Analysis) replica(node int, step smr.Time) (r result.ReplicaLag, wasMember bool) {
	r.Node = uint32(node + 1)
	r.Series = make([]*int64, max(1, (a.options.Length+step-1)/step))
	incomplete := false
	for k, now := range a.log.times {
		s, own := a.log.sample(k)[node], a.statesOf(k)[node]
		r.End = nil
		if !s.member {
			continue
		}
		wasMember, r.Learner = true, s.learner
		if own.unobserved {
			incomplete = true
			continue
		}
		if !own.current {
			r.NotCurrent += int64(a.end(k) - a.start(k))
		}
		if !own.running {
			continue
		}
		r.End = new(int64(own.lag))
		if r.Max == nil || *r.End > *r.Max {
			r.Max, r.MaxAtLeast = r.End, own.atLeast
		}
		if point := &r.Series[min(int(now/step), len(r.Series)-1)]; *point == nil || *r.End > **point {
			*point = r.End
		}
	}
	r.MaxAtLeast = r.MaxAtLeast || incomplete
	return r, wasMember
}
