//go:build long

package gate

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// The baselines of this repository are the suite, and it uses every feature of every protocol.
func TestLongSavedSuite(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	for _, run := range (suite{o}).runs() {
		file, err := result.Load(filepath.Join(savedSuite, run.workload+".json"))
		if err != nil || !slices.Equal(file.Rerun, config.Command("run", run.input.RunFlags())) {
			t.Fatalf("%s is outdated (%v); run consbench gate --save results/baseline --update", run.workload, err)
		}
	}
	used := usedIn(t, o, workloadNames(o)...)
	if omitted := (suite{o}).omittedFeatures(o.Config.Protocols, used); omitted != nil {
		t.Errorf("the suite omits %v", omitted)
	}
}
