//go:build long

package gate

import (
	"testing"

	"github.com/consbench/consbench/bench/builtin"
)

// Users cannot change the standard workloads, so a warning in every report would only teach them to ignore warnings.
func TestLongTheSavedSuiteOfRaftHasOnlyExpectedWarnings(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	o.Only = []string{"raft"}
	baselines, err := ReadBaselines(o, []string{savedSuite})
	if err != nil {
		t.Fatal(err)
	}
	g := newLedger()
	for _, s := range sourcesOf(baselines) {
		g.countSimulated(s, s.File)
	}
	for _, w := range g.runWarnings.Counts() {
		if w.Serious() {
			t.Errorf("unexpected warning: %+v", w)
		}
	}
}
