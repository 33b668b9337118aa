package content_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
)

var suiteFeatures = []string{
	"log reads", "index reads", "lease reads", "local reads", "values", "active groups", "idle groups", "transfers",
	"membership changes", "failover", "log catch-up", "snapshot catch-up", "disk", "regions", "overload", "recovery",
}

// suiteGate returns a gate of 25 workloads for five protocols that has everything to warn about. If it fails,
// most runs are slightly slower, and one has a much longer outage. With files, each workload is a baseline.
func suiteGate(t *testing.T, fails, files bool) *result.Gate {
	protocols := []string{"raft", "multipaxos", "paxos", "mencius", "epaxos"}
	g := &result.Gate{
		Verdict: result.GatePass, Against: "main", Revision: strings.Repeat("0123456789", 4), MergeBase: true,
		Warnings: []string{"In simulated runs, --threshold replaces the default threshold of throughput."},
		Coverage: &result.GateCoverage{
			Protocols: protocols, Networks: []string{"sim"}, OmittedNetworks: []string{"inproc", "tcp"},
		},
	}
	for i, name := range suiteFeatures {
		feature := result.GateFeature{Name: name, Protocols: protocols[:5-i%4]}
		g.Coverage.OmittedFeatures = append(g.Coverage.OmittedFeatures, feature)
		function := result.GateFunction{File: "raft/transfer.go", Line: 10 + i, Name: fmt.Sprint("timeoutNow", i)}
		g.Coverage.NotRun = append(g.Coverage.NotRun, function)
	}
	for w := range 25 {
		for _, p := range protocols {
			for _, metric := range []string{"response.p50", "unavailable"} {
				r := failedRow(t, metric, 100e6, 100e6)
				switch worst := w == 20 && p == "multipaxos" && metric == "unavailable"; {
				case fails && worst:
					r = failedRow(t, metric, 100e6, 300e6)
				case fails && w > 2:
					r = failedRow(t, metric, 100e6, 101e6)
				default:
					r.Outcome = "pass"
					g.Passed++
				}
				r.Source, r.Run, r.Workload = "main", p+"/3/sim", fmt.Sprint("snapshot-catch-up", w)
				r.OrdinaryGap = 50e6
				if files {
					r.Source, r.Workload = "baseline/"+r.Workload+".json", ""
				}
				g.Rows = append(g.Rows, r)
			}
		}
	}
	if fails {
		g.Verdict, g.Exit, g.Failed = result.GateFail, 99, len(g.Rows)-g.Passed
	}
	g.Upgrade()
	return g
}

// TestSuiteSummary checks what the summary of a whole suite never omits.
func TestSuiteSummary(t *testing.T) {
	for _, fails := range []bool{false, true} {
		for _, files := range []bool{false, true} {
			g := suiteGate(t, fails, files)
			got := gateText(t, g, false, 80)
			if !strings.HasSuffix(got, fmt.Sprintf(": exit %d\n", g.Exit)) {
				t.Errorf("the summary does not end with the exit status:\n%s", got)
			}
			wanted := slices.Concat(suiteFeatures, g.Warnings, []string{"0123456789, the merge base with main", "not run: "})
			if fails {
				wanted = append(g.Warnings, largeGateHarm, "snapshot-catch-up20).") // Further checks cannot undo a failure.
			}
			for _, want := range wanted {
				if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
					t.Errorf("the summary lacks %q:\n%s", want, got)
				}
			}
			if !files {
				contenttest.Golden(t, "gate-suite-"+g.Verdict+".txt", got)
			}
		}
	}
}

// TestSuiteInFull checks that --verbose and the job summary list all that the summary only counts.
func TestSuiteInFull(t *testing.T) {
	g := suiteGate(t, true, false)
	for name, text := range map[string]string{"--verbose": gateText(t, g, true, 80), "Markdown": export.Markdown(g)} {
		for _, want := range []string{"not run: raft/transfer.go timeoutNow15", "snapshot-catch-up24"} {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
	}
}

// TestWarningsAreNeverDropped checks a gate that has many warnings.
func TestWarningsAreNeverDropped(t *testing.T) {
	g := suiteGate(t, true, false)
	g.Warnings = slices.Repeat([]string{"Something is odd."}, 30)
	if got := gateText(t, g, false, 80); strings.Count(got, "Something is odd.") != len(g.Warnings) {
		t.Errorf("%s", got)
	}
}
