//go:build long

package main

import (
	"flag"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

var equalTables = flag.Int("tables", 0, "the number of tables that TestLongEqualTables compares; each takes about two minutes of CPU time")

// TestLongPlantedDifferences checks that a table finds each change in the scenario where theory expects it.
func TestLongPlantedDifferences(t *testing.T) {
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
	var rows []result.ScenarioRow
	for _, row := range plan.Scenarios {
		cfg := configOf(t, &row.Comparison.Sides[0])
		sides = []compare.Side{{Name: "a", Config: cfg}, {Name: "b", Config: cfg}}
		sides[0].Config.Seed, sides[1].Config.Seed = seed, seed+500
		options := compare.Options{Pairs: 1, ChooseSeeds: true, Jobs: runtime.GOMAXPROCS(0), Run: runConfig}
		var err error
		if row.Comparison, err = compare.Run(t.Context(), sides, options); err != nil {
			t.Fatal(err)
		}
		rows = append(rows, row)
	}
	return compare.Table(sides, rows, time.Now())
}

func TestLongCompareInScenarios(t *testing.T) {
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

	// A row has the figures of its own command.
	row := savedTable(t, "t.json").Scenarios[1].Comparison
	runLine(t, 0, strings.Join(row.Rerun[1:], " ")+" --quiet -o row.json", "SCENARIO crash.yaml")
	own := savedTable(t, "row.json")
	for i := range own.Sides {
		for j, s := range own.Sides[i].Samples {
			if got, want := row.Sides[i].Samples[j].Values["unavailable"], s.Values["unavailable"]; got != want {
				t.Errorf("side %d, seed %d: the row has an outage of %g ns, and its command %g ns", i, s.Seed, got, want)
			}
		}
	}
}
