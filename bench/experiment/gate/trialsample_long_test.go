//go:build long

package gate

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/raft"
)

// TestLongReseedingsPassTheSavedElections gives Raft other random numbers, and checks it against the repository's trials.
func TestLongReseedingsPassTheSavedElections(t *testing.T) {
	nightly.Only(t)
	const dir = "../../../results/baseline/"
	for reseeding := uint64(1); reseeding <= 4; reseeding++ {
		o := new(fakeBuild).options()
		o.Only = []string{"raft"}
		o.Progress.Trials = func(*result.ElectionConfig, int) {}
		o.Protocols[0].New = func(c smr.Config) (smr.Core, error) {
			c.Seed ^= reseeding * 0x5bd1e995
			return raft.Protocol.New(c)
		}
		baselines, err := ReadBaselines(o, []string{dir + "elections-pre-vote.json", dir + "elections-distinct-logs.json"})
		if err != nil {
			t.Fatal(err)
		}
		if g, errs := Check(t.Context(), o, baselines); g.Verdict != result.GatePass || g.Changed == 0 {
			t.Errorf("reseeding %d: %s, with %d changed figures and the errors %v\n%s",
				reseeding, g.Verdict, g.Changed, errs, plainReport(t, g))
		}
	}
}
