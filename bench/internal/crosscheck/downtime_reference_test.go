package crosscheck

import (
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// This file recomputes downtime and availability from the times of single commands. It follows the sections "Outages",
// "The worst-served clients" and "Availability" of docs/reports/metrics.md, and uses no figure of the result.

const (
	intervalLength = int64(100e6)
	leastLimit     = int64(50e6)
	everyWorker    = -1
)

// audience is a set of clients.
type audience struct {
	worker        int // of their region, or everyWorker
	reads, writes bool
}

func (a audience) has(c command) bool {
	return (a.worker == everyWorker || a.worker == c.worker) && (c.get && a.reads || !c.get && a.writes)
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
		all = append(all, audience{worker, true, true})
		if r.hasReads {
			all = append(all, audience{worker, true, false})
		}
		if r.hasReads && r.hasWrites {
			all = append(all, audience{worker, false, true})
		}
	}
	return all
}

// seenBy returns the recording of an audience.
func (r *recording) seenBy(a audience) *recording {
	if a.worker != everyWorker {
		r = r.ofWorker(a.worker)
	}
	if a.reads != a.writes {
		r = r.only(a.reads)
	}
	return r
}

// intervalKey identifies the acknowledgements that have one mean response time.
type intervalKey struct {
	audience
	source int // one of several groups, or else the replica
	from   int64
}

// intervalMeans returns the mean response times of the smallest audiences.
func (r *recording) intervalMeans() map[intervalKey]int64 {
	sums, counts := map[intervalKey]int64{}, map[intervalKey]int64{}
	for _, c := range r.commands {
		if c.answered >= 0 && c.answered < r.period && !c.warmUp {
			key := intervalKey{audience{c.worker, c.get, !c.get}, c.group, c.answered / intervalLength * intervalLength}
			if r.cfg.Groups <= 1 {
				key.source = int(c.by)
			}
			sums[key] += c.answered - c.due
			counts[key]++
		}
	}
	for key := range sums {
		sums[key] /= counts[key]
	}
	return sums
}

// judge applies the manual's rule to the gaps of a recording.
type judge struct {
	*recording
	means  map[intervalKey]int64
	events []int64
	limits map[intervalKey]int64 // by group and by the start of a stretch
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
	return &judge{r, r.intervalMeans(), events, map[intervalKey]int64{}}
}

// slowest returns the highest mean of each interval that starts within a time, among the selected clients.
func (j *judge) slowest(within span, selected func(intervalKey) bool) (means []int64) {
	highest := map[int64]int64{}
	for key, mean := range j.means {
		if within.has(key.from) && selected(key) {
			highest[key.from] = max(highest[key.from], mean)
		}
	}
	for _, from := range slices.Sorted(maps.Keys(highest)) {
		means = append(means, highest[from])
	}
	return means
}

// firstMedian returns the median of the first list that is not empty, or 0.
func firstMedian(candidates ...[]int64) int64 {
	for _, means := range candidates {
		if len(means) > 0 {
			return slices.Sorted(slices.Values(means))[(len(means)-1)/2]
		}
	}
	return 0
}

