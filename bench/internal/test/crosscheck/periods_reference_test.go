package crosscheck

import (
	"cmp"
	"fmt"
	"slices"
)

// This file recomputes the periods from the definitions in docs/reports/metrics.md. It must not import any
// package of consbench.

// piece is the time between two consecutive boundaries of periods.
type piece struct {
	span
	outage, overload bool
	outageFrom       int64 // the start of that outage
	after            bool  // no boundary but those of overloads follows its start
}

// schedule is what the configuration says about the periods.
type schedule struct {
	phases  []span
	repeats map[int]bool   // by the number of a fault
	names   map[int]string // likewise; the occurrences of a repeating fault have the same name

	unqueued int64 // with a recorded load, the longest response time without a queue; otherwise 0
	varies   bool  // a recorded load has more than one rate
}

// scheduledTimes returns the starts of the phases, and the starts and ends of the faults that include selects.
func (r *recording) scheduledTimes(s schedule, include func(fault) bool) (times []int64) {
	for _, phase := range s.phases {
		times = append(times, phase.from)
	}
	for _, f := range r.faults {
		if include(f) {
			times = append(times, f.from, f.to)
		}
	}
	return slices.DeleteFunc(times, func(t int64) bool { return t >= r.period })
}

// between reports whether one of times lies in [from, to).
func between(times []int64, from, to int64) bool {
	return slices.ContainsFunc(times, func(t int64) bool { return from <= t && t < to })
}

func (s span) length() int64            { return s.to - s.from }
func (s span) has(t int64) bool         { return s.from <= t && t < s.to }
func (s span) overlaps(other span) bool { return s.from < other.to && other.from < s.to }

// shortestResponse returns the shortest response time of all clients, or 0.
func (r *recording) shortestResponse() int64 {
	shortest := never
	for _, shift := range r.shifts() {
		shortest = min(shortest, shift)
	}
	return shortest % never
}

// periodOutages returns the gaps that count as outages. Those of different groups may overlap.
func (r *recording) periodOutages(scheduled []int64) (outages []span) {
	gaps := r.gaps()
	if r.hasReads && r.hasWrites {
		gaps = r.only(false).gaps()
	}
	slices.SortStableFunc(gaps, func(a, b gap) int { return cmp.Compare(b.length(), a.length()) })
	least := min(int64(r.cfg.ElectionMin)/2, 100e6)
	liesWithin := func(g gap, selected func(gap) bool) bool {
		contains := func(other gap) bool {
			return other.span != g.span && other.from <= g.from && g.to <= other.to && selected(other)
		}
		return slices.ContainsFunc(gaps, contains)
	}
	isNested := func(g gap) bool { return liesWithin(g, func(gap) bool { return true }) }
	for _, g := range gaps {
		if g.length() < least {
			break
		}
		if !r.isOutage(g) || liesWithin(g, r.isOutage) {
			continue
		}
		standsOutAt := func(t int64) bool {
			var longest []span // of the gaps that end between the same two scheduled times as t
			for _, other := range gaps {
				sameInterval := !between(scheduled, min(t, other.to), max(t, other.to))
				if len(longest) < 4 && sameInterval && !slices.ContainsFunc(longest, other.overlaps) && !isNested(other) {
					longest = append(longest, other.span)
				}
			}
			return len(longest) < 4 || g.length() > 2*longest[3].length()
		}
		if standsOutAt(g.from) && standsOutAt(g.to) {
			outages = append(outages, g.span)
		}
	}
	return outages
}

