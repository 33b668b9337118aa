//go:build long

package gate

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

const module = "github.com/consbench/consbench/"

// coveredPackages are the cores and their shared helpers, the replica, the client and the log.
var coveredPackages = []string{
	"raft/...", "paxos/...", "bench/smr/arena", flowControl, "bench/smr/readindex", "bench/smr/window",
	"bench/internal/node/replica", "bench/internal/node/client", "bench/wal",
}

// flowControl is the package of which the suite must run every statement. Its rare cases decide the performance.
const flowControl = "bench/smr/flow"

// exemption is a line of testdata/not-in-suite.txt.
type exemption struct {
	file, function string
	exists         bool // it matches a function
}

func readExemptions(t *testing.T) (all []*exemption) {
	text, err := os.ReadFile("testdata/not-in-suite.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		if len(words) == 1 {
			words = append(words, "*")
		}
		for _, function := range words[1:] {
			all = append(all, &exemption{file: words[0], function: function})
		}
	}
	return all
}

func matches(pattern, name string) bool {
	ok, _ := path.Match(strings.ReplaceAll(pattern, "/", " "), strings.ReplaceAll(name, "/", " "))
	return ok
}

// TestIntegrationSuiteCoverage saves the suite with an instrumented binary, and checks that it ran every function
// that testdata/not-in-suite.txt does not list, and all statements of those in flow control. With -v, it prints the
// statement coverage.
func TestIntegrationSuiteCoverage(t *testing.T) {
	nightly.Only(t)
	if testing.Short() {
		t.Skip("the race detector cannot see into the program that this test builds")
	}
	scratch, counters := t.TempDir(), t.TempDir()
	run := func(dir, name string, args ...string) string {
		t.Helper()
		c := exec.Command(name, args...)
		c.Dir = dir
		c.Env = append(os.Environ(), "GOCOVERDIR="+counters)
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %v: %v\n%s", name, args, err, out)
		}
		return string(out)
	}
	binary := filepath.Join(scratch, "consbench")
	packages := module + strings.Join(coveredPackages, ","+module)
	run("", "go", "build", "-o", binary, "-cover", "-coverpkg="+packages+","+module+"cmd/consbench", module+"cmd/consbench")
	run(scratch, binary, "gate", "--save", "baselines", "--seeds", "1", "--cases", "0", "--quiet")
	t.Log("\n" + run("", "go", "tool", "covdata", "percent", "-i="+counters))

	exemptions := readExemptions(t)
	for line := range strings.Lines(run("", "go", "tool", "covdata", "func", "-i="+counters)) {
		words := strings.Fields(line) // FILE:LINE: FUNCTION PERCENT
		file, _, _ := strings.Cut(strings.TrimPrefix(words[0], module), ":")
		function := strings.TrimPrefix(words[1], "*")
		if file == "total" {
			t.Log(strings.Join(words, " "))
		}
		exempt := false
		for _, e := range exemptions {
			if matches(e.file, file) && matches(e.function, function) {
				e.exists = true
				exempt = true
			}
		}
		switch share := words[2]; {
		case exempt:
		case share == "0.0%":
			t.Errorf("no workload runs %s %s; extend the suite, or list it in testdata/not-in-suite.txt", file, function)
		case share != "100.0%" && path.Dir(file) == flowControl:
			t.Errorf("the suite runs only %s of the statements of %s %s; extend it", share, file, function)
		}
	}
	for _, e := range slices.DeleteFunc(exemptions, func(e *exemption) bool { return e.exists }) {
		t.Errorf("testdata/not-in-suite.txt lists %s %s, which does not exist", e.file, e.function)
	}
}
