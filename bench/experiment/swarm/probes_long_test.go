//go:build long

package swarm_test

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// A probe is rare if fewer than commonSeeds of the first surveySeeds reach it. The thousands of seeds of a soak then
// miss one of the other probes with a negligible probability.
const (
	surveySeeds = 1000
	commonSeeds = 10
	lastSeed    = 100_000 // a probe that no seed up to this one reaches counts as unreachable
)

// TestRareProbes checks that each pinned seed still reaches its probe. Most changes to a core or to the generator give
// a seed another execution, so only the soak runs this test. With -update, it searches for new seeds.
func TestRareProbes(t *testing.T) {
	if testing.Short() {
		t.Skip("only the soak needs the pinned seeds")
	}
	pinned := rareProbes(t)
	for _, p := range protocols {
		t.Run(p.Name, func(t *testing.T) {
			if *update {
				pinned[p.Name] = pinRareProbes(t, p, pinned[p.Name])
				saveRareProbes(t, pinned)
			}
			for name, seed := range pinned[p.Name] {
				if !slices.Contains(reachedBy(t, p, seed), name) {
					t.Errorf("seed %d no longer reaches %s; to find another, run:\n"+
						"go test -tags long ./bench/experiment/swarm -timeout 1h -run '%s$' -update", seed, name, t.Name())
				}
			}
		})
	}
}

// reachedBy runs a seed, which must pass, and returns the names of the probes that it reached.
func reachedBy(t *testing.T, p smr.Protocol, seed uint64) (names []string) {
	t.Helper()
	out, err := swarm.Run(t.Context(), p, swarm.Draw(p, seed))
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation != nil {
		t.Fatalf("%v\nreplay: consbench check -p %s --seed %d", out.Violation, p.Name, seed)
	}
	for _, id := range probe.Of(p.Name) {
		if out.Probes.Hits(id) > 0 {
			names = append(names, id.String())
		}
	}
	return names
}

// pinRareProbes returns a seed for each rare probe of p. It tries the previous seeds before a longer search.
func pinRareProbes(t *testing.T, p smr.Protocol, previous probeSeeds) probeSeeds {
	found := probeSeeds{}
	counts := map[string]int{}
	try := func(seed uint64) []string {
		reached := reachedBy(t, p, seed)
		for _, name := range reached {
			if found[name] == 0 {
				found[name] = seed
			}
		}
		return reached
	}
	for seed := uint64(1); seed <= surveySeeds; seed++ {
		for _, name := range try(seed) {
			counts[name]++
		}
	}
	for name, seed := range previous {
		if found[name] == 0 {
			try(seed)
		}
	}
	rare := probeSeeds{}
	next := uint64(surveySeeds + 1)
	for _, id := range probe.Of(p.Name) {
		name := id.String()
		if counts[name] >= commonSeeds {
			continue
		}
		for ; found[name] == 0 && next <= lastSeed; next++ {
			try(next)
		}
		if found[name] == 0 {
			t.Fatalf("no seed up to %d reaches %s", lastSeed, name)
		}
		t.Logf("%d of the first %d seeds reach %s; pinning seed %d", counts[name], surveySeeds, name, found[name])
		rare[name] = found[name]
	}
	return rare
}

func saveRareProbes(t *testing.T, pinned map[string]probeSeeds) {
	text, err := json.MarshalIndent(pinned, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("testdata/rare-probes.json", append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}
