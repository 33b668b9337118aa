package client

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// GroupStats describes the measured commands of one of several consensus groups. As in a [Ledger], an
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

// openGap is the current gap in the acknowledgements of a shard, for one class of requests.
type openGap struct {
	requests int // those that are queued or in a slot
	since    smr.Time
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

// classesOf returns the classes to which a request belongs.
func classesOf(get bool) [2]int {
	if get {
		return [...]int{allRequests, readRequests}
	}
	return [...]int{allRequests, writeRequests}
}

// asked records n new requests that were due at intended.
func (s *shard) asked(get bool, n int, intended smr.Time) {
	for _, class := range classesOf(get) {
		g := &s.gaps[class]
		if g.requests == 0 {
			g.since = max(g.since, intended)
		}
		g.requests += n
	}
}

// answered records that n requests of the current shard were acknowledged or abandoned.
func (w *Worker) answered(now smr.Time, get bool, n int, acknowledged bool) {
	for _, class := range classesOf(get) {
		if w.gaps[class].requests -= n; acknowledged || w.gaps[class].requests == 0 {
			w.endGap(class, now)
		}
	}
}

// endGap records the current gap of a class in the current shard, and starts the next one.
func (w *Worker) endGap(class int, now smr.Time) {
	if from := w.Measured.From(); now >= from && class < len(w.classGaps) {
		w.classGaps[class].AddGroupGap(measure.Gap{From: w.gaps[class].since - from, To: now - from})
	}
	w.gaps[class].since = now
}

// countInShard adds the responses of w.streak to the statistics of the current shard.
func (w *Worker) countInShard(now smr.Time, due []measure.Batch) {
	n := 0
	for _, d := range due {
		if n += d.N; w.streak.measured {
			w.stats.add(now-d.Start, d.N)
		}
	}
	w.answered(now, w.streak.get, n, true)
}
