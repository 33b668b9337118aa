package wording

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestLostWritesOfSides(t *testing.T) {
	side := func(counts ...float64) (s result.Side) {
		for _, n := range counts {
			s.Samples = append(s.Samples, result.Sample{Status: result.Good, Values: map[string]float64{"lost.writes": n}})
		}
		return s
	}
	noTakeover := side(0)
	noTakeover.Samples[0].AtLeast = []string{"lost.writes"}
	for want, sides := range map[string][]result.Side{
		"":                         {side(), side()},
		"127 with a and 0 with b.": {side(122, 132), side(0, 0)},
		"0.25 with a and an unknown number with b.": {side(0, 0, 0, 1), noTakeover},
		"between 1 with b and 72 with d.":           {side(6), side(1), side(9), side(72), side(8), side(7)},
	} {
		got := LostWrites(sides, func(i int) string { return string(rune('a' + i)) })
		if !strings.HasSuffix(got, want) || (got == "") != (want == "") {
			t.Errorf("got %q, want the ending %q", got, want)
		}
	}
}
