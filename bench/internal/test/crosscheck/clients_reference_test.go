package crosscheck

import (
	"cmp"
	"slices"
	"strings"
)

// This file recomputes the figures of the clients from the definitions in docs/reports/metrics.md. It must
// not import any package of consbench.

// figure is the value of a metric according to the reference.
type figure struct {
	value     float64
	known     bool
	tolerance float64 // relative
	// A figure is a lower bound if something that did not finish could have raised it. Within the
	// precision of a histogram, consbench may not be able to tell, and then it must assume so.
	mustBeBound, mayBeBound bool
}

func exactly[N int | int64 | float64](v N) figure { return figure{value: float64(v), known: true} }

// figures maps the names of metrics to their values.
type figures map[string]figure

// sample is a duration. If it is unfinished, the true duration is longer.
type sample struct {
	value      int64
	unfinished bool
}

// histogramPrecision is the relative error of "accurate to 3 digits".
const histogramPrecision = 1e-3

// quantile returns the value of rank ceil(n * perMyriad / 10000) among sorted samples. It is a lower
// bound if it would be higher had the unfinished samples taken forever.
func quantile(sorted []sample, perMyriad int, precision float64) figure {
	rank := max(1, (len(sorted)*perMyriad+9999)/10000)
	f := exactly(sorted[rank-1].value)
	f.tolerance = precision
	finished := 0
	for _, s := range sorted {
		if !s.unfinished && float64(s.value) <= f.value {
			finished++
		}
		if s.unfinished && float64(s.value) <= f.value*(1+3*precision) {
			f.mayBeBound = true
		}
	}
	f.mustBeBound = finished < rank
	return f
}

// summarize adds the minimum, mean, maximum and quantiles of samples, with names that start with
// prefix. A quantile is blank if fewer than ten samples lie above it.
func (all figures) summarize(prefix string, samples []sample, quantiles map[string]int, precision float64) {
	all[prefix+".min"], all[prefix+".mean"], all[prefix+".max"] = figure{}, figure{}, figure{}
	for name := range quantiles {
		all[prefix+name] = figure{}
	}
	if len(samples) == 0 {
		return
	}
	slices.SortFunc(samples, func(a, b sample) int { return cmp.Compare(a.value, b.value) })
	sum, unfinished := 0.0, false
	for _, s := range samples {
		sum += float64(s.value)
		unfinished = unfinished || s.unfinished
	}
	lowest := quantile(samples, 0, precision)
	lowest.tolerance = 0
	all[prefix+".min"] = lowest
	all[prefix+".mean"] = figure{value: sum / float64(len(samples)), known: true, tolerance: 1e-9, mustBeBound: unfinished, mayBeBound: unfinished}
	all[prefix+".max"] = figure{value: float64(samples[len(samples)-1].value), known: true, mustBeBound: unfinished, mayBeBound: unfinished}
	for name, q := range quantiles {
		if len(samples)*(10000-q) >= 10*10000 {
			all[prefix+name] = quantile(samples, q, precision)
		}
	}
}

var latencyQuantiles = map[string]int{".p50": 5000, ".p90": 9000, ".p95": 9500, ".p99": 9900, ".p99.9": 9990, ".p99.99": 9999}

// offered returns the commands that were due in the measured period.
func (r *recording) offered() []command {
	return slices.DeleteFunc(slices.Clone(r.commands), func(c command) bool { return c.warmUp || c.due >= r.period })
}

// stoppedWaiting returns when the client of c stopped waiting for it.
func (r *recording) stoppedWaiting(c command) int64 { return min(c.answered, c.abandoned, r.end) }

// endsInOutage reports whether a fault was in force at the end of the period, and an outage of all commands, of one
// region or of one of the given kinds was unfinished. true stands for the reads.
func (r *recording) endsInOutage(kinds ...bool) bool {
	inForce := func(f fault) bool { return f.to >= r.period || f.action == "clock jump" }
	ofKind := func(gets bool) bool {
		longest := r.only(gets).longestGap() // It is unknown if the run has no command of that kind.
		return r.hasReads && longest.known && longest.mustBeBound
	}
	ofRegion := func(v verdict) bool {
		concernsKinds := v.reads && slices.Contains(kinds, true) || v.writes && slices.Contains(kinds, false)
		// Only the result can tell whether a possible interruption was one.
		wasInterruption := r.run.Downtime != nil && r.run.Downtime.AtLeast
		if r.hasReads && len(kinds) == 1 { // The other kind alone can make the downtime a bound.
			own := r.run.Latency.Write
			if kinds[0] {
				own = r.run.Latency.Read
			}
			wasInterruption = own != nil && own.RankedLast > own.Unanswered
		}
		return concernsKinds && (v.unfinished || v.mayBeUnfinished && wasInterruption)
	}
	isUnfinished := r.longestGap().mustBeBound || slices.ContainsFunc(kinds, ofKind) || slices.ContainsFunc(r.verdicts(), ofRegion)
	return slices.ContainsFunc(r.faults, inForce) && isUnfinished
}

