package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure/stat"
)

func TestLargeDifferenceFromAPaperNeedsAnExplanation(t *testing.T) {
	slower := explanation{title: "Cause", text: "Evidence.", from: 0, to: 0.5}
	for _, c := range []struct {
		ms   float64
		why  explanation
		want string // the end of the text; empty for an error
	}{
		{150, explanation{}, "| +0% |  |\n"},
		{86, explanation{}, "| -14% |  |\n"},
		{228, slower, "| +14% |  |\n"},
		{232, slower, "| +16% | Cause |\n\n**Cause.** Evidence.\n"},
		{232, explanation{}, ""},
		{84, explanation{}, ""},
		{84, slower, ""},
		{310, slower, ""},
	} {
		l := newLab(nil)
		ours := cell{Summary: stat.Summarize([]float64{c.ms * 1e6})}
		got := l.besidePublished("", []reproduction{{"row", span{low: 100, high: 200}, ours, c.why}})
		if (l.err != nil) != (c.want == "") || !strings.HasSuffix(got, c.want) {
			t.Errorf("%g ms: got error %v and\n%swant %q", c.ms, l.err, got, c.want)
		}
	}
}
