//go:build long && unix

// Package examples tests the example nodes through the command line. Run the tests with .ci/run drill examples.
// They fail if Python 3, a C compiler, libraft, Jansson, PySyncObj, dqlite-demo or redis-server is missing.
package examples

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/cmd"
)

const pythonSource = "python/raft.py"

// interpreter resolves python3 once, because it can be a slow wrapper script.
var interpreter = sync.OnceValues(exec.Command("python3", "-c", "import sys; print(sys.executable, end='')").Output)

// python returns the command that runs a script. With -S, Python starts faster and has only its standard library.
func python(t testing.TB, script string) string {
	t.Helper()
	path, err := interpreter()
	if err != nil {
		t.Fatalf("cannot run python3: %v", err)
	}
	return quote(string(path)) + " -S " + quote(script)
}

// An example is a node that the tests run.
type example struct {
	name      string
	command   func(testing.TB) string
	simulated bool // it also runs in simulated time
}

var allExamples = []example{
	{"python", func(t testing.TB) string { return python(t, pythonSource) }, true},
	{"libraft", libraft, true},
	{"hashicorp", hashicorp, false},
	{"hashicorp direct", hashicorpDirect, false},
}

func libraft(t testing.TB) string         { return build(t, "bin/libraft-node") }
func hashicorp(t testing.TB) string       { return build(t, "bin/hashicorp-node") }
func hashicorpDirect(t testing.TB) string { return hashicorp(t) + " --direct" }

// build builds an example if it is out of date, and returns the command that runs it.
func build(t testing.TB, program string) string {
	t.Helper()
	if out, err := exec.Command("make", "-C", "..", program).CombinedOutput(); err != nil {
		t.Fatalf("cannot build %s (examples/README.md lists what it needs): %v\n%s", program, err, out)
	}
	return filepath.Join("..", program)
}

func quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

// consbench runs a command, checks its exit status and returns its standard output.
func consbench(t testing.TB, status int, args ...string) []byte {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if got := cmd.Main(builtin.Protocols(), args, &stdout, &stderr); got != status {
		t.Fatalf("consbench %q exited with status %d, want %d\n%s%s", args, got, status, &stderr, &stdout)
	}
	return stdout.Bytes()
}
