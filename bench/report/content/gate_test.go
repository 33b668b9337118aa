package content_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
)

func figure(x float64) *float64 { return &x }

// gates returns gate results of every kind.
func gates() map[string]*result.Gate {
	exact := func(run, metric, unit string, old, now float64) result.GateRow {
		r := result.GateRow{
			Layer: result.LayerExact, Source: "results/baseline/crash.json", Run: run, Metric: metric, Unit: unit,
			Old: &old, New: &now, Limit: "+-0.1%", Outcome: "fail",
		}
		switch {
		case old == now:
			r.Change, r.Outcome = figure(0), "pass"
		case old != 0:
			r.Change = figure(now/old - 1)
		}
		return r
	}
	live := func(metric, unit string, old, now, change, low, high float64, limit, outcome string) result.GateRow {
		return result.GateRow{
			Layer: result.LayerMeasured, Source: "main", Run: "multipaxos/3/tcp", Metric: metric, Unit: unit,
			Old: &old, New: &now, Change: &change, Low: &low, High: &high, Limit: limit, Outcome: outcome, Pairs: 20, Visible: figure(0.063), Confidence: 0.95,
		}
	}
	gone := exact("raft/3/sim", "response.p99.99", "ns", 3.1e6, 0)
	gone.New, gone.Change, gone.Note = nil, nil, "has no value any more"
	unsure := live("response.p99", "ns", 1_920_000, 2_000_000, 0.041, -0.02, 0.11, "<=+5%", "inconclusive")
	unsure.Needs = 1240
	failed := live("response.p50", "ns", 1_123_000, 1_261_000, 0.123, 0.098, 0.149, "<=+5%", "fail")
	failed.Note, failed.Confidence = "two batches say so", 1-0.05/3
	fails := &result.Gate{
		Rows: []result.GateRow{
			exact("raft/3/sim", "throughput", "1/s", 33_536, 33_536),
			exact("raft/3/sim", "unknown", "1", 0, 3),
			exact("raft/3/sim", "election.first_commit.p90", "ns", 253_600_000, 253_900_000),
			exact("raft/3/sim", "messages/commit", "1", 4, 5),
			gone,
			exact("multipaxos/5/sim", "wire_bytes/commit", "B", 1_234.5, 1_230.1),
			exact("paxos/5/sim", "wire_bytes/commit", "B", 1_234.5, 1_234.5),
			live("throughput", "1/s", 1_383_296, 1_377_762, -0.004, -0.009, 0.002, ">=-3%", "pass"),
			failed, unsure,
		},
		Skipped: []result.GateSkip{
			{Source: "results/baseline/live.json", Run: "raft/3/tcp", Why: "live: not repeatable, hold it against a revision (--against)"},
			{Source: "results/baseline/crash.json", Run: "raft/3/sim", Metric: "allocs/commit", Why: "not counted where there are faults"},
		},
		Against: "main", Failed: 6, Passed: 3, Inconclusive: 1, Verdict: "fail", Exit: 99,
	}
	odd := exact("raft\x1b[31m/3/sim", "messages/commit", "1", 1e-7, 1.00001e-7)
	odd.Source, odd.Note = strings.Repeat("very long name ", 10), "two\nlines"
	all := map[string]*result.Gate{
		"gate-fail":  fails,
		"gate-pass":  {Rows: []result.GateRow{exact("raft/3/sim", "throughput", "1/s", 33_536, 33_536)}, Passed: 1, Verdict: "pass"},
		"gate-empty": {Verdict: "inconclusive", Exit: 4, Why: "no time for live runs (--budget)"},
		"gate-odd":   {Rows: []result.GateRow{odd}, Failed: 1, Verdict: "fail", Exit: 99},
		"gate-tests": {Verdict: "missed", Exit: 99, Tests: []result.GateTest{
			{Layer: result.LayerExact, Caught: true},
			{Layer: result.LayerExact, Flaw: "one more message", Caught: true, Row: &fails.Rows[3]},
			{Layer: result.LayerMeasured, Flaw: "20us more", Caught: true, Row: &fails.Rows[8]},
			{Layer: result.LayerMeasured, Row: &fails.Rows[8]},
			{Layer: result.LayerExact, Flaw: "one more allocation"},
		}},
	}
	for _, g := range all {
		g.Upgrade()
	}
	return all
}

