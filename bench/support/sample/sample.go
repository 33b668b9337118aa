// Package sample chooses the seeds of randomized tests, and judges the share of their cases that missed a bound.
// Only tests and tools/soak import it.
//
// The same test runs at three sizes. It has a few seeds in make test, and more with the build tag long. The soak
// runs it in shards, each with its own range of seeds, and judges the totals of all shards.
package sample

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"strings"
	"testing"
)

var (
	firstSeed = flag.Uint64("sample.first", 1, "the first seed of each randomized test")
	seedCount = flag.Int("sample.seeds", 0, "the number of seeds of each randomized test (default: the test's own)")
	inShard   = flag.Bool("sample.shard", false, "report shares and coverage to the soak, which judges their totals")
)

// Size returns long if the tests were built with the tag long, and otherwise quick.
func Size(quick, long int) int {
	if longBuild {
		return long
	}
	return quick
}

// Seeds returns the seeds 1 to n, unless the flags -sample.first and -sample.seeds select others.
func Seeds(n int) []uint64 {
	seeds := make([]uint64, cmp.Or(*seedCount, n))
	for i := range seeds {
		seeds[i] = *firstSeed + uint64(i)
	}
	return seeds
}

// InShard reports whether the test runs as a shard of the soak. A shard can have very few seeds, so it must leave any
// requirement on all seeds together to [Judge] or [Unreached].
func InShard() bool { return *inShard }

// Large reports whether the sample is large enough for a strict share. That is so in the soak, and for the test's own
// seeds with the tag long.
func Large() bool { return *inShard || longBuild && OwnSeeds() }

// OwnSeeds reports whether [Seeds] returns the seeds that the test asks for, because no flag selects others.
func OwnSeeds() bool { return !*inShard && *firstSeed == 1 && *seedCount == 0 }

// Report is one message from a test to the soak. Exactly one of its fields is set.
type Report struct {
	Share    *Share    `json:"share,omitempty"`
	Coverage *Coverage `json:"coverage,omitempty"`
}

// Coverage names the code paths that no seed of a shard reached. Another shard must reach each of them.
type Coverage struct {
	Unreached []string `json:"unreached"`
}

// reportPrefix precedes each report in the output of a test.
const reportPrefix = "report to the soak: "

// Judge fails the test if too many of its cases missed. In a shard, it leaves that decision to the soak.
func Judge(t testing.TB, s Share) {
	t.Helper()
	switch {
	case *inShard:
		send(t, Report{Share: &s})
	case s.Exceeded(true):
		t.Error(s)
	default:
		t.Log(s)
	}
}

// Unreached tells the soak which code paths the test did not reach. Other runs are too short to reach them all.
// A test calls it once.
func Unreached(t testing.TB, paths []string) {
	t.Helper()
	if *inShard {
		send(t, Report{Coverage: &Coverage{Unreached: paths}})
	}
}

// Cover is like [Unreached], but the test's own seeds must also reach every path, so it fails the test if they did not.
// Seeds that flags select may be few, as in a replay, so outside the soak their gaps are only logged.
func Cover(t testing.TB, unreached []string) {
	t.Helper()
	Unreached(t, unreached)
	missing := strings.Join(unreached, ", ")
	switch {
	case len(unreached) == 0 || *inShard:
	case OwnSeeds():
		t.Error("no case reached " + missing + "; pin a seed that does")
	default:
		t.Log("the selected seeds did not reach " + missing)
	}
}

func send(t testing.TB, r Report) {
	t.Helper()
	text, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(reportPrefix + string(text))
}

// Reports returns the reports in the verbose output of a shard.
func Reports(output string) ([]Report, error) {
	var reports []Report
	for line := range strings.Lines(output) {
		_, text, found := strings.Cut(line, reportPrefix)
		if !found {
			continue
		}
		var r Report
		if err := json.Unmarshal([]byte(text), &r); err != nil {
			return nil, fmt.Errorf("cannot read the report %q: %w", text, err)
		}
		reports = append(reports, r)
	}
	return reports, nil
}
