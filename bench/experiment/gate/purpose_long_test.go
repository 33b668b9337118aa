//go:build long

package gate

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// purposesOf returns all that a run of w must show.
func purposesOf(w Workload) []purpose {
	wanted := slices.Clone(purposes[w.Name])
	if w.conditions != nil {
		wanted = append(wanted, answersAll)
	}
	if isVerbWorkload(w) {
		wanted = append(wanted, hasFault, answersAll)
	}
	if strings.HasPrefix(w.Name, "bare-quorum") {
		commitsIfPossible := func(c *bench.Config, r *result.Run) bool {
			needsElectionQuorum := !r.Routing().HasLeader() && c.Q1 > c.Q2 // It runs both phases for each entry.
			return has("unavailable<=500ms")(c, r) != needsElectionQuorum
		}
		wanted = append(wanted, commitsIfPossible, has("at_risk>=9s"))
	} else if strings.HasPrefix(w.Name, "lost-quorum") {
		wanted = append(wanted, has("unavailable>=7500ms"), has("quorum.recovery<=500ms"))
	}
	for _, k := range w.conditions {
		wanted = append(wanted, conditionPurposes[k]...)
	}
	for _, f := range features {
		if f.workload == w.Name {
			wanted = append(wanted, f.usedBy)
		}
	}
	return wanted
}

// TestLongWorkloadsDoWhatTheirNamesSay reads the saved suite, which the gate in CI keeps equal to the code.
func TestLongWorkloadsDoWhatTheirNamesSay(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	for _, w := range Suite {
		wanted := purposesOf(w)
		s, err := readRuns(o, filepath.Join(savedSuite, w.Name+".json"))
		if err != nil || wanted == nil {
			t.Fatalf("%s has %d purposes: %v", w.Name, len(wanted), err)
		}
		for _, r := range s.simulated() {
			if f := lists.Find(r.Faults, func(f result.Fault) bool { return f.Skipped != "" }); f != nil {
				t.Errorf("%s of %s skipped a fault: %s", w.Name, r.Protocol, f.Skipped)
			}
			for i, shows := range wanted {
				if !shows(&s.Config, r) {
					t.Errorf("%s of %s misses purpose %d", w.Name, r.Protocol, i+1)
				}
			}
		}
	}
}