func TestGateGolden(t *testing.T) {
	for name, g := range gates() {
		for _, verbose := range []bool{false, true} {
			file := name + ".txt"
			if verbose {
				file = name + "-v.txt"
			}
			t.Run(file, func(t *testing.T) {
				contenttest.Golden(t, file, contenttest.Show(t, gatereport.Gate(g), term.Options{Verbose: verbose, Width: 80}))
			})
		}
	}
}

// TestValuesAreObserved checks that a row has its two medians, although the change of live runs is estimated within pairs.
func TestValuesAreObserved(t *testing.T) {
	const live, exact = result.LayerMeasured, result.LayerExact
	for _, c := range []struct {
		layer, unit, limit string
		old, now, change   float64
		want               string
	}{
		{live, "1/s", ">=-3%", 294_312, 288_790, .092, "294,300/s 288,800/s +9.2%"},
		{live, "1/s", ">=-3%", 1_383_296, 1_390_000, -.0001, "1,383,000/s 1,390,000/s -0.0100%"},
		{live, "ns", "<=+5%", 2e6, 2e6, -.1, "2.00ms 2.00ms -10.0%"},
		{live, "ns", "<=2ms", 2e6, 2.5e6, -.1, "2.00ms 2.50ms +25.0%"},
		{exact, "ns", "+-0.1%", 1_004_000, 1_006_000, .002, "1.004ms 1.006ms +0.20%"},
		{exact, "1", "+-0.1%", 4, 5, .25, "4 5 +25.0%"},
	} {
		g := result.Gate{Rows: []result.GateRow{
			{Layer: c.layer, Unit: c.unit, Limit: c.limit, Old: &c.old, New: &c.now, Change: &c.change},
		}}
		g.Upgrade()
		r := &g.Rows[0]
		before, now := gatereport.Values(r)
		change := gatereport.Change(r)
		if got := before + " " + now + " " + change.Unit.Format(change.Value); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

// TestBeforeSurvives checks that the widest tables keep both values at 80 columns.
func TestBeforeSurvives(t *testing.T) {
	g := &result.Gate{Verdict: result.GateInconclusive}
	for _, run := range []string{"multipaxos/3/inproc", "raft/3/inproc"} {
		g.Rows = append(g.Rows, result.GateRow{
			Layer: result.LayerMeasured, Source: "main", Run: run, Metric: "throughput", Unit: "1/s", Limit: ">=-3%",
			Old: figure(1_500_000), New: figure(1_350_000), Change: figure(-.1), Low: figure(-.25), High: figure(.15),
			Visible: figure(.3), Outcome: "inconclusive",
		})
	}
	both := regexp.MustCompile(`1,500,000/s +1,350,000/s +-10.0%`)
	for _, verbose := range []bool{false, true} {
		out := contenttest.Show(t, gatereport.Gate(g), term.Options{Verbose: verbose, Width: 80})
		if !strings.Contains(out, "\ninconclusive  run ") || len(both.FindAllString(out, -1)) < len(g.Rows) {
			t.Errorf("verbose %t:\n%s", verbose, out)
		}
	}
}

// TestGateSkipped checks that metrics skipped for the same reason are listed together.
func TestGateSkipped(t *testing.T) {
	g := &result.Gate{Verdict: "pass"}
	for _, run := range []string{"raft/3/sim", "paxos/3/sim"} {
		for _, metric := range []string{"response.p50", "response.p90"} {
			g.Skipped = append(g.Skipped, result.GateSkip{Source: "a.json", Run: run, Metric: metric, Why: result.DefinitionCorrected})
		}
	}
	var out strings.Builder
	if err := term.Write(&out, gatereport.Gate(g), term.Options{Width: 80}); err != nil {
		t.Fatal(err)
	}
	if strings.Count(out.String(), "SKIPPED") != 1 || !strings.Contains(out.String(), "response.p50, response.p90 in 2 comparisons: ") {
		t.Errorf("%s", &out)
	}
}

// TestGateSaysWhatWasNotMeasured checks that even the shortest summary names a missing valgrind, and does
// not recommend --inconclusive warn where it has no effect.
func TestGateSaysWhatWasNotMeasured(t *testing.T) {
	const why = "valgrind is not on the PATH, so CPU time rests on live runs alone"
	g := &result.Gate{Verdict: "inconclusive", Exit: 4, Unmeasured: []string{"epaxos"}}
	g.Skipped = append(slices.Repeat([]result.GateSkip{{Source: "main", Run: "raft", Why: "another reason"}}, 40),
		result.GateSkip{Source: "main", Run: "instructions", Why: why, Reason: result.SkipNoValgrind})
	for _, verbose := range []bool{false, true} {
		out := contenttest.Show(t, gatereport.Gate(g), term.Options{Verbose: verbose, Width: 80})
		if strings.Count(out, why) != 1 || !strings.Contains(out, "No live runs were compared for epaxos") || strings.Contains(out, "status 0") {
			t.Errorf("verbose %t:\n%s", verbose, out)
		}
	}
}

// TestGateTitle checks that every verdict has a title of its own.
func TestGateTitle(t *testing.T) {
	seen := map[string]bool{}
	for _, v := range []string{result.GatePass, result.GateFail, result.GateInconclusive, result.GateIncorrect, result.GateBroken, result.GateInterrupted, result.GateMisused, result.GateUpdated, result.GateCaught, result.GateMissed} {
		title := gatereport.Gate(&result.Gate{Verdict: v}).Title
		if seen[title] || strings.HasPrefix(title, "Gate verdict:") {
			t.Errorf("%s: %q", v, title)
		}
		seen[title] = true
	}
}

// TestGateCoverage checks the end of a gate that covered CPU time and a feature for only some protocols.
func TestGateCoverage(t *testing.T) {
	g := &result.Gate{Verdict: result.GateInconclusive, Passed: 2, Inconclusive: 1, Coverage: &result.GateCoverage{
		Protocols: []string{"a", "b"}, OmittedProtocols: []string{"c"}, Networks: []string{"sim"}, OmittedNetworks: []string{"tcp"},
		CPUTimeProtocols: []string{"a"}, OmittedDefaults: []string{"old.json"},
		OmittedFeatures: []result.GateFeature{
			{Name: "lease reads", Protocols: []string{"b"}}, {Name: "regions", Protocols: []string{"a", "b"}},
		},
	}}
	const want = `
COVERED     a and b on sim, and CPU time of a
NOT COVERED c, tcp, defaults, regions; for b: CPU time, lease reads

2 metrics passed, 1 inconclusive: exit 0
`
	if got := contenttest.Show(t, gatereport.Gate(g), term.Options{Width: 80}); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s\nwant the end%s", got, want)
	}
	for exit, advised := range map[int]bool{4: true, 0: false} {
		g.Exit = exit
		if text := fmt.Sprint(gatereport.Gate(g).Sections); strings.Contains(text, "--inconclusive\u00a0warn") != advised {
			t.Errorf("exit %d: %s", exit, text)
		}
	}
}

// TestGateAdvice checks that the report advises a larger budget only if more pairs could give a verdict.
func TestGateAdvice(t *testing.T) {
	for _, bounded := range []bool{false, true} {
		row := gates()["gate-fail"].Rows[9]
		row.NewAtLeast = bounded
		g := &result.Gate{Rows: []result.GateRow{row}, Verdict: result.GateInconclusive, Exit: 4}
		out := contenttest.Show(t, gatereport.Gate(g), term.Options{Width: 80})
		out = strings.Join(strings.Fields(out), " ")
		if !strings.HasPrefix(out, "The gate was inconclusive. ") || strings.Contains(out, "A larger --budget") == bounded {
			t.Errorf("lower bound %t:\n%s", bounded, out)
		}
	}
}
