//go:build long

package main

import (
	"flag"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/nightly"
)

var equalTables = flag.Int("tables", 0, "the number of tables that TestLongEqualTables compares; each takes about a minute of CPU time")

// TestLongPlantedDifferences checks that a table finds each change in the scenario where theory expects it.
func TestLongPlantedDifferences(t *testing.T) {
	nightly.Only(t)
	for side, scenario := range map[string]string{
		"raft:pre-vote=false":               "flapping-link",
		"raft:election-timeout=300ms-600ms": "leader-crash",
		"raft:window=65KiB":                 "capacity",
	} {
		runLine(t, 0, "compare raft "+side+" --quiet --pairs 12 --scenarios steady,"+scenario, `raft wins in the scenario "`+scenario+`"`)
	}
}

// TestLongEqualTables counts the standard tables that have any verdict between equal sides with independent seeds.
func TestLongEqualTables(t *testing.T) {
	if *equalTables == 0 {
		t.Skip("this trial runs only with -tables, such as -tables 40")
	}
	t.Chdir(t.TempDir())
	runLine(t, 0, "compare raft raft --scenarios standard --pairs 1 --quiet -o t.json")
	plan := savedTable(t, "t.json")
	wrong := 0
	for n := range *equalTables {
		table := tableOfEqualSides(t, plan, 1000*uint64(n+1))
		hasVerdict := false
		for _, r := range finding.InScenarios(table, 1) {
			if r.Standing == finding.Better || r.Standing == finding.Worse || len(r.OtherLosses[0])+len(r.OtherLosses[1]) > 0 {
				hasVerdict = true
				t.Logf("table %d has a false verdict in %s", n+1, r.Row.Scenario)
			}
		}
		if hasVerdict {
			wrong++
		}
	}
	t.Logf("%d of %d tables have a false verdict", wrong, *equalTables)
	if limit := (*equalTables + 7) / 8; wrong > limit {
		t.Errorf("at most %d may have one", limit)
	}
}

// tableOfEqualSides runs the first side of plan against itself. The sides start at seeds that are 500 apart.
func tableOfEqualSides(t *testing.T, plan *result.Comparison, seed uint64) *result.Comparison {
	var sides []compare.Side
	var begun []*compare.Row
	rows := slices.Clone(plan.Scenarios)
	for _, row := range lists.Pointers(rows) {
		cfg := configOf(t, &row.Comparison.Sides[0])
		sides = []compare.Side{{Name: "a", Config: cfg}, {Name: "b", Config: cfg}}
		sides[0].Config.Seed, sides[1].Config.Seed = seed, seed+500
		options := compare.Options{ShortenRuns: compare.IsAboutFailovers(row.Outcome), Jobs: runtime.GOMAXPROCS(0), Run: runConfig}
		first, err := compare.Begin(t.Context(), row, sides, options)
		if err != nil {
			t.Fatal(err)
		}
		begun = append(begun, first)
	}
	if err := compare.Decide(begun, len(begun), func(*compare.Row) {}); err != nil {
		t.Fatal(err)
	}
	return compare.Table(sides, rows, time.Now())
}

func TestLongCompareInScenarios(t *testing.T) {
	nightly.Only(t)
	writeScenarios(t)
	const slow = "raft:election-timeout=400ms-450ms"
	text := runLine(t, 0, "compare raft "+slow+" --scenarios calm.yaml,crash.yaml,split.yaml --pairs 8 --quiet -o t.json --html t.html",
		slow+" wins in no scenario. raft wins in the scenario \"crash.yaml\". They are equal in 2 of 3 scenarios.",
		"split.yaml unavailable until healed until healed same")
	mustMatch(t, text, `calm.yaml response.p50 \S+ \S+ same`, `crash.yaml unavailable \S+ \S+ worse`)
	if again := runLine(t, 0, "report t.json"); again != text {
		t.Errorf("the saved table reads\n%s\nand not\n%s", again, text)
	}
	runLine(t, 0, "report t.json --svg t.svg")
	chart, _ := os.ReadFile("t.svg")
	mustMatch(t, string(chart), `>crash.yaml: longest outage<`, `ms \(worse`, `>until healed<`)
	runLine(t, 0, "export t.json --to csv", "crash.yaml:raft,")
	runLine(t, 0, "export t.json --to markdown", "raft wins in the scenario", "crash.yaml")
	checkRowCommand(t, &savedTable(t, "t.json").Scenarios[1])
}

// checkRowCommand checks that the command of a row has the same outcome in the same seeds.
func checkRowCommand(t *testing.T, row *result.ScenarioRow) {
	t.Helper()
	runLine(t, 0, strings.Join(row.Comparison.Rerun[1:], " ")+" --quiet -o row.json", "SCENARIO "+row.Scenario)
	outcomes := func(side result.Side) []float64 {
		return lists.Map(side.Samples, func(s result.Sample) float64 { return s.Values[row.Outcome] })
	}
	for i, side := range savedTable(t, "row.json").Sides {
		if got, want := outcomes(row.Comparison.Sides[i]), outcomes(side); !slices.Equal(got, want) {
			t.Errorf("%s has %v in the row, and %v with its command", side.Name, got, want)
		}
	}
}

func TestLongTableChoosesItsSeeds(t *testing.T) {
	nightly.Only(t)
	writeScenarios(t)
	runLine(t, 0, "compare raft multipaxos --scenarios calm.yaml,crash.yaml,split.yaml --quiet -o t.json")
	table := savedTable(t, "t.json")
	calm, crash := table.Scenarios[0].Comparison, table.Scenarios[1].Comparison
	if calm.Pairs != 6 || crash.Pairs < result.MinElections || crash.WholePairs() != 12 {
		t.Errorf("the rows have %d and %d seeds, of which %d are whole", calm.Pairs, crash.Pairs, crash.WholePairs())
	}
	if r := finding.InScenarios(table, 1)[1]; r.Standing == finding.Undecided && r.Within() == nil {
		t.Error("the undecided row has no bound")
	}
	for _, row := range lists.Pointers(table.Scenarios) {
		checkRowCommand(t, row)
	}

	// This row is decided before it has 30 failovers, and its command must not add any.
	runLine(t, 0, "compare raft raft:election-timeout=900ms-950ms --scenarios crash.yaml --quiet -o t.json")
	row := &savedTable(t, "t.json").Scenarios[0]
	if row.Comparison.Pairs >= result.MinElections {
		t.Errorf("an obvious difference took %d seeds", row.Comparison.Pairs)
	}
	checkRowCommand(t, row)

	runLine(t, 0, "compare raft multipaxos --scenarios crash.yaml --duration 2s --quiet -o t.json")
	if whole := savedTable(t, "t.json").Scenarios[0].Comparison.WholePairs(); whole > 0 {
		t.Errorf("only %d seeds have the duration of the flag", whole)
	}
}
