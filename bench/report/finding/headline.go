package finding

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/lists"
)

// largeChange is the factor from which a change counts as large.
const largeChange = 1.1

// Change is a difference from the base that a headline names.
type Change struct {
	Line       *result.Line
	Metric     measure.Metric
	Setting    string // as in [Row]
	Base, Side Cell

	// OfStall says that a side ended in an outage, so that the size of the change depends on the length of the runs.
	OfStall bool
	// IsOutweighed says that this is a gain in one region, and that the same metric is worse over all clients.
	IsOutweighed bool
}

// Factor returns the larger figure divided by the smaller one. Heartbeats and catch-up messages count with their
// effect on all messages.
func (c *Change) Factor() float64 {
	ratio := stat.Exact(c.Base.Value, c.Side.Value).Value
	if c.Line.AllMessages != nil {
		ratio = *c.Line.AllMessages
	} else if c.Line.Ratio != nil && c.Base.Value > 0 && !c.Base.AtLeast && !c.Side.AtLeast {
		ratio = *c.Line.Ratio
	}
	return math.Max(ratio, 1/ratio)
}

// isPartial reports whether the change concerns only one region, or only a part of what clients wait for.
func (c *Change) isPartial() bool {
	isOfReplicas := slices.Contains([]string{"commit.p50", "lag.max", "at_risk"}, c.Line.Metric)
	return c.Line.Region != "" || isOfReplicas || slices.Contains(secondary, c.Line.Metric) || c.IsMinor()
}

// IsMinor reports whether the factor of the change overstates its importance. The last period of a run may be only the
// time in which a replica catches up, and a recovery may differ by less than the shortest outage.
func (c *Change) IsMinor() bool {
	_, period := measure.SplitRegion(c.Line.Metric)
	isSlight := math.Abs(c.Side.Value-c.Base.Value) < float64(outage.LeastLimit)
	return period == measure.After || c.Line.Metric == "quorum.recovery" && isSlight
}

// ByImportance sorts the larger change first, except that minor ones come last.
func ByImportance(a, b *Change) int {
	switch {
	case a.IsMinor() == b.IsMinor():
		return cmp.Compare(b.Factor(), a.Factor())
	case a.IsMinor():
		return 1
	}
	return -1
}

// Changes returns the gain and the loss of s, as far as it has them, in the order of [ByImportance].
func (s *Side) Changes() []*Change {
	changes := lists.Filter([]*Change{s.Gain, s.Loss}, func(c *Change) bool { return c != nil })
	slices.SortStableFunc(changes, ByImportance)
	return changes
}

// ComparableSides returns the sides other than the base, for a sentence that names one gain and one loss of each. If a
// side changed more in a metric that is named for another side, that change replaces its own. Otherwise the side that
// changed most could seem to have changed less.
func (f *Comparison) ComparableSides() []Side {
	sides := slices.Clone(f.Sides[1:])
	for _, named := range lists.FlatMap(lists.Pointers(f.Sides[1:]), (*Side).Changes) {
		for i, s := range lists.Pointers(sides) {
			s.Gain = f.largerChange(i+1, s.Gain, named.Line)
			s.Loss = f.largerChange(i+1, s.Loss, named.Line)
		}
	}
	return sides
}

// largerChange returns the largest change of a side that has the metric and the verdict of named, if it is larger than
// own. Otherwise it returns own, which may be nil.
func (f *Comparison) largerChange(side int, own *Change, named *result.Line) *Change {
	if own == nil || own.OfStall || own.Line.Verdict != named.Verdict || own.Line.Metric == named.Metric {
		return own
	}
	for _, r := range f.Rows {
		cell := r.Cells[side]
		l := cell.Line
		if l == nil || l.Metric != named.Metric || l.Verdict != named.Verdict || cell.Pause {
			continue
		}
		hasOneFigure := !l.A.HasClusters() && !l.B.HasClusters()
		if c := f.ChangeOf(l); hasOneFigure && !c.isPartial() && c.Factor() > own.Factor() {
			own = c
		}
	}
	return own
}

// ChangeOf returns the change of a line. If a row shows the line, the change has the figures of that row.
func (f *Comparison) ChangeOf(l *result.Line) *Change {
	c := &Change{Line: l, Setting: f.GroupOf[l]}
	c.Metric, _ = measure.Find(l.Metric) // a metric of a newer version has no unit
	c.Base, c.Side = Values(l)
	for _, r := range f.Rows {
		if cell := lists.Find(r.Cells, func(cell Cell) bool { return cell.Line == l }); cell != nil {
			c.Setting = r.Setting
			c.Base, c.Side = r.Cells[0], *cell
		}
	}
	return c
}

