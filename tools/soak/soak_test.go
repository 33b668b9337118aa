package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/sample"
)

var (
	missEvery = flag.Uint64("fake.miss", 0, "TestFake misses its bound on the multiples of this seed")
	failAt    = flag.Uint64("fake.fail", 0, "TestFake fails on this seed")
	strict    = flag.Bool("fake.strict", false, "TestFake's share is strict")
	reachAt   = flag.Uint64("fake.reach", 1, "TestFake reaches its rare path on this seed")
)

// TestFake is the test that the other tests run in shards.
func TestFake(t *testing.T) {
	share := sample.Share{Name: "raft", Limit: 0.01, Strict: *strict}
	unreached := []string{"the rare path"}
	for _, seed := range sample.Seeds(1) {
		share.Cases++
		if *missEvery != 0 && seed%*missEvery == 0 {
			share.Misses++
		}
		if seed == *reachAt {
			unreached = nil
		}
		if seed == *failAt {
			t.Errorf("seed %d collapsed", seed)
		}
	}
	sample.Judge(t, share)
	sample.Unreached(t, unreached)
}

func fakePart(name, flags string) part {
	return part{name: name, dir: ".", test: "TestFake", flags: sampleFlags + " " + flags, seeds: 450, perMinute: 100}
}

func longFakePart(name, flags string) part {
	p := fakePart(name, flags)
	p.long = true
	return p
}

// runFake runs a soak on this test binary, whose version stands for its hash. It returns the progress and summary.
func runFake(ctx context.Context, t *testing.T, s *soak, version byte) (string, error) {
	t.Helper()
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	self := binary{path: path, hash: [32]byte{version}}
	shards, err := s.plan(map[string]binary{".": self, peersTests: self})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	s.progress = &out
	if err := s.runMissing(ctx, shards, t.TempDir()); err != nil && ctx.Err() == nil {
		t.Fatal(err)
	}
	err = summarize(&out, s.parts, shards)
	text := strings.Join(strings.Fields(out.String()), " ")
	cpuTime := regexp.MustCompile(` \d+( \d+ of 450)`)
	return cpuTime.ReplaceAllString(text, "$1"), err
}

func TestResume(t *testing.T) {
	// With a limit that has already passed, each invocation runs one shard.
	s := &soak{parts: []part{fakePart("a", ""), fakePart("b", "")}, dir: t.TempDir(), first: 1, jobs: 1, limit: -1}
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for i, step := range []struct {
		ctx     context.Context
		version byte
		want    string
	}{
		{t.Context(), 1, "a 8 of 450 8 0 incomplete b 0 of 450 0 - skipped"},
		{interrupted, 1, "b: all checks, because no shard has run 2 of 2 parts"},
		{t.Context(), 1, "1 of 22 shards have already run on this code b, seeds 1 to 8: ok"},
		{interrupted, 1, "2 of 2 parts are incomplete, and 2 of 22 shards have run"},
		{t.Context(), 1, "seeds 9 to 16: ok"},
		{t.Context(), 2, "0 of 22 shards have already run on this code a, seeds 1 to 8: ok"},
	} {
		if out, err := runFake(step.ctx, t, s, step.version); err != nil || !strings.Contains(out, step.want) {
			t.Fatalf("step %d: want %q, got error %v and:\n%s", i, step.want, err, out)
		}
	}
}

func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		part  part
		fails bool
		want  string
	}{
		{fakePart("chance", "-fake.miss 60"), false, "450 of 450 450 7 passed raft 450 7 1.6%"},
		// No single shard has significantly too many misses.
		{fakePart("misses", "-fake.miss 30"), true, "raft: 15 of 450 cases missed"},
		{fakePart("allowed", "-fake.miss 32"), false, "raft 450 14 3.1% (limit 1%, fails at 15)"},
		{longFakePart("long", "-fake.miss 32"), true, "raft 450 14 3.1% (limit 1%, fails at 11)"},
		{fakePart("strict-chance", "-fake.strict -fake.miss 60"), false, "has applied all checks"},
		{fakePart("strict-misses", "-fake.strict -fake.miss 30"), true, "raft: 15 of 450 cases missed"},
		{longFakePart("strict-long", "-fake.strict -fake.miss 90"), true, "raft: 5 of 450 cases missed"},
		{fakePart("collapse", "-fake.fail 450"), true, "-run '^TestFake$' -sample.shard -sample.first 372 -sample.seeds 79"},
		{fakePart("reached", "-fake.reach 222"), false, "passed"},
		{fakePart("unreached", "-fake.reach 451"), true, "no seed reached the rare path"},
		{part{name: "renamed", dir: ".", test: "TestGone", seeds: 1, perMinute: 1}, true, "TestGone is missing"},
	} {
		s := &soak{parts: []part{c.part}, dir: t.TempDir(), first: 1, jobs: 2}
		for _, invocation := range []string{"first", "resumed"} {
			if out, err := runFake(t.Context(), t, s, 1); (err != nil) != c.fails || !strings.Contains(out, c.want) {
				t.Errorf("%s, %s: want %q and failure=%v, got error %v and:\n%s", c.part.name, invocation, c.want, c.fails, err, out)
			}
		}
	}
}

