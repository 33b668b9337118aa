package main

import (
	"slices"
	"testing"
	"time"
)

// TestHalfAnHourIsDivided simulates one job of the long soak, whose parts take up to three times their nominal time.
func TestHalfAnHourIsDivided(t *testing.T) {
	s := &soak{parts: allParts(true), dir: t.TempDir(), first: 1}
	shards, err := s.plan(nil)
	if err != nil {
		t.Fatal(err)
	}
	turns := newSchedule(shards)
	used := map[part]time.Duration{}
	for now := time.Duration(0); now < 30*time.Minute; {
		next := turns.take()
		slowdown := time.Duration(1 + slices.Index(s.parts, next.part)%3)
		next.result = &result{Elapsed: slowdown * next.nominalTime()}
		turns.finish(next)
		used[next.part] += next.result.Elapsed
		now += next.result.Elapsed
	}
	var shares []time.Duration
	for _, p := range s.parts {
		if used[p] == 0 {
			t.Errorf("%s did not run", p.name)
		}
		if !totalOf(p, shards).complete() {
			shares = append(shares, used[p])
		}
	}
	if least, most := slices.Min(shares), slices.Max(shares); most > 2*least {
		t.Errorf("the incomplete parts got from %v to %v, want at most a factor of two", least, most)
	}
}

func TestCommitsChooseSeedsAndOrder(t *testing.T) {
	var firstShards []*shard
	for _, commit := range []string{"00000f", "00001a"} {
		first, err := firstSeedOf(commit)
		if err != nil {
			t.Fatal(err)
		}
		s := &soak{parts: allParts(true), dir: t.TempDir(), first: first}
		shards, err := s.plan(nil)
		if err != nil {
			t.Fatal(err)
		}
		planned := map[part]int{}
		for _, next := range shards {
			if next.first != first+uint64(planned[next.part]) {
				t.Fatalf("%v does not follow the previous shard", next)
			}
			planned[next.part] += next.seeds
		}
		for _, p := range s.parts {
			if planned[p] != p.seeds || p.seeds > seedsPerCommit {
				t.Errorf("%s: planned %d of %d seeds, and a commit has %d", p.name, planned[p], p.seeds, seedsPerCommit)
			}
		}
		firstShards = append(firstShards, newSchedule(shards).take())
	}
	if a, b := firstShards[0], firstShards[1]; a.part == b.part || b.first-a.first != seedsPerCommit {
		t.Errorf("the soaks start with %v and %v, want different parts and separate seeds", a, b)
	}
}
