//go:build mutants

package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/mutant"
	"github.com/consbench/consbench/cmd"
)

// TestGateFindsMutants checks that the cases of the repository's baselines find deliberate bugs, in the same seed as
// consbench check does.
func TestGateFindsMutants(t *testing.T) {
	defer mutant.Choose(mutant.None, 0)
	ignore := func(string) {}
	for _, id := range slices.Concat(quick, []mutant.ID{mutant.RaftStaleReply}) {
		protocol := id.Info().Protocols[0]
		o := &gate.Options{
			Protocols: protocols(), Only: []string{protocol}, Run: bench.Run,
			Progress: gate.Progress{Stage: ignore, Step: ignore, Warn: ignore},
			SaveCase: func(context.Context, smr.Protocol, *swarm.Case, *result.GateViolation) error { return nil },
		}
		baselines, err := gate.ReadBaselines(o, []string{"../../results/baseline/steady.json"})
		if err != nil {
			t.Fatal(err)
		}
		mutant.Choose(id, 0)
		g, _ := gate.Check(t.Context(), o, baselines)
		if g.Verdict != result.GateIncorrect || g.Violation == nil {
			t.Errorf("%v survives the cases %v", id, g.Coverage.Cases)
			continue
		}
		t.Logf("%v: seed %d, %s", id, g.Violation.Seed, g.Violation.Invariant)
		var stdout, stderr bytes.Buffer
		cmd.Main(protocols(), []string{"check", "-p", protocol, "--shrink=false", "--quiet"}, &stdout, &stderr)
		if !strings.HasSuffix(stderr.String(), fmt.Sprintf("--seed %d\n", g.Violation.Seed)) {
			t.Errorf("%v: the gate fails in seed %d, but check reports %q", id, g.Violation.Seed, &stderr)
		}
	}
}