// ofWorker returns the recording without the commands of the other workers.
func (r *recording) ofWorker(worker int) *recording {
	part := *r
	part.commands = slices.DeleteFunc(slices.Clone(r.commands), func(k command) bool { return k.worker != worker })
	return &part
}

// ranksLast reports whether c was unanswered, or waited in an unfinished outage.
func (r *recording) ranksLast(c command, endsInOutage bool) bool {
	return c.answered == never || endsInOutage && c.answered >= r.period
}

// summarizeRanked is like summarize, but the unfinished samples rank above all others.
func (all figures) summarizeRanked(prefix string, samples []sample) {
	var longest int64
	for _, s := range samples {
		if !s.unfinished {
			longest = max(longest, s.value)
		}
	}
	raised := false
	for i, s := range samples {
		if s.unfinished && s.value < longest {
			samples[i].value, raised = longest, true
		}
	}
	all.summarize(prefix, samples, latencyQuantiles, histogramPrecision)
	for name, f := range all {
		if strings.HasPrefix(name, prefix+".") {
			f.mayBeBound = f.mustBeBound // The ranks are exact.
			if raised && name == prefix+".mean" {
				f.tolerance = histogramPrecision
			}
			all[name] = f
		}
	}
}

// latencies returns the response and service times of the offered commands.
func (r *recording) latencies(offered []command, endsInOutage bool) figures {
	var response, service []sample
	for _, c := range offered {
		response = append(response, sample{r.stoppedWaiting(c) - c.due, r.ranksLast(c, endsInOutage)})
		if c.sent != never {
			service = append(service, sample{r.stoppedWaiting(c) - c.sent, r.ranksLast(c, endsInOutage)})
		}
	}
	all := figures{}
	all.summarizeRanked("response", response)
	all.summarizeRanked("service", service)
	return all
}

// counts returns the number of offered commands with each outcome.
func (r *recording) counts() figures {
	n := map[string]int{"offered": 0, "acknowledged": 0, "refused": 0, "timed_out": 0, "unknown": 0, "late": 0, "retried": 0}
	for _, c := range r.offered() {
		n["offered"]++
		n["retried"] += max(0, c.attempts-1)
		switch {
		case c.answered != never:
			n["acknowledged"]++
			if c.answered-c.due > int64(r.cfg.Timeout) {
				n["late"]++
			}
		case c.sent == never:
			n["timed_out"]++
		case c.rejected && c.abandoned == never:
			n["refused"]++
		default:
			n["unknown"]++
		}
	}
	all := figures{}
	for name, count := range n {
		all[name] = exactly(count)
	}
	return all
}

// shifts returns, for each load generator, the shortest response time that it saw before the
// measured period ended. A generator that saw no response has no entry.
func (r *recording) shifts() map[int]int64 {
	shortest := map[int]int64{}
	for _, c := range r.commands {
		if old, ok := shortest[c.worker]; c.answered < r.period && (!ok || c.answered-c.due < old) {
			shortest[c.worker] = c.answered - c.due
		}
	}
	return shortest
}

// rates returns the throughput and the goodput. Reads and writes each have their own shift.
func (r *recording) rates() figures {
	shifts := map[bool]map[int]int64{true: r.only(true).shifts(), false: r.only(false).shifts()}
	all, good := 0, 0
	for _, c := range r.offered() {
		if shift := shifts[c.get][c.worker]; shift <= c.answered && c.answered < r.period+shift {
			all++
			if c.answered-c.due <= int64(r.cfg.Timeout) {
				good++
			}
		}
	}
	seconds := float64(r.period) / 1e9
	return figures{
		"throughput": {value: float64(all) / seconds, known: true, tolerance: 1e-9},
		"goodput":    {value: float64(good) / seconds, known: true, tolerance: 1e-9},
	}
}

// span is an interval of time.
type span struct{ from, to int64 }

