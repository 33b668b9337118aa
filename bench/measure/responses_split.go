package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Outcomes counts commands of a span of time.
type Outcomes struct {
	Acknowledged, Unanswered uint64 // the commands that were due in the span
	Completed                uint64 // the commands that were acknowledged in the span, whenever they were due
}

// tally is a number of commands, which is an estimate as far as it rests on a sample.
type tally struct{ exact, estimated uint64 }

func (t *tally) add(e *response) {
	if e.Halvings == 0 {
		t.exact += uint64(e.Count)
	} else {
		t.estimated += uint64(e.Count) << e.Halvings
	}
}

// Split counts the commands of consecutive spans. starts are their ascending starts, and the last span ends at
// end. total holds the true sums, to which the estimates from a random sample are scaled.
func (r *Responses) Split(starts []smr.Time, end smr.Time, total Outcomes) []Outcomes {
	spanAt := func(t smr.Time) int {
		next, _ := slices.BinarySearch(starts, t+1)
		return max(next-1, 0)
	}
	n := len(starts)
	acknowledged, unanswered, completed := make([]tally, n), make([]tally, n), make([]tally, n)
	for i := range r.all {
		e := &r.all[i]
		if e.Unanswered {
			unanswered[spanAt(e.Due)].add(e)
			continue
		}
		acknowledged[spanAt(e.Due)].add(e)
		if at := e.Due + e.Time; at < end {
			completed[spanAt(at)].add(e)
		}
	}
	scaleEstimates(acknowledged, total.Acknowledged)
	scaleEstimates(unanswered, total.Unanswered)
	scaleEstimates(completed, total.Completed)
	spans := make([]Outcomes, n)
	for i := range spans {
		spans[i] = Outcomes{
			Acknowledged: acknowledged[i].exact + acknowledged[i].estimated,
			Unanswered:   unanswered[i].exact + unanswered[i].estimated,
			Completed:    completed[i].exact + completed[i].estimated,
		}
	}
	return spans
}

// scaleEstimates multiplies all estimates by the same factor, so that the tallies add up to total.
func scaleEstimates(tallies []tally, total uint64) {
	var sum tally
	for _, t := range tallies {
		sum.exact += t.exact
		sum.estimated += t.estimated
	}
	if sum.estimated == 0 {
		return
	}
	factor := float64(total-min(sum.exact, total)) / float64(sum.estimated)
	var unscaled, scaled uint64 // Rounding the running sum keeps the errors from adding up.
	for i := range tallies {
		unscaled += tallies[i].estimated
		next := uint64(math.Round(float64(unscaled) * factor))
		tallies[i].estimated = next - scaled
		scaled = next
	}
}

// Commands selects reads, writes or both.
type Commands uint8

// The selections of commands.
const (
	AllCommands Commands = iota
	OnlyReads
	OnlyWrites
)

func (c Commands) has(e *response) bool { return c == AllCommands || e.Get == (c == OnlyReads) }

// Basis describes the samples behind a histogram that [Responses.Record] has filled.
type Basis struct {
	Count   uint64 // the commands that the log kept
	Sampled bool   // they are a random sample, and the histogram counts each for all that it represents
	Last    Last   // the part of Count that ranks last
}

// Record replaces the contents of h with the times of the selected commands that were due in one of the spans. They
// rank as in [CommandTimes.Ranked].
func (r *Responses) Record(h *Histogram, selected Commands, spans ...Gap) (b Basis) {
	h.Reset()
	var last []*response
	for _, span := range spans {
		for i, end := r.firstDue(span.From), r.firstDue(span.To); i < end; i++ {
			e := &r.all[i]
			if !selected.has(e) {
				continue
			}
			b.Count += uint64(e.Count)
			b.Sampled = b.Sampled || e.Halvings > 0
			if e.RanksLast {
				last = append(last, e)
			} else {
				h.RecordN(e.Time, int(e.weight()))
			}
		}
	}
	if last == nil {
		return b
	}
	known, longestKnown := h.Count(), h.Max()
	b.Last.Shortest = smr.Never
	for _, e := range last {
		h.RecordN(e.countedTime(longestKnown), int(e.weight()))
		b.Last.Shortest = min(b.Last.Shortest, e.countedTime(longestKnown))
		if e.Unanswered {
			b.Last.Unanswered += uint64(e.Count)
		}
	}
	b.Last.Count = h.Count() - known
	if b.Sampled { // The sampling rate varies, so the share in the histogram decides.
		share := float64(b.Last.Count) / float64(h.Count())
		b.Last.Count = uint64(math.Ceil(share * float64(b.Count)))
	}
	return b
}

// Moved returns a copy of r in which each command keeps its response time, but counts as due at the time that move
// returns. end is when the command was answered or given up.
func (r *Responses) Moved(move func(due, end smr.Time) smr.Time) *Responses {
	moved := &Responses{all: slices.Clone(r.all), slowest: r.slowest}
	for i, e := range r.all {
		moved.all[i].Due = move(e.Due, e.Due+e.Time)
	}
	slices.SortFunc(moved.all, func(a, b response) int { return cmp.Compare(a.Due, b.Due) })
	return moved
}

// Waits returns the ascending, disjoint times in which a command was waiting that took longer than limit.
func (r *Responses) Waits(limit smr.Time) (times []Gap) {
	for _, e := range r.all {
		if e.Time <= limit {
			continue
		}
		if last := len(times) - 1; last >= 0 && e.Due <= times[last].To {
			times[last].To = max(times[last].To, e.Due+e.Time)
		} else {
			times = append(times, Gap{e.Due, e.Due + e.Time})
		}
	}
	return times
}

// WritesAnswered estimates how many writes were acknowledged within one or more ascending, disjoint spans.
func (r *Responses) WritesAnswered(spans []Gap) (n float64) {
	for _, e := range r.all[r.firstDue(spans[0].From-r.slowest):r.firstDue(spans[len(spans)-1].To)] {
		at := e.Due + e.Time
		i, _ := slices.BinarySearchFunc(spans, at+1, func(s Gap, t smr.Time) int { return cmp.Compare(s.To, t) })
		if within := i < len(spans) && spans[i].From <= at; within && !e.Get && !e.Unanswered {
			n += e.weight()
		}
	}
	return n
}

// Slot summarizes the commands that were due in an interval.
type Slot struct {
	From   smr.Time
	Median smr.Time // of the response times, by nearest rank
}

// Slots divides the time into intervals of the given width, and returns those in which a selected command was due.
func (r *Responses) Slots(width smr.Time, selected Commands) (slots []Slot) {
	var due []response
	for next := r.firstDue(0); next < len(r.all); {
		from := r.all[next].Due / width * width
		due = due[:0]
		rank := 0.0
		for ; next < len(r.all) && r.all[next].Due < from+width; next++ {
			if e := r.all[next]; selected.has(&e) {
				due = append(due, e)
				rank += float64(e.weight() / 2)
			}
		}
		slices.SortFunc(due, func(a, b response) int { return cmp.Compare(a.Time, b.Time) })
		for _, e := range due {
			if rank -= e.weight(); rank <= 0 {
				slots = append(slots, Slot{From: from, Median: e.Time})
				break
			}
		}
	}
	return slots
}
