//go:build long && unix

// Package examples tests the example nodes through the command line. Run the tests with make examples.
// They fail if Python 3, a C compiler, libraft or Jansson is missing.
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

// libraft builds the C example if it is out of date, and returns the command that runs it.
func libraft(t testing.TB) string {
	t.Helper()
	const program = "bin/libraft-node"
	if out, err := exec.Command("make", "-C", "..", program).CombinedOutput(); err != nil {
		t.Fatalf("cannot build %s, which needs libraft-dev and libjansson-dev: %v\n%s", program, err, out)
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
