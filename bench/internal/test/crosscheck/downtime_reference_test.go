package crosscheck

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// This file recomputes downtime and availability from the times of single commands. It follows the sections "Outages",
// "The worst-served clients" and "Availability" of docs/reports/metrics.md, and uses no figure of the result.

const (
	intervalLength = int64(100e6)
	leastLimit     = int64(50e6)
	limitFactor    = 5
	everyWorker    = -1
)

// audience is a set of clients.
type audience struct {
	worker        int // of their region, or everyWorker
	reads, writes bool
	replica       smr.NodeID // the one that they prefer, or None for any
}

// audiences returns the sets of clients whose downtime is measured, the largest first.
func (r *recording) audiences() (all []audience) {
	workers := []int{everyWorker}
	for worker := range r.run.Regions {
		if len(r.run.Regions) > 1 {
			workers = append(workers, worker)
		}
	}
	for _, worker := range workers {
		all = append(all, audience{worker: worker, reads: true, writes: true})
		if r.hasReads {
			all = append(all, audience{worker: worker, reads: true})
		}
		if r.hasReads && r.hasWrites {
			all = append(all, audience{worker: worker, writes: true})
		}
	}
	// The drawn topologies have one replica in each region, which is the nearest one for all of its clients.
	isSpread := r.cfg.Proposers == "all" || r.run.Nearest && r.cfg.Topology == ""
	if !isSpread || r.cfg.Nodes == 1 {
		return all
	}
	if len(workers) > 1 {
		workers = workers[1:]
	}
	for _, worker := range workers {
		for _, replica := range r.members() {
			all = append(all, audience{worker, true, true, replica})
		}
	}
	return all
}

// seenBy returns the recording of an audience.
func (r *recording) seenBy(a audience) *recording {
	workers := max(len(r.run.Regions), 1)
	if a.worker != everyWorker {
		r = r.ofWorker(a.worker)
	}
	if a.reads != a.writes {
		r = r.only(a.reads)
	}
	if a.replica == smr.None {
		return r
	}
	part := *r
	part.allReplicas = r
	part.commands = slices.DeleteFunc(slices.Clone(r.commands), func(c command) bool {
		preferred := smr.NodeID(c.session/workers%r.cfg.Nodes + 1) // The clients of a worker take the replicas in turn.
		return c.assigned == never || preferred != a.replica
	})
	return &part
}

// kindOfWorker identifies the reads or the writes of one load generator.
type kindOfWorker struct {
	worker int
	get    bool
}

// interval holds the acknowledgements of one replica that have one mean response time.
type interval struct {
	replica    smr.NodeID
	from       int64
	sum, count int64
}

// intervals returns the intervals in the order of their first acknowledgements.
func (r *recording) intervals() map[kindOfWorker][]interval {
	answered := slices.DeleteFunc(slices.Clone(r.commands), func(c command) bool { return c.warmUp || c.answered >= r.period })
	slices.SortStableFunc(answered, func(a, b command) int { return cmp.Compare(a.answerNumber, b.answerNumber) })
	all := map[kindOfWorker][]interval{}
	for _, c := range answered {
		kind, from := kindOfWorker{c.worker, c.get}, c.answered/intervalLength*intervalLength
		i := slices.IndexFunc(all[kind], func(v interval) bool { return v.replica == c.by && v.from == from })
		if i < 0 {
			i = len(all[kind])
			all[kind] = append(all[kind], interval{replica: c.by, from: from})
		}
		all[kind][i].sum += c.answered - c.due
		all[kind][i].count++
	}
	return all
}

// judge applies the manual's rule to the gaps of a recording.
type judge struct {
	*recording
	stretches []span
	limits    []int64 // by stretch
}

func (r *recording) newJudge() *judge {
	events := []int64{0}
	var at int64
	for _, phase := range r.cfg.Load() {
		events = append(events, at)
		at += int64(phase.For)
	}
	for _, f := range r.faults {
		events = append(events, f.from, f.to)
	}
	events = slices.DeleteFunc(events, func(t int64) bool { return t >= r.period })
	slices.Sort(events)
	events = append(slices.Compact(events), never)
	j := &judge{recording: r}
	intervals := r.intervals()
	for i := range len(events) - 1 {
		stretch := span{events[i], events[i+1]}
		j.stretches = append(j.stretches, stretch)
		j.limits = append(j.limits, r.limitIn(stretch, intervals))
	}
	return j
}

