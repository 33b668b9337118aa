package content_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
)

// failedRow returns a row of a simulated run in which a metric changed from old to now.
func failedRow(t *testing.T, metric string, old, now float64) result.GateRow {
	t.Helper()
	m, err := measure.Find(metric)
	if err != nil {
		t.Fatal(err)
	}
	r := result.GateRow{
		Layer: result.LayerExact, Source: "results/baseline/partition.json", Run: "raft/3/sim", Metric: metric, Unit: string(m.Unit),
		Old: &old, New: &now, Limit: "+-0.1%", Outcome: "fail",
	}
	if old != 0 {
		r.Change = figure(now/old - 1)
	}
	return r
}

func TestGateOpensWithGreatestHarm(t *testing.T) {
	row := func(metric string, old, now float64) result.GateRow { return failedRow(t, metric, old, now) }
	outage, slower, messages := row("unavailable", 189e6, 540e6), row("throughput", 33_554, 30_546), row("messages/commit", 4, 5)
	endless := row("unavailable", 900e6, 1e9)
	endless.NewAtLeast = true
	redrawn := func(r result.GateRow) result.GateRow {
		r.Redrawn = true
		return r
	}
	longer := redrawn(row("unavailable", 200e6, 260e6))
	failing := row("unknown", 0, .05)
	failing.Metric, failing.Limit = result.FailedShare, "no rise"
	reversed := row("throughput", 1000, 1000)
	reversed.Limit = "<=-10%"
	limited := row("response.p99", 3e6, 3e6)
	limited.Limit = "<=2ms"
	for name, c := range map[string]struct {
		rows []result.GateRow
		want string
	}{
		"an outage before throughput and a larger change in latency": {[]result.GateRow{slower, row("response.p90", 2e6, 237e6), row("election.first_commit", 187e6, 539e6), outage},
			"The longest outage of raft rose by 186%, from 189ms to 540ms.\n\n"},
		"a collapse before a slightly longer outage": {[]result.GateRow{row("unavailable", 189e6, 210e6), row("throughput", 1_750_000, 64_000)},
			"raft acknowledges 96% fewer commands per second.\n\n"},
		"a harm before a cost": {[]result.GateRow{messages, slower},
			"raft acknowledges 9.0% fewer commands per second.\n\n"},
		"a cost before a change that users cannot notice": {[]result.GateRow{row("response.p99", 2e6, 2.01e6), row("wire_bytes/commit", 100, 150), messages},
			"raft sends 25% more messages per commit.\n\n"},
		"a gap between acknowledgements is no outage": {[]result.GateRow{row("unavailable", 1e6, 3e6), slower}, "raft acknowledges 9.0% fewer"},
		"failed commands before throughput":           {[]result.GateRow{slower, row("unknown", 0, 3)}, "With raft, the number of commands with an unknown outcome went from 0 to 3."},
		"an outage that never ended":                  {[]result.GateRow{row("throughput", 1000, 100), endless}, "The longest outage of raft went from 0.900s to >1.00s."},
		"no change within the variation of seeds": {[]result.GateRow{redrawn(row("response.p99", 2e6, 9e6)), longer, slower},
			"raft acknowledges 9.0% fewer"},
		"a tripled outage, although seeds vary as much": {[]result.GateRow{redrawn(outage), row("response.mean", 15e6, 107e6), slower},
			"The longest outage of raft rose by 186%, from 189ms to 540ms. Runs with other\nseeds vary as much"},
		"a longer outage before a detail": {[]result.GateRow{longer, row("response.mean", 15e6, 25e6)},
			"The longest outage of raft rose by 30%"},
		"a large change in a detail before a slight one": {[]result.GateRow{row("response.p99", 2e6, 2.01e6), row("recovery", 1e6, 3e6)},
			"raft: recovery rose by 200%."},
		"a pause that is twenty times as long": {[]result.GateRow{row("operation.pause", 5e6, 103e6)},
			"The longest pause during an operation of raft rose by 1,960%"},
		"a leak before its allocations": {[]result.GateRow{row("allocs/commit", .1, 1.1), row("heap.growth", 0, 192)},
			"The heap of raft grows by 192B per operation"},
		"a far larger cost before allocations": {[]result.GateRow{row("allocs/commit", 1, 5), row("catch_up/commit", 1, 33)},
			"raft sends 3,200% more catch-up messages"},
		"a response that takes many times as long": {[]result.GateRow{row("response.p50", 3e6, 229e6)},
			"raft takes 7,533% more time to respond (median)."},
		"a far larger cost before a slight one": {[]result.GateRow{row("messages/commit", 4, 4.4), row("log_bytes/commit", 1, 9)},
			"raft writes 800% more log bytes"},
		"memory before a slight change": {[]result.GateRow{row("response.p99", 2e6, 2.01e6), row("heap.live", 1e6, 1.2e6)},
			"raft retains 20% more memory."},
		"a share of failed commands before throughput": {[]result.GateRow{slower, failing},
			"With raft, the share of commands that fail without a fault rose"},
		"a reversed threshold": {[]result.GateRow{reversed},
			"raft: throughput changed by 0%, which misses the threshold <=-10%."},
		"no improvement":       {[]result.GateRow{row("unavailable", 540e6, 189e6), messages}, "raft sends 25% more"},
		"a limit on the value": {[]result.GateRow{limited}, "raft: response.p99 is 3.00ms, which misses the threshold <=2ms."},
	} {
		for range 2 { // the order of the rows must not matter
			slices.Reverse(c.rows)
			g := &result.Gate{Rows: c.rows, Failed: len(c.rows), Verdict: result.GateFail, Exit: 99}
			g.Upgrade()
			got := contenttest.Show(t, gatereport.Gate(g), term.Options{Width: 200})
			if !strings.HasPrefix(strings.Join(strings.Fields(got), " "), "The gate failed. "+strings.Join(strings.Fields(c.want), " ")) {
				t.Errorf("%s: want the start %q:\n%s", name, c.want, got)
			}
			g.Verdict = result.GateIncorrect
			if got := contenttest.Show(t, gatereport.Gate(g), term.Options{Width: 80}); !strings.HasPrefix(got, "A run was INCORRECT") {
				t.Errorf("%s: an incorrect run is not the finding:\n%s", name, got)
			}
		}
	}
}