// outages returns the intervals in which a client was waiting but no command was acknowledged.
func (r *recording) outages() []span {
	type change struct {
		at           int64
		waiting      int
		acknowledged bool
	}
	var changes []change
	for _, c := range r.offered() {
		since := c.due
		if r.allReplicas != nil { // A command has no replica until a client takes it.
			since = c.assigned
		}
		changes = append(changes, change{since, +1, false}, change{r.stoppedWaiting(c), -1, c.answered != never})
	}
	for _, s := range r.backlog {
		changes = append(changes, change{s.from, +1, false}, change{s.to, -1, false})
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	var out []span
	waiting, since := 0, int64(0)
	for _, c := range changes {
		if waiting == 0 {
			since = c.at
		}
		if waiting += c.waiting; c.acknowledged || waiting == 0 {
			if since < c.at {
				out = append(out, span{since, c.at})
			}
			since = c.at
		}
	}
	return out
}

// outagesOfGroups returns the outages of each group, in the order of their starts.
func (r *recording) outagesOfGroups() (all []gap) {
	for group := range max(r.cfg.Groups, 1) {
		part := *r
		part.commands = slices.DeleteFunc(slices.Clone(r.commands), func(c command) bool { return c.group != group })
		for _, o := range part.outages() {
			all = append(all, gap{span: o, group: group})
		}
	}
	slices.SortStableFunc(all, func(a, b gap) int { return cmp.Compare(a.from, b.from) })
	return all
}

// slowestNode returns the highest of the nodes' shortest response times.
func (r *recording) slowestNode() (slowest int64) {
	for _, node := range r.members() {
		shortest := never
		for _, c := range r.commands {
			if c.by == node && c.answered < r.period {
				shortest = min(shortest, c.answered-c.due)
			}
		}
		if shortest != never {
			slowest = max(slowest, shortest)
		}
	}
	return slowest
}

// asOneGroup returns the recording as if all commands had gone to the same group.
func (r *recording) asOneGroup() *recording {
	one := *r
	one.commands = slices.Clone(r.commands)
	for i := range one.commands {
		one.commands[i].group = 0
	}
	return &one
}

// gap is an outage as it counts towards unavailability.
type gap struct {
	span
	group      int
	unfinished bool
}

// gaps returns the outages, with the rules for the two ends of the measured period applied.
func (r *recording) gaps() (out []gap) {
	shortest, firstAnswer := never, never
	for _, s := range cmp.Or(r.allReplicas, r).shifts() {
		shortest = min(shortest, s)
	}
	for _, c := range r.offered() {
		firstAnswer = min(firstAnswer, c.answered)
	}
	from, to := shortest, min(r.period+shortest, r.end)
	if firstAnswer >= r.period {
		from, to = 0, r.period
	}
	if r.cfg.Cold || firstAnswer > int64(r.cfg.ElectionMax) {
		from = 0
	}
	latestFault, inForce := -never, false
	for _, f := range r.faults {
		if f.from < firstAnswer {
			from = 0
		}
		latestFault, inForce = f.from, inForce || f.to >= r.period || f.action == "clock jump"
	}
	if slowest := r.slowestNode(); r.cfg.Groups > 1 && r.cfg.Topology != "" && from > 0 {
		beforeFaults := len(r.faults) == 0 || slowest <= r.faults[0].from
		if beforeFaults && slowest < r.period && slowest <= int64(r.cfg.ElectionMax) {
			from = slowest
		}
	}
	outages := r.outagesOfGroups()
	for i := range outages {
		outages[i].from = max(outages[i].from, from)
	}
	// lastOutage returns the longest outage that is open at the end of the period, if nothing after limit counts. It also
	// reports whether that one is too long for an ordinary gap.
	lastOutage := func(limit int64) (last span, long bool) {
		for _, o := range outages {
			if o.to = min(o.to, limit); o.from < r.period && r.period <= o.to && o.to-o.from > last.to-last.from {
				last = o.span
			}
		}
		usual := 2 * shortest
		for _, o := range outages {
			if o.to = min(o.to, limit); latestFault >= last.from || o.to <= latestFault || o.from >= last.from {
				continue
			}
			if last.from-o.from < o.from-latestFault { // It starts in the second half of the time between them.
				o.to = min(o.to, last.from)
			}
			usual = max(usual, o.to-o.from)
		}
		return last, last.to-last.from > usual
	}
	last, long := lastOutage(never)
	underLoad, longUnderLoad := lastOutage(to)
	cutOff := firstAnswer >= r.period || last.to == r.end
	unfinished := cutOff || inForce && long && (longUnderLoad || latestFault >= underLoad.from)
	if !cutOff && !(inForce && long) {
		to = max(to, last.to)
	}
	for _, o := range outages {
		g := gap{span{o.from, min(o.to, to)}, o.group, unfinished && o.span == last}
		if g.from < g.to {
			out = append(out, g)
		}
	}
	return out
}

// longestGap returns the length of the longest gap of all clients in r together.
func (r *recording) longestGap() figure {
	f := figure{known: len(r.offered()) > 0}
	for _, g := range r.gaps() {
		f.value = max(f.value, float64(g.to-g.from))
		f.mustBeBound = f.mustBeBound || g.unfinished
	}
	f.mayBeBound = f.mustBeBound
	return f
}