// largest returns the largest change among the lines with a verdict, or nil if there is none. A noticeable change
// in a key metric of all clients takes precedence over partial ones. If a side stalled, its outage comes first, and in
// overload or at the peak, throughput does. Otherwise a large change in outages that ended does, because its effect on a
// percentile depends on the length of the runs. The order of [harm.Harm] would prefer a small change in a p90 to a large
// one in the longest wait.
func (f *Comparison) largest(lines []*result.Line, verdict stat.Verdict) *Change {
	overloaded := slices.ContainsFunc(lines, func(l *result.Line) bool { return l.Verdict == result.Overloaded })
	selected := lists.Filter(lines, func(l *result.Line) bool { return l.Is(verdict) })
	hasOneFigure := func(l *result.Line) bool { return !l.A.HasClusters() && !l.B.HasClusters() }
	if slices.ContainsFunc(selected, hasOneFigure) { // A percentile between two clusters does not tell the size of a change.
		selected = lists.Filter(selected, hasOneFigure)
	}
	changes := lists.Map(selected, f.ChangeOf)
	if len(changes) == 0 {
		return nil
	}
	for _, c := range changes {
		c.OfStall = slices.ContainsFunc(lines, func(l *result.Line) bool {
			return (l.A.Stalled || l.B.Stalled) && f.GroupOf[l] == f.GroupOf[c.Line]
		})
		c.IsOutweighed = verdict == stat.Better && slices.ContainsFunc(lines, func(l *result.Line) bool {
			return l.Region == "" && l.Metric == c.Line.Metric && f.GroupOf[l] == f.GroupOf[c.Line] && l.Is(stat.Worse)
		})
	}
	overall := lists.Filter(changes, func(c *Change) bool { return !c.isPartial() && c.Factor() >= harm.NoticeableFactor })
	isMain := func(c *Change) bool { return measure.IsKey(c.Line.Metric) && c.Metric.Kind != measure.LongestGap }
	if slices.ContainsFunc(overall, isMain) {
		changes = overall
	} else if len(overall) > 0 {
		changes = slices.DeleteFunc(changes, (*Change).IsMinor)
	}
	rates := lists.Filter(overall, func(c *Change) bool { return c.Metric.Kind == measure.CommandRate })
	stalls := lists.Filter(overall, func(c *Change) bool { return c.OfStall && isOutage(c.Line) })
	outages := lists.Filter(overall, func(c *Change) bool {
		ended := !c.Base.AtLeast && !c.Side.AtLeast
		return ended && c.Factor() >= largeChange && isOutage(c.Line)
	})
	failovers := lists.Filter(overall, func(c *Change) bool { return c.Metric.Concern == measure.FailoverTime })
	switch {
	case len(stalls) > 0:
		changes = stalls
	case (overloaded || f.atPeak) && len(rates) > 0:
		changes = rates
	case len(outages) > 0:
		changes = outages
	case len(failovers) > 0: // The phases and rounds of an election only explain its time.
		changes = slices.DeleteFunc(changes, func(c *Change) bool {
			return c.Metric.Kind == measure.PerFailover && c.Metric.Concern == measure.Detail
		})
	}
	if verdict != stat.CannotTell {
		changes = f.preferShownLatencies(changes)
	}
	return slices.MaxFunc(changes, func(a, b *Change) int { return cmp.Compare(a.Factor(), b.Factor()) })
}

// preferShownLatencies removes the changes of latencies that have no row, if a latency with a row has a large change.
func (f *Comparison) preferShownLatencies(changes []*Change) []*Change {
	isLatency := func(c *Change) bool { return c.Metric.Kind == measure.ClientLatency }
	isLargeAndShown := func(c *Change) bool {
		return isLatency(c) && !c.isPartial() && c.Factor() >= largeChange && f.Shows(c.Line)
	}
	if !slices.ContainsFunc(changes, isLargeAndShown) {
		return changes
	}
	return lists.Filter(changes, func(c *Change) bool { return !isLatency(c) || f.Shows(c.Line) })
}

// LeaderHits divides the runs of a side by whether a fault hit the leader.
type LeaderHits struct {
	Hits, Runs int // Runs is 0 if the side had no faults or no leader
	// HitOutage and OtherOutage are the means of the longest outage in the runs with a hit, and in the others.
	HitOutage, OtherOutage Cell
}

// Mixed reports whether there are runs of both kinds.
func (h LeaderHits) Mixed() bool { return h.HitOutage.Known && h.OtherOutage.Known }

func leaderHitsOf(s *result.Side) LeaderHits {
	meanOutage := func(hit bool) Cell {
		matches := func(s result.Sample) bool { return s.HitLeader != nil && *s.HitLeader == hit }
		return MeanOf(lists.Filter(s.Samples, matches), "unavailable")
	}
	hits, runs := s.LeaderHits()
	return LeaderHits{Hits: hits, Runs: runs, HitOutage: meanOutage(true), OtherOutage: meanOutage(false)}
}

// MeanOf returns the mean of a metric over the good samples that have it.
func MeanOf(samples []result.Sample, metric string) (mean Cell) {
	var all []float64
	for _, s := range samples {
		if value, known := s.Values[metric]; known && s.Status == result.Good {
			all = append(all, value)
			mean.AtLeast = mean.AtLeast || slices.Contains(s.AtLeast, metric)
		}
	}
	if len(all) > 0 {
		mean.Value, mean.Known = stat.Mean(all), true
	}
	return mean
}

// Shows reports whether a row has the line.
func (f *Comparison) Shows(l *result.Line) bool {
	return slices.ContainsFunc(f.Rows, func(r Row) bool { return r.has(l) })
}