// overloads returns the times in which the cluster was behind a recorded load.
func (r *recording) overloads(s schedule, outages []span) (all []span) {
	const slot = 100e6
	hasWrites := slices.ContainsFunc(r.offered(), func(c command) bool { return !c.get })
	waits := map[int64][]int64{} // by the start of the slot
	for _, c := range r.offered() {
		if c.get != hasWrites {
			waits[c.due/slot*slot] = append(waits[c.due/slot*slot], r.stoppedWaiting(c)-c.due)
		}
	}
	var queued []span
	for from := int64(0); from < r.period && s.varies; from += slot {
		if w := slices.Sorted(slices.Values(waits[from])); len(w) > 0 && w[(len(w)-1)/2] > s.unqueued {
			queued = append(queued, span{from, from + slot + w[(len(w)-1)/2]})
		}
	}
	for len(queued) > 0 {
		first, whole, grew := queued[0], queued[0], false
		for ; len(queued) > 0 && queued[0].from <= whole.to; queued = queued[1:] {
			q := queued[0]
			explains := func(o span) bool { return o.overlaps(q) && len(r.faults) > 0 && o.to > r.faults[0].from }
			grew = grew || q.length()-first.length() > s.unqueued && !slices.ContainsFunc(outages, explains)
			whole.to = max(whole.to, q.to)
		}
		if grew && whole.length() >= 500e6 {
			all = append(all, whole)
		}
	}
	return all
}

// pieces divides the measured period, and also returns its overloads.
func (r *recording) pieces(s schedule) (all []piece, overloads []span) {
	times := append(r.scheduledTimes(s, func(fault) bool { return true }), 0)
	outages := r.periodOutages(times)
	for changed := true; changed; { // Extend each outage over those that it overlaps.
		changed = false
		for i, a := range outages {
			for _, b := range outages {
				if joined := (span{min(a.from, b.from), max(a.to, b.to)}); a.overlaps(b) && joined != a {
					outages[i], a, changed = joined, joined, true
				}
			}
		}
	}
	for _, o := range outages {
		times = append(times, min(o.to, r.period))
	}
	others := slices.Clone(times)
	overloads = r.overloads(s, outages)
	for _, o := range overloads {
		times = append(times, o.from, min(o.to, r.period))
	}
	times = slices.Compact(slices.Sorted(slices.Values(append(times, r.period))))
	for i, to := range times[1:] {
		p := piece{span: span{times[i], to}, after: !between(others, times[i]+1, r.period)}
		p.overload = slices.ContainsFunc(overloads, p.overlaps)
		for _, o := range outages {
			covered := min(o.to, p.to) - max(o.from, p.from)
			if o.to == p.to || 2*covered > p.length() {
				p.outage, p.outageFrom = true, o.from
			}
		}
		all = append(all, p)
	}
	return all, overloads
}

// periods returns the pieces of each row of the report.
func (r *recording) periods(s schedule) (rows [][]piece) {
	pieces, overloads := r.pieces(s)
	traceIsDivided := s.unqueued > 0 && (len(pieces) > 1 || len(overloads) > 0)
	if len(s.phases)+len(r.faults) == 0 && !traceIsDivided {
		return nil
	}
	once := r.scheduledTimes(s, func(f fault) bool { return !s.repeats[f.number] })
	if len(r.faults) > 0 {
		once = append(once, r.faults[0].from)
	}
	if len(overloads) <= 4 {
		for _, o := range overloads {
			once = append(once, o.from, o.to)
		}
	}
	inForce := func(p piece) (names []string) {
		for _, f := range r.faults {
			if f.has(p.from) {
				names = append(names, s.names[f.number])
			}
		}
		return slices.Sorted(slices.Values(names))
	}
	for _, p := range pieces {
		row := slices.IndexFunc(rows, func(row []piece) bool {
			first := row[0]
			sameState := first.outage == p.outage && first.overload == p.overload
			return sameState && slices.Equal(inForce(first), inForce(p)) && !between(once, first.from+1, p.from+1)
		})
		if row < 0 || p.to == r.period {
			rows = append(rows, []piece{p})
		} else {
			rows[row] = append(rows[row], p)
		}
	}
	return rows
}

// namedPeriods returns the time that each name of a period selects.
func (r *recording) namedPeriods(s schedule, rows [][]piece) map[string][]piece {
	named := map[string][]piece{}
	if len(r.faults) > 0 && r.faults[0].from > 0 {
		named["before"] = []piece{{span: span{0, r.faults[0].from}}}
	}
	for i, phase := range s.phases {
		named[fmt.Sprint("phase", i+1)] = []piece{{span: phase}}
	}
	for _, p := range slices.Concat(rows...) {
		if p.after && len(s.phases)+len(r.faults) > 0 {
			named["after"] = append(named["after"], p)
		}
		if slices.ContainsFunc(r.faults, func(f fault) bool { return f.has(p.from) && f.to < r.period }) {
			named["during"] = append(named["during"], p)
		}
	}
	return named
}

