package client

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// GroupStats describes the measured commands of one of several consensus groups. An
// unanswered command counts with the time that it had waited.
type GroupStats struct {
	Commands, Unanswered uint64
	Total                float64 // the sum of the response times, in nanoseconds
	Longest              smr.Time

	// The first and the last time in the measured period at which a request found no free session, or 0.
	FirstFull, LastFull smr.Time
}

func (s *GroupStats) add(response smr.Time, n int) {
	s.Commands += uint64(n)
	s.Total += float64(response * smr.Time(n))
	s.Longest = max(s.Longest, response)
}

func (s *GroupStats) giveUp(now, intended smr.Time) {
	s.add(max(now-intended, 0), 1)
	s.Unanswered++
}

// openGap is the current gap in the acknowledgements of a group, for one class of requests.
type openGap struct {
	requests int // those that are queued or in a slot
	since    smr.Time
	shortest smr.Time // the shortest response time before this gap, or 0
}

// The classes of requests, in the order of [availabilities].
const (
	allRequests = iota
	readRequests
	writeRequests
	requestClasses
)

// availabilities returns the record of each class that has one. kinds may be nil.
func availabilities(all *measure.Availability, kinds *Kinds) []*measure.Availability {
	if kinds == nil {
		return []*measure.Availability{all}
	}
	return []*measure.Availability{all, kinds.Read.Gaps, kinds.Write.Gaps}
}

// classOf returns the class to which a request belongs besides allRequests.
func classOf(get bool) int {
	if get {
		return readRequests
	}
	return writeRequests
}

// classesOf returns both classes to which a request belongs.
func classesOf(get bool) [2]int { return [...]int{allRequests, classOf(get)} }

// asked records n new requests that were due at intended.
func (g *group) asked(get bool, n int, intended smr.Time) {
	if n == 0 {
		return // intended is Never before the load starts.
	}
	for _, class := range classesOf(get) {
		gap := &g.gaps[class]
		if gap.requests == 0 {
			gap.since = max(gap.since, intended)
			if class < len(g.shared) {
				g.shared[class].join(gap.since)
			}
		}
		gap.requests += n
	}
}

// answered records that n requests of g were acknowledged. The last of them was due at intended.
func (w *Worker) answered(g *group, now, intended smr.Time, get bool, n int) {
	for _, class := range classesOf(get) {
		gap := &g.gaps[class]
		gap.requests -= n
		w.endGap(g, class, now, true)
		if gap.shortest == 0 || now-intended < gap.shortest {
			gap.shortest = now - intended
		}
	}
}

// endGap records the current gap of a class in g, and starts the next one.
func (w *Worker) endGap(g *group, class int, now smr.Time, acknowledged bool) {
	from := w.Measured.From()
	record := func(in *measure.GroupGaps, gap measure.Gap) {
		gap = measure.Gap{From: gap.From - from, To: gap.To - from}
		in.Add(gap)
		in.Keep(measure.GroupGap{Gap: gap, Group: uint32(g.number)}, w.ordinaryGap(g.gaps[class].shortest))
	}
	if now >= from && class < len(w.classGaps) {
		record(&w.classGaps[class].OfGroups, measure.Gap{From: g.gaps[class].since, To: now})
	}
	g.gaps[class].since = now
	if class >= len(g.shared) {
		return
	}
	gap, ended := g.shared[class].answer(now, acknowledged, g.gaps[class].requests == 0)
	if ended && now >= from {
		record(&w.classGaps[class].Shared, gap)
	}
}

// ordinaryGap returns a length that is below the limit of an outage for a group with the given shortest response time.
// Across regions, almost every command would otherwise leave a gap that must be kept.
func (w *Worker) ordinaryGap(shortest smr.Time) smr.Time {
	return max(w.OutageLimit, min(2*shortest, w.HighestOutageLimit))
}

// countInGroup adds the responses of w.streak to the statistics of g.
func (w *Worker) countInGroup(g *group, now smr.Time, due []measure.Batch) {
	n := 0
	for _, d := range due {
		n += d.N
		if w.streak.measured {
			g.stats.add(now-d.Start, d.N)
		}
	}
	w.answered(g, now, due[len(due)-1].Start, w.streak.get, n)
}
