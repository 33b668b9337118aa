//go:build mutants

package swarm_test

import (
	"bytes"
	"context"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/mutant"
)

// TestMutantsShrink checks, for one mutant of each layer, that shrinking leaves at most a
// quarter of the events of the failing case.
func TestMutantsShrink(t *testing.T) {
	for _, name := range []string{"raft-votes-for-shorter-log", "multi-acks-unsynced", "paxos-counts-unsynced", "log-drops-last", "session-no-dedup"} {
		id, ok := mutant.Named(name)
		if !ok {
			t.Fatalf("there is no mutant %q", name)
		}
		i := slices.IndexFunc(protocols, func(p smr.Protocol) bool { return p.Name == id.Info().Protocols[0] })
		t.Run(name, func(t *testing.T) {
			hunt := swarm.Hunt{Mutant: id, Protocol: protocols[i], First: 1, Kills: 1, Limit: 1000, Jobs: 2, Keyless: true, Shrink: time.Minute}
			k, err := hunt.Run(context.Background())
			if err != nil {
				t.Fatal(err)
			}
			if k.Survived {
				t.Fatalf("not found in %d seeds", k.Ran)
			}
			s := k.Shrunk
			if s.Outcome.Events > s.Before/4 {
				t.Errorf("seed %d has shrunk to %d events of %d\nreplay: CONSBENCH_MUTANT=%s go run %s ./cmd/consbench check -p %s --seed %d",
					k.Seed, s.Outcome.Events, s.Before, name, mutant.BuildFlags, hunt.Protocol.Name, k.Seed)
			}
			t.Logf("seed %d: %d events of %d in %d runs", k.Seed, s.Outcome.Events, s.Before, s.Runs)
		})
	}
}

// TestMutantsTold checks that a transcript also shows the evidence for violations that are
// detected only at the end of a run: the state of each replica, or the operation that
// cannot be linearized.
func TestMutantsTold(t *testing.T) {
	for name, of := range map[string]struct {
		mutant    string
		invariant invariant.Invariant
	}{
		"differ":   {"session-table-forgotten", invariant.Agreement},
		"unplaced": {"session-answers-early", invariant.Linearizable},
	} {
		t.Run(name, func(t *testing.T) {
			path := "testdata/transcript/" + name
			data, err := os.ReadFile(path + ".json")
			if err != nil {
				t.Fatal(err)
			}
			c, err := swarm.Parse(data)
			if err != nil {
				t.Fatal(err)
			}
			id, _ := mutant.Named(of.mutant)
			mutant.Choose(id, 0)
			defer mutant.Choose(mutant.None, 0)
			i := slices.IndexFunc(protocols, func(p smr.Protocol) bool { return p.Name == c.Protocol })
			var told bytes.Buffer
			out, err := new(swarm.Runner).Transcribe(context.Background(), &told, protocols[i], c)
			if err != nil {
				t.Fatal(err)
			}
			if out.Violation == nil || out.Violation.Invariant != of.invariant {
				t.Fatalf("violation: %v", out.Violation)
			}
			if *update {
				if err := os.WriteFile(path+".txt", told.Bytes(), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(told.Bytes(), want) {
				t.Errorf("the transcript differs from %s.txt; run with -update to rewrite the file:\n%s", path, &told)
			}
		})
	}
}

// TestMutantsBuildOverwritesReleasedMemory checks the property that lets a search in this build
// detect the use of a block after its release.
func TestMutantsBuildOverwritesReleasedMemory(t *testing.T) {
	const text = "an entry"
	block := new(arena.Pool).Get(len(text))
	data := block.Bytes[:len(text)]
	copy(data, text)
	block.Release()
	if string(data) == text {
		t.Error("a released block keeps its content")
	}
}
