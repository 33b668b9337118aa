package finding

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestTieIsNotSlower(t *testing.T) {
	option := func(median float64, verdict result.AdvisedVerdict) Option {
		run := &result.AdvisedRun{Values: map[string]result.Seeds{"response.p50": {Count: 6, Median: median}}}
		return Option{Usual: run, Alternative: &result.AdvisedAlternative{Verdict: verdict}}
	}
	for median, want := range map[float64]Objection{100: NoFaster, 101: NoFaster, 103: Slower} {
		f := Advice{Options: []Option{option(100, result.Recommended), option(median, result.Better)}}
		if got := f.reason(1).Objection; got != want {
			t.Errorf("%g against 100 has the objection %d, want %d", median, got, want)
		}
	}
	noise := Reason{Own: Cell{Value: 110, Line: &result.Line{Verdict: "cannot tell"}}, Other: Cell{Value: 100}}
	if !noise.isTie() {
		t.Error("a difference that is not significant counts as slower")
	}
}