// medianOfMeans returns the lower median, or 0 without any interval.
func medianOfMeans(intervals []interval) int64 {
	var means []int64
	for _, v := range intervals {
		means = append(means, v.sum/v.count)
	}
	if means == nil {
		return 0
	}
	return slices.Sorted(slices.Values(means))[(len(means)-1)/2]
}

// typicalResponse returns the typical response time of one kind of command of one worker, at its slowest replica.
func (r *recording) typicalResponse(intervals []interval, stretch span) int64 {
	for _, choice := range []struct {
		within span
		least  int
	}{{stretch, 3}, {span{0, never}, 3}, {span{0, never}, 1}} {
		var medians []int64
		for _, node := range r.members() {
			own := slices.DeleteFunc(slices.Clone(intervals), func(v interval) bool { return v.replica != node || !choice.within.has(v.from) })
			if len(own) >= choice.least {
				medians = append(medians, medianOfMeans(own))
			}
		}
		if medians != nil {
			return slices.Max(medians)
		}
	}
	return 0
}

// responseAfterShortRun returns the shortest response time of an undisturbed run whose commands were all answered only
// in the cool-down, and otherwise 0.
func (r *recording) responseAfterShortRun() int64 {
	var times []int64
	for _, c := range r.offered() {
		if c.answered < r.period || c.answered == never {
			return 0
		}
		times = append(times, c.answered-c.due)
	}
	if times == nil || len(r.faults) > 0 || r.cfg.Cold {
		return 0
	}
	return slices.Min(times)
}

// limitIn returns the limit of all clients in a stretch.
func (r *recording) limitIn(stretch span, all map[kindOfWorker][]interval) (limit int64) {
	for worker := range max(len(r.run.Regions), 1) {
		limit = max(limit, limitFactor*r.ofWorker(worker).responseAfterShortRun())
	}
	metTimeout := true
	for _, intervals := range all {
		limit = max(limit, limitFactor*r.typicalResponse(intervals, stretch))
		first := slices.DeleteFunc(slices.Clone(intervals[:min(len(intervals), 3)]), func(v interval) bool {
			return len(r.faults) > 0 && v.from >= r.faults[0].from
		})
		metTimeout = metTimeout && medianOfMeans(first) <= int64(r.cfg.Timeout)
	}
	if metTimeout {
		limit = min(limit, int64(r.cfg.Timeout))
	}
	return max(limit, leastLimit)
}

// limitOf returns the measured limit of a gap.
func (j *judge) limitOf(g gap) (limit int64) {
	for i, stretch := range j.stretches {
		beginsInNext := i+1 < len(j.stretches) && j.stretches[i+1].has(g.from)
		if g.overlaps(stretch) || beginsInNext && g.from-stretch.to < j.limits[i]/limitFactor {
			limit = max(limit, j.limits[i])
		}
	}
	return limit
}

// stallAt returns the gap that the limit before the start of a fault makes an outage, or the zero gap.
func (j *judge) stallAt(start int64, gaps []gap) gap {
	earlier := j.limitOf(gap{span: span{max(start-1, 0), max(start, 1)}})
	for _, g := range gaps {
		if g.to <= start || min(g.to, j.period)-g.from <= earlier {
			continue
		}
		if g.from-start < j.limitOf(g) {
			return g
		}
		break
	}
	return gap{}
}

