package main

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../../../.."

// TestPairsMatch checks that every pair matches exactly once, that the result is valid Go
// syntax, and that the mutated files contain every declared mutant.
func TestPairsMatch(t *testing.T) {
	files, err := mutate(root)
	if err != nil {
		t.Fatal(err)
	}
	inserted := map[string]bool{}
	for name, text := range files {
		for _, call := range guard.FindAllStringSubmatch(text, -1) {
			inserted[call[1]] = true
		}
		if _, err := parser.ParseFile(token.NewFileSet(), name, text, 0); err != nil {
			t.Errorf("after the pairs are applied: %v", err)
		}
	}
	declarations, err := os.ReadFile(filepath.Join(root, mutantDir, "mutants.go"))
	if err != nil {
		t.Fatal(err)
	}
	ids := regexp.MustCompile(`(?m)^\t(\w+) += \w+\..*declare\(`).FindAllSubmatch(declarations, -1)
	if want := strings.Count(string(declarations), ".declare("); len(ids) == 0 || len(ids) != want {
		t.Fatalf("recognized %d of the %d declarations in mutants.go", len(ids), want)
	}
	for _, id := range ids {
		if !inserted[string(id[1])] {
			t.Errorf("no pair inserts the mutant %s", id[1])
		}
	}
}

// TestSourceHasNoMutants checks that package mutant is imported only by tests, and by the two files
// that search for mutants in a build with the tag.
func TestSourceHasNoMutants(t *testing.T) {
	var importers []string
	repository := os.DirFS(root)
	for _, dir := range []string{"bench", "cmd", "netsim", "paxos", "raft"} {
		err := fs.WalkDir(repository, dir, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				return err
			}
			source, err := fs.ReadFile(repository, name)
			if strings.Contains(string(source), mutantImport) {
				importers = append(importers, name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	want := []string{"bench/experiment/swarm/kill.go", "cmd/mutants_on.go"}
	if !slices.Equal(importers, want) {
		t.Errorf("%v import package mutant, want only %v; move the bug to a pair in %s/overlay", importers, want, mutantDir)
	}
}

func TestPairNeedsGuard(t *testing.T) {
	if _, err := parse("p", "@@ f.go\n- f(x)\n+ g(x)"); err == nil || !strings.Contains(err.Error(), "p:1: a pair needs") {
		t.Errorf("a pair without mutant.On: got error %v", err)
	}
}
