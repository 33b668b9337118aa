package wording

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// line returns the comparison of a metric whose figures are given in milliseconds.
func line(metric string, base, side float64, verdict string) result.Line {
	middle := func(ms float64) result.Middle { return result.Middle{Count: 6, Median: ms * 1e6} }
	return result.Line{Metric: metric, A: middle(base), B: middle(side), Ratio: new(side / base), Verdict: verdict, OrdinaryGap: 50e6}
}

func TestFirstSentence(t *testing.T) {
	same := line("response.p50", 2, 2.01, "same")
	slower := line("response.p50", 2, 2.5, "worse")
	open := func(metric string, within float64) result.Line {
		l := line(metric, 2, 2.4, "cannot tell")
		l.Within = &within
		return l
	}
	slight := line("response.p50", 2, 2.1, "cannot tell")
	slight.Within = new(0.16)
	unsampled := result.Line{Metric: "response.p99", Verdict: "cannot tell", Lacks: result.LacksSamples}
	tenfold := line("response.p50", 2, 20, "cannot tell")
	tenfold.Within, tenfold.Needed = new(9.7), 8
	for want, sides := range map[string][][]result.Line{
		"b may differ in median response time (10× higher), but a verdict needs about 8 pairs.": {
			{tenfold},
		},
		"b and c may differ, above all c in median response time (4.0× lower), but these runs cannot confirm that.": {
			{open("response.p50", 0.3)}, {line("response.p50", 8, 2, "cannot tell")},
		},
		"b showed no significant difference for clients, and even the least certain of the main metrics (median response time) is within 16%.": {
			{slight},
		},
		"b showed no significant difference for clients, and even the least certain of the main metrics with enough samples " +
			"(median response time) is within 16%.": {{slight, unsampled}},
		"b did worse in median response time (+25%) but better in time to resume after a lost quorum (4.00ms to 2.00ms).": {
			{slower, line("quorum.recovery", 4, 2, "better")},
		},
		"b did better in time to resume after a lost quorum (2.0× lower).": {{line("quorum.recovery", 400, 200, "better")}},
		"b did worse in longest outage (+7%).":                             {{line("response.p50@after", 2, 6, "worse"), line("unavailable", 300, 321, "worse")}},
		"b may differ in p99 response time (+20%), which these runs cannot confirm, and did worse in median response time " +
			"after the faults (2.00ms to 6.00ms).": {{line("response.p50@after", 2, 6, "worse"), open("response.p99", 0.5)}},
		"b did worse in median response time (75× higher) but better in p99 response time (-8%).": {
			{line("response.p50", 2, 150, "worse"), line("response.p99", 200, 184, "better")},
		},
		"b did worse in median response time (+25%).": {{slower}},
		"b did better in longest outage (-33%) but worse in median response time (+25%).": {
			{slower, line("unavailable", 300, 200, "better")},
		},
		"b showed no significant difference for clients.":                                  {{same, line("unavailable", 2.33, 1.47, "better")}},
		"b may differ in median response time (+50%), but these runs cannot confirm that.": {{line("response.p50", 2, 3, "cannot tell")}},
		"b did worse in median response time (+25%); c did worse in median response time (10× higher).": {
			{slower}, {line("response.p50", 2, 20, "worse"), line("unavailable", 200, 300, "worse")},
		},
		"b showed no significant difference for clients; c did worse in median response time (+25%).": {{same}, {slower}},
		"d gained most, in p99 response time (4.0× lower); c lost most, in median response time (+50%).": {
			{slower}, {line("response.p50", 2, 3, "worse")}, {line("response.p99", 8, 2, "better")},
		},
	} {
		for _, faults := range []int{0, 1} {
			c := &result.Comparison{Sides: []result.Side{{Name: "a", Samples: []result.Sample{{Faults: faults}}}}}
			for i, lines := range sides {
				c.Sides = append(c.Sides, result.Side{Name: string(rune('b' + i))})
				c.Against = append(c.Against, result.Against{Side: i + 1, Pairs: 6, Lines: lines})
			}
			got := string((&Ranking{Comparison: finding.Compare(c)}).Section().Blocks[0].(doc.Finding))
			if got = strings.ReplaceAll(got, "\u00a0", " "); got != "Compared with a, "+want {
				t.Errorf("with %d faults, got %q, want %q", faults, got, want)
			}
		}
	}
}

func TestLegendNamesPercentilesOfFewerRuns(t *testing.T) {
	for seeds, want := range map[int]bool{6: false, 30: true} {
		l := line("response.p99", 2, 3, "worse")
		l.Arithmetic = true
		rows := []finding.Row{{Metric: measure.Lookup(l.Metric), Cells: []finding.Cell{{}, {Line: &l}}}}
		if got := Legend(rows, Runs{Fewest: seeds, Most: seeds}); strings.Contains(got, l.Metric) != want {
			t.Errorf("%d of %d seeds have a value, and the legend is %q", l.A.Count, seeds, got)
		}
	}
}

func TestSideNamesOmitTheSharedScenario(t *testing.T) {
	for names, want := range map[[2]string]string{
		{"leader-crash:raft", "leader-crash:epaxos,batch=1"}: "epaxos,batch=1",
		{"leader-crash:raft", "wan:epaxos"}:                  "wan:epaxos",
		{"raft:batch=1", "epaxos:batch=1"}:                   "epaxos:batch=1",
	} {
		c := &result.Comparison{Sides: []result.Side{{Name: names[0], Protocol: "raft"}, {Name: names[1], Protocol: "epaxos"}}}
		if got := finding.SideName(c, 1); got != want {
			t.Errorf("%q: got %q, want %q", names, got, want)
		}
	}
}
