package tcpmodel

import (
	"slices"
	"sort"
)

// span is the range of a stream from start up to, but not including, end.
type span struct{ start, end int64 }

func (s span) len() int64 { return s.end - s.start }

// spans is a set of bytes. Its elements are sorted and do not touch.
type spans []span

// after returns the index of the first span that has bytes at or after the position at.
func (set spans) after(at int64) int {
	return sort.Search(len(set), func(i int) bool { return set[i].end > at })
}

// around returns the span that contains the byte at, or the zero span.
func (set spans) around(at int64) span {
	if i := set.after(at); i < len(set) && set[i].start <= at {
		return set[i]
	}
	return span{}
}

// with returns the set after adding s.
func (set spans) with(s span) spans {
	first := set.after(s.start - 1)
	last := first
	for ; last < len(set) && set[last].start <= s.end; last++ {
		s = span{min(s.start, set[last].start), max(s.end, set[last].end)}
	}
	return slices.Replace(set, first, last, s)
}

// from returns the set without the spans that end at or before at.
func (set spans) from(at int64) spans { return slices.Delete(set, 0, set.after(at)) }