// membership reports whether a command or a proposal that was in flight for some time belongs to one of some pieces.
type membership func(inFlight span, pieces []piece) bool

// onsets returns the time from the onset of each outage of any audience to its end.
func (r *recording) onsets() (all []span) {
	j := r.newJudge()
	for _, a := range r.audiences() {
		outages := r.outagesOf(a)
		for _, g := range outages {
			contains := func(other gap) bool { return other.span != g.span && other.from <= g.from && g.to <= other.to }
			if slices.ContainsFunc(outages, contains) {
				continue
			}
			onset := g.from + min(g.length()/2, j.limitOf(g))
			for _, f := range slices.Backward(r.faults) {
				inForce := f.has(g.from+g.length()/2) || f.to >= r.period && f.from <= g.from+g.length()/2
				if inForce && slices.Contains(r.run.Faults[f.index].CutOff, r.clientsOf(a).Region) {
					onset = max(g.from, f.from)
				}
			}
			all = append(all, span{onset, g.to})
		}
	}
	return all
}

// membership follows a command through the pieces that begin while it is in flight.
func (r *recording) membership(s schedule) membership {
	all, _ := r.pieces(s)
	outages := r.onsets()
	return func(inFlight span, pieces []piece) bool {
		onset := never
		for _, o := range outages {
			if inFlight.from < o.to && o.to <= inFlight.to {
				onset = min(onset, o.from)
			}
		}
		var home piece
		for _, p := range all {
			if p.has(inFlight.from) {
				home = p
			} else if inFlight.has(p.from) && !home.outage {
				faultBegins := slices.ContainsFunc(r.faults, func(f fault) bool { return f.from == p.from })
				otherPhase := slices.ContainsFunc(s.phases, func(phase span) bool { return phase.has(p.from) != phase.has(inFlight.from) })
				followsFault := len(r.faults) > 0 && r.faults[0].from <= p.from
				if p.outage && followsFault && p.outageFrom <= onset || faultBegins && !otherPhase && p.from <= onset {
					home = p
				}
			}
		}
		return slices.ContainsFunc(pieces, func(p piece) bool { return p.has(home.from) })
	}
}

// periodFigures returns the clients' figures for some pieces.
func (r *recording) periodFigures(pieces []piece, belongs membership) figures {
	in := func(t int64) bool { return slices.ContainsFunc(pieces, func(p piece) bool { return p.has(t) }) }
	due := slices.DeleteFunc(r.offered(), func(c command) bool { return !belongs(span{c.due, r.stoppedWaiting(c)}, pieces) })
	endsInOutage := map[bool]bool{true: r.endsInOutage(true), false: r.endsInOutage(false)}
	acknowledged, samples := 0, map[string][]sample{}
	for _, c := range due {
		if c.answered != never {
			acknowledged++
		}
		s := sample{r.stoppedWaiting(c) - c.due, r.ranksLast(c, endsInOutage[c.get])}
		samples["response"] = append(samples["response"], s)
		if c.get {
			samples["read"] = append(samples["read"], s)
		} else if r.hasReads {
			samples["write"] = append(samples["write"], s)
		}
	}
	all := figures{"offered": exactly(len(due)), "acknowledged": exactly(acknowledged)}
	for _, latency := range []string{"response", "read", "write"} {
		all.summarizeRanked(latency, samples[latency])
	}

	shifts := map[bool]map[int]int64{true: r.only(true).shifts(), false: r.only(false).shifts()}
	completed := 0
	for _, c := range r.offered() {
		shift := shifts[c.get][c.worker]
		if shift <= c.answered && c.answered < r.period+shift && in(min(c.answered, r.period-1)) {
			completed++
		}
	}
	shortest, window := r.shortestResponse(), int64(0)
	for _, p := range pieces {
		if p.to == r.period {
			p.to += shortest
		}
		window += max(p.to-max(p.from, shortest), 0)
	}
	all["throughput"] = figure{value: float64(completed) / (float64(window) / 1e9), known: window > 0, tolerance: 1e-9}
	return all
}