// ownLimit returns the limit of the readers or the writers of one region and group, in the stretch around a time.
func (j *judge) ownLimit(a audience, group int, t int64) int64 {
	stretch := span{0, never}
	for _, event := range j.events {
		if event <= t {
			stretch.from = event
		} else {
			stretch.to = min(stretch.to, event)
		}
	}
	if limit, known := j.limits[intervalKey{a, group, stretch.from}]; known {
		return limit
	}
	anyone := func(intervalKey) bool { return true }
	own := func(key intervalKey) bool { return key.audience == a }
	enough := func(means []int64) []int64 {
		if len(means) < 3 {
			return nil
		}
		return means
	}
	sources := []int{group}
	if j.cfg.Groups <= 1 {
		sources = nil
		for _, node := range j.members() {
			sources = append(sources, int(node))
		}
	}
	var ofGroup []int64
	for _, source := range sources {
		means := enough(j.slowest(stretch, func(key intervalKey) bool { return own(key) && key.source == source }))
		if means != nil && firstMedian(means) >= firstMedian(ofGroup) {
			ofGroup = means
		}
	}
	whole, early := span{0, never}, span{0, never}
	limit := 3 * firstMedian(ofGroup, enough(j.slowest(stretch, own)), j.slowest(whole, own), j.slowest(whole, anyone))
	if len(j.faults) > 0 {
		early.to = j.faults[0].from
	}
	firstThree := func(means []int64) []int64 { return means[:min(len(means), 3)] }
	atStart := firstMedian(firstThree(j.slowest(early, own)), firstThree(j.slowest(early, anyone)))
	if timeout := int64(j.cfg.Timeout); atStart <= timeout {
		limit = min(limit, timeout)
	}
	limit = max(limit, leastLimit)
	j.limits[intervalKey{a, group, stretch.from}] = limit
	return limit
}

// limitAt returns the limit of the slowest clients of an audience.
func (j *judge) limitAt(a audience, group int, t int64) (limit int64) {
	for worker := range max(len(j.run.Regions), 1) {
		for _, get := range []bool{true, false} {
			exists := get && j.hasReads || !get && (j.hasWrites || !j.hasReads)
			if exists && a.has(command{worker: worker, get: get}) {
				limit = max(limit, j.ownLimit(audience{worker, get, !get}, group, t))
			}
		}
	}
	return limit
}

func (j *judge) exceedsMeasuredLimit(a audience, g gap) bool {
	limit := max(j.limitAt(a, g.group, g.from), j.limitAt(a, g.group, g.to-1))
	var stretchBegan int64
	for _, event := range j.events {
		if event <= g.from {
			stretchBegan = event
		}
	}
	if earlier := j.limitAt(a, g.group, max(stretchBegan-1, 0)); g.from-stretchBegan < earlier/3 {
		limit = max(limit, earlier)
	}
	return g.length() > limit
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
		if !f.removes() || !slices.ContainsFunc(j.members(), tookOut) || j.run.Nearest && a.worker == everyWorker {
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
		if j.run.Nearest { // The drawn topologies have a replica in each region.
			leader = smr.NodeID(slices.Index(j.cfg.NodeRegions(), j.run.Regions[a.worker].Name) + 1)
		}
		if leader == smr.None {
			possible = append(possible, stop)
		} else if tookOut(leader) {
			certain = append(certain, stop)
		}
	}
	return certain, possible
}

// verdict is what the reference knows of the gaps that an audience saw in one group.
type verdict struct {
	audience
	outages []gap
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
		ofAllGroups := r.seenBy(a).gaps()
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
	v := verdict{audience: a}
	interrupted := map[gap]bool{}
	for _, t := range certain {
		interrupted[longestOverlapping(gaps, t)] = true
	}
	fixed := int64(j.cfg.OutageLimit)
	for _, g := range gaps {
		byMeasuredRule := interrupted[g] || j.exceedsMeasuredLimit(a, g)
		isOutage := fixed == 0 && byMeasuredRule || fixed > 0 && g.length() > fixed
		mayBeInterrupted := slices.ContainsFunc(possible, g.overlaps)
		if isOutage {
			v.outages = append(v.outages, g)
		} else if fixed == 0 && mayBeInterrupted {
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

// downtime returns the downtime of the worst-served clients without the possible interruptions, and with them.
func (r *recording) downtime() (least, most int64, atLeast bool) {
	atLeast = r.endsInOutage(true, false)
	for _, v := range r.verdicts() {
		least, most = max(least, v.total()), max(most, v.total()+v.slack)
		atLeast = atLeast || v.unfinished
	}
	return least, most, atLeast
}

// availability returns the share of the offered commands that were answered in time.
func (r *recording) availability() figure {
	offered, endsInOutage := r.offered(), r.endsInOutage(true, false)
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
