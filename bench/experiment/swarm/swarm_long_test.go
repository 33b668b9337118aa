//go:build long

package swarm_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/raft"
)

// TestLongShrinkNoProgress checks that a case without progress shrinks, and still fails with the full time limit.
func TestLongShrinkNoProgress(t *testing.T) {
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.New(cfg)
		return deaf{core}, err
	}
	c := swarm.PlainCase()
	small, err := new(swarm.Runner).Shrink(context.Background(), p, c, 1<<40)
	if err != nil {
		t.Fatal(err)
	}
	if small == nil || small.Outcome.Violation.Invariant != invariant.Progress {
		t.Fatalf("shrunk: %+v, want a case without progress", small)
	}
	if small.Outcome.Events > small.Before/4 {
		t.Errorf("shrunk to %d events of %d", small.Outcome.Events, small.Before)
	}
	patient := *small.Case
	patient.Patience = 0
	out, err := swarm.Run(context.Background(), p, &patient)
	if err != nil || out.Violation == nil || out.Violation.Invariant != invariant.Progress {
		t.Errorf("with patience: %v, %v", out, err)
	}
	t.Logf("%d events of %d in %d runs, patience %v", small.Outcome.Events, small.Before, small.Runs, small.Case.Patience)
}

// TestLongDrawnCasesAreValid covers far more seeds than the tests that run their cases.
func TestLongDrawnCasesAreValid(t *testing.T) {
	for _, p := range protocols {
		for seed := range uint64(10_000) {
			if err := swarm.Draw(p, seed).Validate(); err != nil {
				t.Fatalf("%s seed %d: %v", p.Name, seed, err)
			}
		}
	}
}

func TestLongSearch(t *testing.T) { search(t, 60, true) }

func TestLongToy(t *testing.T) { toy(t, 500) }

func TestLongTwice(t *testing.T) {
	nightly.Only(t)
	twice(t, 30)
}

// TestLongSearchIgnoresJobs checks that the failing seed and the coverage do not depend on Jobs.
func TestLongSearchIgnoresJobs(t *testing.T) {
	search := func(jobs int) string {
		failing, err := (&swarm.Search{Protocol: forgetfulRaft(), First: 1, Seeds: 1000, Jobs: jobs}).Run(t.Context())
		if err != nil || failing.Failed == nil {
			t.Fatal("no failure:", err)
		}
		clean, err := (&swarm.Search{Protocol: raft.Protocol, First: 1, Seeds: 30, Jobs: jobs}).Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(failing.Failed.Seed, failing.Seeds, failing.Events, clean.Events, clean.Result().UnreachedPairs)
	}
	if one, many := search(1), search(5); one != many {
		t.Errorf("one job gives %s, but five give %s", one, many)
	}
}
