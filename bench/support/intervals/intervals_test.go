package intervals

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/support/lists"
)

type span struct{ from, to int64 }

func (s span) ends() (from, to int64) { return s.from, s.to }

func TestIndexAgreesWithAScan(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() span {
		from := random.Int64N(100)
		if random.IntN(20) == 0 {
			return span{from, math.MaxInt64}
		}
		return span{from, from + random.Int64N(12) - 1} // Some are empty or inverted.
	}
	for size := range 60 {
		list := make([]span, size)
		for i := range list {
			list[i] = draw()
		}
		index := New(list, span.ends)
		for range 50 {
			q := draw()
			want := lists.Filter(list, func(s span) bool { return s.from < q.to && q.from < s.to })
			if got := index.Overlapping(q.ends()); !slices.Equal(got, want) || index.Overlaps(q.ends()) != (want != nil) {
				t.Fatalf("of %v, %v overlap %v, want %v", list, got, q, want)
			}
			want = lists.Filter(list, func(s span) bool { return s.from <= q.to && q.to < s.to })
			if got := index.At(q.to); !slices.Equal(got, want) {
				t.Fatalf("of %v, %v contain %d, want %v", list, got, q.to, want)
			}
		}
	}
}