// interruptions returns the times in which an audience had no leader or no quorum. The recording does not show the
// leaders of groups or the proposer of Paxos, nor when a failed disk stops its replica, so some times are only possible.
func (j *judge) interruptions(a audience) (certain, possible []span) {
	if j.cfg.ReadMode == smr.ReadStale && a.reads {
		return nil, nil
	}
	blocks := func(f fault) bool { return f.removes() || f.action == "disk stall" }
	hasQuorum := func(t int64, matches func(fault) bool) bool {
		return slices.ContainsFunc(j.members(), func(n smr.NodeID) bool { return j.serves(n, j.inForce(t, matches)) })
	}
	stopsAtOnce := func(f fault) bool { return blocks(f) && f.action != "disk full" && f.action != "disk fail" }
	isSimple := j.cfg.Q1 == 0 && !slices.ContainsFunc(j.faults, func(f fault) bool { return blocks(f) != stopsAtOnce(f) })
	untilEnd := func(s span) span { // A fault that is never healed also covers the cool-down.
		if s.to >= j.period {
			s.to = never
		}
		return s
	}
	if j.cfg.Groups <= 1 {
		for _, e := range j.elections() {
			if e.cause != noFault {
				certain = append(certain, span{e.from, e.elected})
			}
		}
	}
	for _, f := range j.faults {
		hasOneRegion := a.worker != everyWorker || len(j.run.Regions) == 1
		if isSimple && hasOneRegion && slices.Contains(j.cutOffBy(f), j.run.Regions[max(a.worker, 0)].Name) {
			certain = append(certain, untilEnd(f.span))
		}
		switch {
		case !isSimple:
			possible = append(possible, span{f.from, never})
			continue
		case !hasQuorum(f.from, blocks):
			ends := j.changes(f.from, never)
			regained := ends[slices.IndexFunc(ends, func(t int64) bool { return hasQuorum(t, blocks) })]
			certain = append(certain, untilEnd(span{f.from, regained}))
		}
		tookOut := func(n smr.NodeID) bool {
			return !j.serves(n, []fault{f}) || j.inService(n, f.from-1) && !j.inService(n, f.from)
		}
		usesManyReplicas := j.run.Nearest && a.worker == everyWorker && a.replica == smr.None
		if !f.removes() || !slices.ContainsFunc(j.members(), tookOut) || usesManyReplicas {
			continue
		}
		stop, leader := untilEnd(f.span), smr.None
		for _, s := range j.steps {
			if s.is(smr.Elected) && s.at <= f.from {
				leader = s.node
			} else if s.is(smr.Elected) {
				stop.to = min(stop.to, s.at)
			}
		}
		if a.replica != smr.None {
			leader = a.replica
		} else if j.run.Nearest { // The drawn topologies have a replica in each region.
			leader = smr.NodeID(slices.Index(j.cfg.NodeRegions(), j.run.Regions[a.worker].Name) + 1)
		}
		hasOwnReplica := a.replica != smr.None || j.run.Nearest
		if leader == smr.None {
			possible = append(possible, stop)
		} else if tookOut(leader) || hasOwnReplica && tookOut(cmp.Or(j.lastToAnswer(a, f.from), leader)) {
			certain = append(certain, stop)
		}
	}
	return certain, possible
}

// cutOffBy returns the regions whose clients f has separated from all replicas that were in service.
func (r *recording) cutOffBy(f fault) (regions []string) {
	isCutOff := func(region string, t int64) bool {
		reachable := r.allInService(t)
		hadQuorum := len(reachable) > 0
		for _, active := range r.inForce(t, fault.removes) {
			reachable = slices.DeleteFunc(reachable, func(n smr.NodeID) bool { return slices.Contains(active.unreachable[region], n) })
		}
		return hadQuorum && len(reachable) == 0
	}
	for _, g := range r.run.Regions {
		if f.unreachable[g.Name] != nil && isCutOff(g.Name, f.from) && !isCutOff(g.Name, f.from-1) {
			regions = append(regions, g.Name)
		}
	}
	return regions
}

// lastToAnswer returns the replica that sent the last response to an audience before time t, or None.
func (j *judge) lastToAnswer(a audience, t int64) smr.NodeID {
	var last command
	for _, c := range j.seenBy(audience{a.worker, true, true, a.replica}).commands {
		if c.answered < t && j.logged(c) && (last.by == smr.None || c.answerNumber > last.answerNumber) {
			last = c
		}
	}
	return last.by
}

// verdict is what the reference knows of the gaps that an audience saw in one group.
type verdict struct {
	audience
	outages []gap
	stalls  map[gap]bool // the outages that only start slow service; true if one may also be an interruption
	// Each possible interruption can add one outage, which is at most as long as its longest gap.
	slack                       int64
	unfinished, mayBeUnfinished bool
	doubtful                    []gap // the gaps that such an interruption may have made outages
}