// largeGate returns a gate in which every latency of every run rose by 10%. The last run also has a much
// longer outage.
func largeGate(t *testing.T, sources, skipped int, outcome string) *result.Gate {
	g := &result.Gate{Verdict: outcome}
	for s := range sources {
		for _, run := range []string{"raft/3/sim", "paxos/3/sim", "multipaxos/3/sim"} {
			for _, m := range measure.Metrics() {
				if strings.HasPrefix(m.Name, "response.") || m.Name == "unavailable" {
					r := failedRow(t, m.Name, 100e6, 110e6)
					r.Source, r.Run, r.Outcome = fmt.Sprintf("results/baseline/case%d.json", s), run, outcome
					r.OrdinaryGap = 50e6
					g.Rows = append(g.Rows, r)
				}
			}
		}
	}
	last := &g.Rows[slices.IndexFunc(g.Rows, func(r result.GateRow) bool {
		return r.Metric == "unavailable" && r.Run == "multipaxos/3/sim" && r.Source == g.Rows[len(g.Rows)-1].Source
	})]
	last.New, last.Change = figure(300e6), figure(2)
	for i := range skipped {
		g.Skipped = append(g.Skipped, result.GateSkip{Source: fmt.Sprintf("live%d.json", i), Run: "raft/3/tcp", Why: "a live run cannot be repeated"})
	}
	if skipped > 1 {
		g.Coverage = &result.GateCoverage{Protocols: []string{"raft", "paxos", "multipaxos"}, Networks: []string{"sim"}, OmittedNetworks: []string{"inproc", "tcp"}}
		for _, name := range []string{"batch", "heartbeat", "election-timeout", "retain"} {
			g.Defaults = append(g.Defaults, result.GateDefault{Setting: name, Old: "1", New: "2"})
		}
	}
	if g.Passed = len(g.Rows); outcome == "fail" {
		g.Passed, g.Failed, g.Exit = 0, len(g.Rows), 99
	}
	g.Upgrade()
	return g
}

// gateText returns the text report of a gate.
func gateText(t *testing.T, g *result.Gate, all bool, width int) string {
	t.Helper()
	return contenttest.Show(t, gatereport.Gate(g), term.Options{Verbose: all, Width: width})
}

const largeGateHarm = "The gate failed. The longest outage of multipaxos rose by 200%, from 100ms to 300ms"

// TestGateSummary checks that a report fits on a screen however much changed, that a pass mentions what was skipped,
// and that --verbose has the rest.
func TestGateSummary(t *testing.T) {
	for _, outcome := range []string{"fail", "pass"} {
		for _, size := range []struct{ sources, skipped int }{{1, 0}, {2, 1}, {6, 30}} {
			g := largeGate(t, size.sources, size.skipped, outcome)
			got := gateText(t, g, false, 80)
			opensWithHarm := strings.HasPrefix(strings.Join(strings.Fields(got), " "), largeGateHarm)
			namesSkipped := strings.Contains(got, "\nSKIPPED ")
			if strings.Count(got, "\n") > 24 || opensWithHarm != (outcome == "fail") || namesSkipped != (outcome == "pass" && size.skipped > 0) {
				t.Errorf("%s, %+v:\n%s", outcome, size, got)
			}
			_, all, _ := strings.Cut(gateText(t, g, true, 80), "\nEXACT ")
			rows := strings.Count(all, "\n response.") + strings.Count(all, "\n unavailable")
			if rows != len(g.Rows) || strings.Count(all, "\nSKIPPED ") != size.skipped {
				t.Errorf("%s, %+v: --verbose lists %d of %d rows", outcome, size, rows, len(g.Rows))
			}
		}
	}
	contenttest.Golden(t, "gate-summary.txt", gateText(t, largeGate(t, 2, 9, "fail"), false, 80))
}

