package collect

import (
	"cmp"
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file decides which gaps are outages, and finds the clients that had the most downtime.

// service is what one set of clients got from one group.
type service struct {
	clients    clientSet
	group      int
	outages    []measure.Gap // sorted and disjoint
	stops      []measure.Gap // the outages without those that are only the start of slow service
	unfinished bool          // the last outage had not ended
	belowLimit int           // the outages that count only because of an interruption
	omitted    smr.Time      // see [result.Downtime.Omitted]
}

func (s *service) downtime() smr.Time { return totalLength(s.outages) }

// judgeGaps returns the service of each set of clients in each group, the largest sets first.
func (r *Run) judgeGaps() (all []service) {
	interrupted := r.findInterruptions()
	for _, clients := range r.observedSets() {
		isOnlyRegion := clients == clientSet{region: 1, kind: clients.kind} && len(r.Clients.Records()) == 1
		if isOnlyRegion {
			continue
		}
		o := r.gaps[clients]
		byGroup := o.ByGroup()
		for _, group := range slices.Sorted(maps.Keys(byGroup)) {
			gaps := outage.Joined(slices.Clone(byGroup[group])) // Those of separate processes can overlap.
			certain := longestIn(interrupted.of(clients, group), gaps)
			stalls := r.stalls(gaps)
			unexplained := unexplainedShortGaps(gaps, r.Outcome.Disruptions)
			s := service{clients: clients, group: group}
			for _, g := range gaps {
				hadStopped := certain[g] || r.underLoad(g) > r.gapLimits.of(g)
				isOutage := r.counts(g, hadStopped || stalls[g])
				isScheduled := certain[g] || stalls[g]
				if isOutage && unexplained[g] && !isScheduled && r.Config.OutageLimit == 0 && !o.IsUnfinished(g) {
					s.omitted += g.Length()
					continue
				}
				if isOutage {
					s.outages = append(s.outages, g)
				}
				if r.counts(g, hadStopped) {
					s.stops = append(s.stops, g)
				}
				if isOutage && !stalls[g] && g.Length() <= r.gapLimits.of(g) {
					s.belowLimit++
				}
				// A high --outage-limit must not hide that the end of the run has cut a gap short.
				s.unfinished = s.unfinished || o.IsUnfinished(g) && (isOutage || hadStopped || stalls[g])
			}
			all = append(all, s)
		}
	}
	return all
}

// counts applies --outage-limit to a gap, given whether it is an outage by the measured rule.
func (r *Run) counts(g measure.Gap, byMeasuredRule bool) bool {
	fixed := smr.Time(r.Config.OutageLimit)
	if fixed == 0 {
		return byMeasuredRule
	}
	return r.underLoad(g) > fixed || byMeasuredRule && g.Length() > fixed
}

// outagesOf returns the outages of a set of clients in all groups, sorted by time. It leaves out one that lies within another.
func (r *Run) outagesOf(clients clientSet) []measure.Gap {
	return outage.Outermost(lists.FlatMap(r.servicesOf(clients), func(s service) []measure.Gap { return s.outages }))
}

// stopsOf is like [Run.outagesOf], without the stalls at the starts of faults. For periods and bottlenecks, those are part
// of the slow service that follows them.
func (r *Run) stopsOf(clients clientSet) []measure.Gap {
	return outage.Outermost(lists.FlatMap(r.servicesOf(clients), func(s service) []measure.Gap { return s.stops }))
}

func (r *Run) servicesOf(clients clientSet) []service {
	return lists.Filter(r.services, func(s service) bool { return s.clients == clients })
}

// downtimeOf returns the downtime of the worst-served set within the given clients.
func (r *Run) downtimeOf(whole clientSet) *result.Downtime {
	if len(r.Clients.Records()) == 1 {
		whole = allClients // The only region has no services of its own.
	}
	sets := r.setsIn(whole)
	// A gap that only the healing of the faults has ended is unfinished even if it is still below its limit.
	d := &result.Downtime{AtLeast: r.endsWithFault() && slices.ContainsFunc(sets, r.endsInGap)}
	var worst service
	var withOmitted smr.Time
	for _, s := range r.services {
		if !slices.Contains(sets, s.clients) {
			continue
		}
		d.AtLeast = d.AtLeast || s.unfinished // These clients may yet become the worst-served ones.
		withOmitted = max(withOmitted, s.downtime()+s.omitted)
		if s.downtime() > worst.downtime() {
			worst = s
		}
	}
	d.Total, d.Outages = int64(worst.downtime()), len(worst.outages)
	d.Omitted = int64(withOmitted) - d.Total
	if d.Outages > 0 {
		d.Clients = new(r.describe(worst.clients))
		if r.Groups.Many() {
			d.Clients.Group = worst.group + 1
		}
	}
	if fixed := int64(r.Config.OutageLimit); fixed > 0 {
		d.Limit, d.HighestLimit = fixed, fixed
		return d
	}
	d.Limit, d.HighestLimit = int64(slices.Min(r.gapLimits.limits)), int64(r.gapLimits.highest)
	d.BelowLimit = worst.belowLimit
	return d
}

// spareGaps is the number of gaps of each set of clients that a result can have besides one for each fault and operation.
const spareGaps = 500

// storedGaps returns the outages of each set of clients. The sets that are not local also have their other long gaps,
// the longest gap of each fault and operation, and any gap that had not ended. limit is the highest limit of an outage.
func (r *Run) storedGaps(run *result.Run, limit int64) (stored []result.Gap) {
	reported := map[smr.Time]bool{}
	for _, f := range run.Faults {
		reported[smr.Time(f.Unavailable)] = true
	}
	for _, op := range run.Operations {
		if op.Pause != nil {
			reported[smr.Time(*op.Pause)] = true
		}
	}
	long := max(outage.Shortest(r.Config), 2*r.shortestResponse())
	for _, clients := range r.observedSets() {
		o, c := r.gaps[clients], r.describe(clients)
		gapOf := func(g measure.Gap, kind result.GapKind) result.Gap {
			return result.Gap{
				From: int64(g.From), Until: int64(g.To), AtLeast: o.IsUnfinished(g), Kind: kind,
				Of: c.Of, Region: c.Region, Replica: c.Replica,
			}
		}
		outages := r.outagesOf(clients)
		gaps := lists.Map(outages, func(g measure.Gap) result.Gap { return gapOf(g, result.GapOutage) })
		if !clients.isLocal() {
			others := lists.Filter(o.Overlapping(-smr.Never, smr.Never), func(g measure.Gap) bool {
				return g.Length() >= long || reported[g.Length()] || o.IsUnfinished(g)
			})
			for _, g := range outage.Outermost(others) {
				if !liesWithin(outages, g) {
					gaps = append(gaps, gapOf(g, result.GapOrdinary))
				}
			}
		}
		stored = append(stored, longestGaps(gaps, spareGaps+len(run.Faults)+len(run.Operations))...)
	}
	r.markLostQuorums(stored)
	r.causes.Attribute(stored, limit)
	r.causes.MarkUnscheduled(stored)
	return stored
}

// liesWithin reports whether one of the times contains g. The times must be sorted by both ends.
func liesWithin(times []measure.Gap, g measure.Gap) bool {
	i, _ := slices.BinarySearchFunc(times, g.To, func(t measure.Gap, end smr.Time) int { return cmp.Compare(t.To, end) })
	return i < len(times) && times[i].From <= g.From
}

// longestGaps returns up to n gaps in the order of time. It prefers outages, and then long gaps.
func longestGaps(gaps []result.Gap, n int) []result.Gap {
	longerFirst := func(a, b result.Gap) int { return cmp.Compare(b.Length(), a.Length()) }
	slices.SortStableFunc(gaps, longerFirst)
	isOrdinary := func(g result.Gap) bool { return g.Kind == result.GapOrdinary }
	gaps = slices.Concat(slices.DeleteFunc(slices.Clone(gaps), isOrdinary), lists.Filter(gaps, isOrdinary))
	gaps = gaps[:min(n, len(gaps))]
	slices.SortStableFunc(gaps, func(a, b result.Gap) int { return cmp.Compare(a.From, b.From) })
	return gaps
}
