//go:build long

package gate

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/support/lists"
)

// TestLongSuiteCoversTheVerbs reads what the saved runs did, because a schedule can name a fault that is then skipped.
func TestLongSuiteCoversTheVerbs(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	var seen []occurrence
	for _, w := range Suite {
		s, err := readRuns(o, filepath.Join(savedSuite, w.Name+".json"))
		if err != nil {
			t.Fatal(err)
		}
		seen = append(seen, lists.FlatMap(s.simulated(), occurrencesIn)...)
	}
	for _, p := range o.Protocols {
		for _, verb := range fault.Verbs() {
			if !capability.Simulated(&p).Has(verb.Needs()) {
				continue
			}
			for _, manner := range requiredManners(verb) {
				if !slices.Contains(seen, occurrence{p.Name, verb.String(), manner}) {
					t.Errorf("no workload of %s has %q %s", p.Name, verb, manner)
				}
			}
		}
	}
}