func TestGateThatPassesWithChangesIsShort(t *testing.T) {
	g := &result.Gate{Verdict: result.GatePass}
	for workload := range 4 {
		for _, metric := range []string{"response.p50", "response.p99", "unavailable"} {
			r := failedRow(t, metric, 100e6, 101e6)
			r.Source, r.Outcome, r.Judgement = fmt.Sprintf("baseline/case%d.json", workload), "changed", result.JudgedEqual
			g.Rows = append(g.Rows, r)
		}
	}
	g.Changed = len(g.Rows)
	g.Outdated = []string{g.Rows[0].Source}
	g.Renew = []string{"consbench", "gate", "--baseline", "baseline", "--update"}
	g.Coverage = &result.GateCoverage{
		Protocols: []string{"raft"}, Networks: []string{"sim"}, OmittedNetworks: []string{"inproc", "tcp"},
		FewestSeeds: 1, MostSeeds: 4,
	}
	for _, judgement := range []string{result.JudgedBetter, result.JudgedMinor, result.JudgedEqual} {
		first := &g.Rows[0]
		first.Metric, first.Protocol, first.Judgement = "messages/commit", "raft", judgement
		if brief := gateText(t, g, false, 80); strings.Count(brief, "\n") > 10 {
			t.Errorf("a pass with a change that is %s has over ten lines:\n%s", judgement, brief)
		}
	}
	contenttest.Golden(t, "gate-pass-with-changes.txt", gateText(t, g, false, 80))
	if full := gateText(t, g, true, 80); strings.Count(full, " response.p99") < 4 {
		t.Errorf("--verbose lacks the equal rows:\n%s", full)
	}
}

func TestInconclusiveGateExplainsItsInterval(t *testing.T) {
	var openings []string
	for _, c := range []struct {
		low     float64
		atLeast bool
	}{{-0.05, false}, {0.069, false}, {0.069, true}} {
		r := failedRow(t, "unavailable", 100e6, 114e6)
		r.Protocol, r.Outcome, r.Judgement, r.Seeds = "raft", "inconclusive", result.JudgedInconclusive, 32
		r.Low, r.High, r.NewAtLeast = figure(c.low), figure(0.206), c.atLeast
		g := &result.Gate{Verdict: result.GateInconclusive, Rows: []result.GateRow{r}}
		opening, _, _ := strings.Cut(gateText(t, g, false, 80), "\n\n")
		openings = append(openings, opening+"\n")
	}
	contenttest.Golden(t, "gate-inconclusive-intervals.txt", strings.Join(openings, "\n"))
}

// TestGateSummaryInCI checks the order and the length of the annotations and of the Markdown.
func TestGateSummaryInCI(t *testing.T) {
	g := largeGate(t, 4, 30, "fail")
	var out strings.Builder
	if err := export.GitHub(&out, func(name string) string { return map[string]string{"GITHUB_ACTIONS": "true"}[name] }, g); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) > 24 || !strings.Contains(lines[0], "The longest outage of multipaxos") || !strings.Contains(lines[1], "multipaxos/3/sim unavailable") || !strings.Contains(lines[1], "case3") {
		t.Errorf("annotations:\n%s", &out)
	}
	visible, folded, _ := strings.Cut(export.Markdown(g), "<details>")
	lines = slices.DeleteFunc(strings.Split(visible, "\n"), func(l string) bool { return l == "" })
	if lines[1] != largeGateHarm+" (baseline case3)." {
		t.Errorf("the Markdown does not start with the greatest harm:\n%s", visible)
	}
	if rows := strings.Count(visible+folded, "| **FAIL** |") + strings.Count(visible+folded, "| FAIL |"); rows != len(g.Rows) || !strings.Contains(folded, "live29.json") {
		t.Errorf("the Markdown has %d of %d rows, or lacks a skipped run", rows, len(g.Rows))
	}
}

func TestJobSummaryCountsPassingRows(t *testing.T) {
	text := export.Markdown(suiteGate(t, false, true))
	if strings.Contains(text, "response.p50") || !strings.Contains(text, "250 metrics passed") {
		t.Errorf("the summary must count the rows that passed, and not list them:\n%s", text)
	}
}

