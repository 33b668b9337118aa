package advicereport

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// stored reads a result in testdata. The RERUN line of its report is the command that, with -o, writes it again.
func stored(t *testing.T, name string) *result.Advice {
	t.Helper()
	data, err := os.ReadFile("testdata/advise-" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	a := new(result.Advice)
	if err := result.Unmarshal(data, a); err != nil {
		t.Fatal(err)
	}
	return a
}

// TestGolden also covers wan5 and islands, which an earlier release wrote.
func TestGolden(t *testing.T) {
	for _, name := range []string{"epaxos", "islands", "overloaded", "reads", "regions", "wan5"} {
		report := Advice(stored(t, name))
		show := func(verbose bool) string {
			var text strings.Builder // Commands can have words that are longer than a line.
			if err := term.Write(&text, report, term.Options{Width: 80, Verbose: verbose}); err != nil {
				t.Fatal(err)
			}
			return text.String()
		}
		brief := show(false)
		contenttest.Golden(t, "advise-"+name+".txt", brief)
		contenttest.Golden(t, "advise-"+name+"-verbose.txt", show(true))
		if lines := strings.Count(brief, "\n"); lines > 24 {
			t.Errorf("%s: the default report has %d lines, which do not fit on a screen", name, lines)
		}
	}
}

// TestNotesOfAdviceFollowItsRuns checks that advice from before out-of-order commit does not claim to have used it.
func TestNotesOfAdviceFollowItsRuns(t *testing.T) {
	a := stored(t, "wan5")
	for _, outOfOrder := range []bool{false, true} {
		for _, alt := range lists.Pointers(a.Alternatives) {
			alt.Config = config.ParseSaved(fmt.Appendf(nil, `{"nodes": 3, "keys": 100, "out_of_order": %v}`, outOfOrder && alt.Protocol == "mencius"))
		}
		report := contenttest.FactLines(contenttest.Facts(Advice(a)))
		if !strings.Contains(report, "thrifty") || strings.Contains(report, "mencius are with --out-of-order") != outOfOrder {
			t.Errorf("wrong notes with out_of_order %v: %s", outOfOrder, report)
		}
	}
}

func TestConfirmationNamesTheFlagsThatEtcdLacks(t *testing.T) {
	a := stored(t, "reads")
	cfg := a.Places[a.Place].Config.Value()
	cfg.BatchWait, cfg.Pipeline = time.Millisecond, 1
	a.Places[a.Place].Config = cfg.Saved()
	a.Etcd = new(result.AdvisedEtcd)
	report := contenttest.FactLines(contenttest.Facts(Advice(a)))
	for _, want := range []string{"it has no --batch-wait or --pipeline", "without --batch-wait or --pipeline"} {
		if !strings.Contains(report, want) {
			t.Errorf("the report lacks %q: %s", want, report)
		}
	}
}

// Close to the capacity, random arrivals queue and evenly spaced ones do not.
func TestMaxLoadNamesEvenArrivals(t *testing.T) {
	a := stored(t, "reads")
	for _, found := range []bool{false, true} {
		a.Load.Found = found
		if report := contenttest.FactLines(contenttest.Facts(Advice(a))); strings.Contains(report, "evenly spaced") != found {
			t.Errorf("a limit was found: %v, and the report is %s", found, report)
		}
	}
}

func TestAdviceNamesFailedRunsFirst(t *testing.T) {
	a := stored(t, "reads")
	a.FailedRuns = []result.FailedRuns{{Name: "raft at rate 1M/s", Status: result.Failed, Runs: 1, Of: 1}}
	opening := fmt.Sprint(Advice(a).Blocks()[0])
	if !strings.HasPrefix(opening, "The run of raft at rate 1M/s failed.") {
		t.Errorf("the advice opens with %q", opening)
	}
}
