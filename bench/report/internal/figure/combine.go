package figure

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// combine keeps the size of a drawing independent of the number of events. If there are more than most, it divides
// their time into that many slots, and replaces the short events that begin in a slot with one. The result is sorted by
// time. Spans with a sign are not drawn, and stay as they are.
func combine(spans []doc.Span, most int) []doc.Span {
	if len(spans) <= most || spans[0].Sign != 0 {
		return spans
	}
	spans = slices.SortedStableFunc(slices.Values(spans), func(a, b doc.Span) int { return cmp.Compare(a.From, b.From) })
	first := spans[0].From
	width := max((spans[len(spans)-1].From-first)/float64(most), 1)
	type class struct {
		slot    int
		instant bool
		alone   *doc.Span // set for a span that is long enough to be seen by itself
	}
	classOf := func(s *doc.Span) class {
		if s.To-s.From > width {
			return class{alone: s}
		}
		return class{slot: int((s.From - first) / width), instant: s.To <= s.From}
	}
	return lists.Map(lists.GroupBy(lists.Pointers(spans), classOf), func(g lists.Group[class, *doc.Span]) doc.Span {
		return standIn(g.Values)
	})
}

// standIn returns one span for some that are sorted by time. It begins with the first and covers as much time as they
// do together, so that many short outages look neither like a long one nor like a few. It describes the longest.
func standIn(spans []*doc.Span) doc.Span {
	one := *slices.MaxFunc(spans, func(a, b *doc.Span) int { return cmp.Compare(a.To-a.From, b.To-b.From) })
	if len(spans) == 1 {
		return one
	}
	covered, end := 0.0, spans[0].From
	for _, s := range spans {
		covered += max(s.To-max(s.From, end), 0)
		end = max(end, s.To)
	}
	one.From, one.To = spans[0].From, spans[0].From+covered
	one.Text += fmt.Sprintf(" (and %d more)", len(spans)-1)
	return one
}