func TestMarginOfATinyValue(t *testing.T) {
	row := failedRow(t, "unavailable", 20e3, 100e6)
	for margin, want := range map[float64]string{1e3: "+5.0%", 15e6: "+15.0ms"} {
		if row.Margin = &margin; gatereport.Margin(&row) != want {
			t.Errorf("got %s, want %s", gatereport.Margin(&row), want)
		}
	}
}

func TestGateQualifiesItsVerdict(t *testing.T) {
	g := &result.Gate{Verdict: result.GatePass, Coverage: &result.GateCoverage{Protocols: []string{"raft"}}}
	add := func(name, outcome string, now float64) {
		r := failedRow(t, "messages/commit", 4, now)
		r.Source, r.Outcome = name+".json", outcome
		g.Rows = append(g.Rows, r)
	}
	expect := func(wanted ...string) {
		t.Helper()
		g.Upgrade()
		report := contenttest.Show(t, gatereport.Gate(g), term.Options{Width: 80})
		for _, want := range wanted {
			if !strings.Contains(strings.Join(strings.Fields(report), " "), want) || strings.Contains(report, "quiet") {
				t.Errorf("want %q, and no name of a passing file:\n%s", want, report)
			}
		}
	}
	for i := range 9 {
		add(fmt.Sprint("quiet", i), "pass", 4)
	}
	expect("The gate passed, but CPU time was not measured.")
	g.Coverage.CPUTime = true
	expect("The gate passed. No compared metric is outside its threshold.")

	const long = "large+delay+loss+narrow+sync+busy+failover"
	add(long, "fail", 5)
	g.Verdict, g.Exit = result.GateFail, 99
	g.Outdated, g.OtherVersions = []string{long}, []string{"v1"}
	g.Renew = []string{"consbench", "gate", "--update"}
	expect(long+"). The baselines come from another version of consbench (v1), so",
		"TO RENEW consbench gate --update")
}

// The cost that explains the others, or the outage that explains a tail latency, may be far worse in another workload.
func TestGateOpensWithLargestHarmOfItsMetric(t *testing.T) {
	worse := func(workload, metric string, old, now float64) result.GateRow {
		r := failedRow(t, metric, old, now)
		r.Workload, r.Judgement, r.Seeds = workload, result.JudgedWorse, 32
		return r
	}
	for metric, first := range map[string]result.GateRow{
		"messages/commit": worse("a", "heap.live", 100, 190),
		"unavailable":     worse("a", "response.p99", 1e6, 9e6),
	} {
		g := &result.Gate{Verdict: result.GateFail}
		g.Rows = []result.GateRow{first, worse("a", metric, 1e9, 1.056e9), worse("b", metric, 1e9, 1.52e9)}
		g.Upgrade()
		if got := gatereport.Harm(g); !strings.Contains(got, " 52%") || !strings.Contains(got, "(workload b)") {
			t.Errorf("%s: %s", metric, got)
		}
	}
}

func TestGateNamesAPossibleHarmWithoutAnInterval(t *testing.T) {
	const rise = "The longest outage of raft rose by 100%, from 200ms to 400ms, "
	for want, change := range map[string]func(*result.GateRow){
		"which is within the threshold unavailable<=2s.": func(r *result.GateRow) {
			r.Outcome, r.Limit, r.LimitKind = "pass", "<=2s", result.LimitAbsolute
		},
		"which the gate can judge only in results with --repeat 30.": func(r *result.GateRow) {
			r.Outcome, r.Limit, r.LimitKind = "inconclusive", "", result.LimitNone
		},
	} {
		r := failedRow(t, "unavailable", 200e6, 400e6)
		r.Protocol = "raft"
		change(&r)
		g := &result.Gate{Verdict: result.GatePass, PossibleHarm: &r, AdvisedRepeat: 30}
		if got := strings.Join(gatereport.WarningTexts(g), " "); got != rise+want {
			t.Errorf("got %q, want %q", got, rise+want)
		}
	}
}

// A percentage alone would exaggerate the rise of a rare event.
func TestGateGivesTheFiguresOfAPossibleHarm(t *testing.T) {
	r := failedRow(t, "operation.not_done", 0.25, 0.5)
	r.Protocol, r.Outcome, r.Seeds, r.Low, r.High = "raft", "pass", 64, new(-0.5), new(2.5)
	got := strings.Join(gatereport.WarningTexts(&result.Gate{Verdict: result.GatePass, PossibleHarm: &r}), " ")
	for _, want := range []string{"operations that did not complete", "up to 250% higher", "+100% (0.25", "--seeds 256"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
