package compare_test

import (
	"testing"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// judged compares two simulated sides of one sample each, and returns the line of a metric.
func judged(t *testing.T, metric string, definitionsOfA int, a, b result.Sample) result.Line {
	t.Helper()
	a.Status, b.Status = result.Good, result.Good
	c := &result.Comparison{Exact: true, Confidence: .95, Power: .8, Tolerance: .02, Sides: []result.Side{
		{Definitions: definitionsOfA, Samples: []result.Sample{a}}, {Definitions: measure.Definitions, Samples: []result.Sample{b}},
	}}
	compare.Judge(c)
	for _, l := range c.Against[0].Lines {
		if l.Metric == metric {
			return l
		}
	}
	t.Fatalf("no line for %s", metric)
	return result.Line{}
}

func p99(v float64, atLeast bool) result.Sample {
	s := result.Sample{Values: map[string]float64{"response.p99": v, "offered": 10, "acknowledged": 10}}
	if atLeast {
		s.AtLeast = []string{"response.p99"}
	}
	return s
}

func TestLowerBoundIsNeverBetterOrTheSame(t *testing.T) {
	for _, c := range []struct {
		a, b result.Sample
		want string
	}{
		{p99(10, false), p99(5, true), "cannot tell"},
		{p99(10, false), p99(10, true), "cannot tell"},
		{p99(10, false), p99(20, true), "worse"},
		{p99(10, true), p99(5, false), "better"},
		{p99(10, true), p99(10, false), "cannot tell"},
		{p99(10, true), p99(20, false), "cannot tell"},
		{p99(10, true), p99(10, true), "cannot tell"},
		{p99(10, true), p99(20, true), "cannot tell"},
	} {
		l := judged(t, "response.p99", measure.Definitions, c.a, c.b)
		if l.Verdict != c.want || l.Ratio != nil || l.A.AtLeast != (c.a.AtLeast != nil) || l.B.AtLeast != (c.b.AtLeast != nil) {
			t.Errorf("%+v, want %s", l, c.want)
		}
	}
}

func TestUnfinishedOutageKeepsItsOrdinaryGap(t *testing.T) {
	a := result.Sample{Values: map[string]float64{"unavailable": 5e6}, OrdinaryGap: 80e6}
	b := result.Sample{Values: map[string]float64{"unavailable": 2e9}, AtLeast: []string{"unavailable"}, OrdinaryGap: 60e6}
	if l := judged(t, "unavailable", measure.Definitions, a, b); l.Ratio != nil || l.OrdinaryGap != 80e6 {
		t.Errorf("%+v", l)
	}
}

func TestUnfinishedFailoversCount(t *testing.T) {
	const name = "election.first_commit"
	a := result.Sample{Caused: 1, Elections: map[string][]int64{name: {200}}}
	b := result.Sample{Caused: 2, Elections: a.Elections, Waited: map[string][]int64{name: {2000}}}
	if l := judged(t, name+".max", measure.Definitions, a, b); l.Verdict != "cannot tell" || l.B.Median != 2000 || !l.B.AtLeast {
		t.Errorf("%+v", l)
	}
	if l := judged(t, name+".min", measure.Definitions, a, b); l.B.Median != 200 || l.B.AtLeast {
		t.Errorf("%+v", l)
	}
}

// Version 2 left unanswered commands out of the latencies, so only its complete runs are comparable.
func TestOlderDefinitions(t *testing.T) {
	old := p99(10, false)
	if l := judged(t, "response.p99", 2, old, p99(20, false)); l.Verdict != "worse" {
		t.Errorf("%+v", l)
	}
	old.Values["acknowledged"] = 3
	for _, now := range []float64{5, 10.1, 20} {
		if l := judged(t, "response.p99", 2, old, p99(now, false)); l.Verdict != result.Redefined || l.Ratio != nil {
			t.Errorf("%+v", l)
		}
	}
}