func TestWaitingPartHasItsOwnJob(t *testing.T) {
	live := fakePart("live", "")
	live.dir = peersTests
	// With a limit that has already passed, each queue runs one shard.
	s := &soak{parts: []part{fakePart("a", ""), fakePart("b", ""), live}, dir: t.TempDir(), first: 1, jobs: 1, limit: -1}
	const want = "a 8 of 450 8 0 incomplete b 0 of 450 0 - skipped live 8 of 450"
	if out, err := runFake(t.Context(), t, s, 1); err != nil || !strings.Contains(out, want) {
		t.Errorf("want %q, got error %v and:\n%s", want, err, out)
	}
}

func TestSummaryNamesUnappliedChecks(t *testing.T) {
	tiny := fakePart("tiny", "")
	tiny.seeds = 1
	for _, c := range []struct {
		part part
		want string
	}{
		{fakePart("a", "-fake.reach 400"), "a: the coverage, which still lacks the rare path"},
		{longFakePart("b", "-fake.strict"), `b: the strict limit of "raft"`},
		{tiny, `tiny: the limit of "raft", because it has too few cases (1) to fail`},
	} {
		oneShard := &soak{parts: []part{c.part}, dir: t.TempDir(), first: 1, jobs: 1, limit: -1}
		out, err := runFake(t.Context(), t, oneShard, 1)
		want := "The soak did not apply these checks: " + c.want
		if err != nil || !strings.Contains(out, want) || strings.Contains(out, "has applied all checks") {
			t.Errorf("want %q, got error %v and:\n%s", want, err, out)
		}
	}
}

// testsIn returns the source of each test in a directory of the repository, by its name.
func testsIn(t *testing.T, dir string) map[string]string {
	files, err := filepath.Glob(filepath.Join("../..", dir, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	tests := map[string]string{}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for function := range strings.SplitSeq(string(source), "\nfunc ") {
			if name, body, _ := strings.Cut(function, "("); strings.HasPrefix(name, "Test") {
				tests[name] = body
			}
		}
	}
	return tests
}

// TestPartsMatchTheTests checks that each part has a test, and that each test with two bounds is a part.
func TestPartsMatchTheTests(t *testing.T) {
	parts := allParts(false)
	for _, p := range parts {
		top, _, _ := strings.Cut(p.test, "/")
		pattern := regexp.MustCompile("^" + top + "$")
		if !slices.ContainsFunc(slices.Collect(maps.Keys(testsIn(t, p.dir))), pattern.MatchString) {
			t.Errorf("part %s: %s has no test %s", p.name, p.dir, top)
		}
	}
	tests := testsIn(t, systemTests)
	drawsCases := regexp.MustCompile(`\beach\w+Case\(`)
	for name, body := range tests {
		if !drawsCases.MatchString(body) {
			continue
		}
		if !slices.ContainsFunc(parts, func(p part) bool { return p.test == name }) {
			t.Errorf("%s is randomized; add it to parts.go", name)
		}
		if !strings.HasPrefix(name, "TestLong") && !strings.Contains(tests["TestLongSamples"], fmt.Sprintf("%q", name)) {
			t.Errorf("%s has only one seed in make test; add it to TestLongSamples", name)
		}
	}
}

// TestRealPart builds a part of the soak and runs a few of its seeds. A second build must find their results.
func TestRealPart(t *testing.T) {
	s, err := parseFlags([]string{"-root", "../..", "-only", "^flow/crash$", "-first", "7"})
	if err != nil {
		t.Fatal(err)
	}
	s.dir = t.TempDir()
	s.parts[0].seeds = 2
	var out strings.Builder
	s.out = &out
	s.progress = &out
	for range 2 {
		if err := s.run(t.Context()); err != nil {
			t.Fatalf("%v\n%s", err, &out)
		}
	}
	if !regexp.MustCompile(`(?s)1 of 1 shards have already run.*flow/crash +\d+ +2 of 2 +4 +\d +passed`).MatchString(out.String()) {
		t.Errorf("want the saved result of two seeds for each of two protocols, got:\n%s", &out)
	}
}