func (v verdict) total() (sum int64) {
	for _, g := range v.outages {
		sum += g.length()
	}
	return sum
}

func longestOverlapping(gaps []gap, t span) (longest gap) {
	for _, g := range gaps {
		if g.overlaps(t) && g.length() > longest.length() {
			longest = g
		}
	}
	return longest
}

// verdicts judges the gaps of every audience in every group.
func (r *recording) verdicts() (all []verdict) {
	if r.judged != nil {
		return r.judged
	}
	j := r.newJudge()
	for _, a := range r.audiences() {
		ofAllGroups := r.gapsOf(a)
		certain, possible := j.interruptions(a)
		for group := range max(r.cfg.Groups, 1) {
			gaps := slices.DeleteFunc(slices.Clone(ofAllGroups), func(g gap) bool { return g.group != group })
			all = append(all, j.verdictOn(a, gaps, certain, possible))
		}
	}
	r.judged = all
	return all
}

func (j *judge) verdictOn(a audience, gaps []gap, certain, possible []span) verdict {
	v := verdict{audience: a, stalls: map[gap]bool{}}
	interrupted := map[gap]bool{}
	for _, t := range certain {
		interrupted[longestOverlapping(gaps, t)] = true
	}
	stalls := map[gap]bool{}
	for _, f := range j.faults {
		stalls[j.stallAt(f.from, gaps)] = true
	}
	fixed := int64(j.cfg.OutageLimit)
	for _, g := range gaps {
		underLoad := min(g.to, j.period) - g.from
		hadStopped := interrupted[g] || underLoad > j.limitOf(g)
		byMeasuredRule := hadStopped || stalls[g]
		isOutage := byMeasuredRule && g.length() > fixed || fixed > 0 && underLoad > fixed
		mayBeInterrupted := slices.ContainsFunc(possible, g.overlaps)
		if isOutage && !hadStopped && (fixed == 0 || underLoad <= fixed) {
			v.stalls[g] = mayBeInterrupted
		}
		if isOutage {
			v.outages = append(v.outages, g)
		} else if mayBeInterrupted && g.length() > fixed {
			v.doubtful = append(v.doubtful, g)
		}
		v.unfinished = v.unfinished || g.unfinished && (isOutage || byMeasuredRule)
		v.mayBeUnfinished = v.mayBeUnfinished || g.unfinished && mayBeInterrupted
	}
	for _, t := range possible {
		v.slack += longestOverlapping(v.doubtful, t).length()
	}
	return v
}

// downtime returns the downtime of the worst-served part of an audience without the possible interruptions, and with them.
func (r *recording) downtime(whole audience) (least, most int64, mustBeBound, mayBeBound bool) {
	endsWithFault := slices.ContainsFunc(r.faults, func(f fault) bool { return f.to >= r.period || f.action == "clock jump" })
	parts := r.partsOf(whole)
	for _, v := range r.verdicts() {
		if !slices.Contains(parts, v.audience) {
			continue
		}
		least, most = max(least, v.total()), max(most, v.total()+v.slack)
		endsInGap, _ := r.endsInGap(v.audience)
		mustBeBound = mustBeBound || v.unfinished || endsWithFault && endsInGap
		mayBeBound = mayBeBound || mustBeBound || v.mayBeUnfinished
	}
	return least, most, mustBeBound, mayBeBound
}

// availability returns the share of the offered commands that were answered in time.
func (r *recording) availability(offered []command, endsInOutage bool) figure {
	f := figure{known: r.cfg.Rate > 0 && len(offered) > 0, tolerance: 1e-9}
	for _, c := range offered {
		deadline := c.due + int64(r.cfg.Timeout)
		switch {
		case c.answered == never:
			f.mustBeBound = f.mustBeBound || c.abandoned == never && deadline > r.end
		case r.ranksLast(c, endsInOutage):
			f.mustBeBound = f.mustBeBound || deadline >= r.period
		case c.answered <= deadline:
			f.value++
		}
	}
	f.value /= float64(len(offered))
	f.mayBeBound = f.mustBeBound
	return f
}
