package measure

import (
	"encoding/binary"
	"iter"

	"github.com/consbench/consbench/bench/smr"
)

// settledQuiets holds quiet intervals that no longer change. A run with operations can have one for each response, so
// each time is stored as a varint of its distance from the previous one. That takes a fifth of the memory of a [quiet].
type settledQuiets []byte

// settle encodes intervals. Each is its start, the length of more, its waiting spans and its end.
func settle(intervals []quiet) settledQuiets {
	const usualSize = 12
	data := make([]byte, 0, usualSize*len(intervals))
	var previous smr.Time
	put := func(t smr.Time) {
		data = binary.AppendVarint(data, int64(t-previous))
		previous = t
	}
	for _, q := range intervals {
		put(q.From)
		data = binary.AppendVarint(data, int64(len(q.more)))
		put(q.first.From)
		put(q.first.To)
		for _, g := range q.more {
			put(g.From)
			put(g.To)
		}
		put(q.To)
	}
	return data
}

// all decodes the intervals.
func (s settledQuiets) all() iter.Seq[quiet] {
	return func(yield func(quiet) bool) {
		rest := s
		number := func() int64 {
			n, size := binary.Varint(rest)
			rest = rest[size:]
			return n
		}
		var previous smr.Time
		next := func() smr.Time {
			previous += smr.Time(number())
			return previous
		}
		for len(rest) > 0 {
			var q quiet
			q.From = next()
			more := number()
			q.first = Gap{next(), next()}
			for range more {
				q.more = append(q.more, Gap{next(), next()})
			}
			q.To = next()
			if !yield(q) {
				return
			}
		}
	}
}

func (s settledQuiets) bytes() int64 { return SliceBytes(s) }
