//go:build long

package revision

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// tracedProgram prints an empty result for any arguments. It runs only used and the first branch of pick.
const tracedProgram = `package main

import "os"

const limit = 1

type queue[T any] struct{}

func main() {
	used()
	pick(true)
	os.Stdout.WriteString(` + "`" + `{"schema": "` + result.Schema + `", "config": {}}` + "`" + `)
}

func used() int { return 1 }

func (q *queue[T]) unused() int { return 2 }

func pick(first bool) int {
	if first {
		return 3
	}
	return 4
}
`

func sourceTree(t *testing.T, program string) *Binary {
	dir := t.TempDir()
	b := &Binary{Path: filepath.Join(dir, executable(runtime.GOOS, "consbench")), tree: filepath.Join(dir, "tree")}
	main := filepath.Join(b.tree, "cmd", "consbench")
	if err := os.MkdirAll(main, 0o755); err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{
		filepath.Join(b.tree, "go.mod"): "module example.com/traced\n\ngo 1.24\n",
		filepath.Join(main, "main.go"):  program,
	} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return b
}

func TestIntegrationNotRun(t *testing.T) {
	if testing.Short() {
		t.Skip("the race detector cannot see into the programs that this test builds")
	}
	const file = "cmd/consbench/main.go"
	old := sourceTree(t, tracedProgram)
	for _, c := range []struct {
		from, to            string
		reached, widespread bool
		notRun              []result.GateFunction
	}{
		{from: "return 2", to: "/* a comment */ return 2"},
		{from: "limit = 1", to: "limit = 2", widespread: true},
		{from: "return 1", to: "return 10", reached: true},
		{from: "return 3", to: "return 30", reached: true},
		{from: "return 2", to: "return 20", notRun: []result.GateFunction{{File: file, Line: 17, Name: "queue.unused"}}},
		{
			from: "return 4", to: "return 40", reached: true,
			notRun: []result.GateFunction{{File: file, Line: 23, Name: "pick", Partly: true}},
		},
		{ // The text of the new statement occurs elsewhere in the function.
			from: "if first {", to: "if !first {\nreturn 4\n}\nif first {", reached: true,
			notRun: []result.GateFunction{{File: file, Line: 21, Name: "pick", Partly: true}},
		},
		{
			from: "unused", to: "renamed", widespread: true,
			notRun: []result.GateFunction{{File: file, Line: 17, Name: "queue.renamed"}},
		},
	} {
		now := sourceTree(t, strings.Replace(tracedProgram, c.from, c.to, 1))
		changes, err := Compare(t.Context(), old, now)
		if err != nil {
			t.Fatal(err)
		}
		var profile Profile
		if packages := changes.Packages(); packages != nil {
			covered, err := now.Instrument(t.Context(), packages)
			if err == nil {
				profile, err = covered.Profile(t.Context(), nil, bench.Defaults())
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		got := changes.NotRun(profile)
		if !slices.Equal(got, c.notRun) || changes.Reached(profile) != c.reached || changes.Widespread != c.widespread {
			t.Errorf("%q: not run %v, reached %t, widespread %t", c.to, got, changes.Reached(profile), changes.Widespread)
		}
	}
}

func TestIntegrationChangesBehindSymlink(t *testing.T) {
	now := sourceTree(t, strings.Replace(tracedProgram, "return 2", "return 20", 1))
	link := filepath.Join(t.TempDir(), "a link")
	if err := os.Symlink(now.tree, link); err != nil {
		t.Fatal(err)
	}
	t.Chdir(link)
	changes, err := Compare(t.Context(), sourceTree(t, tracedProgram), now)
	if err != nil {
		t.Fatal(err)
	}
	if len(changes.functions) != 1 || changes.functions[0].File != "cmd/consbench/main.go" || changes.Widespread {
		t.Errorf("got %+v, want one changed function", changes)
	}
}
