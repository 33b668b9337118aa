package main

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// expectOutput runs a command, checks its exit status and that it prints every text in want, and
// returns what it printed with each run of spaces and line breaks replaced by one space.
func expectOutput(t *testing.T, status int, args []string, want ...string) string {
	t.Helper()
	var out bytes.Buffer
	got := cmd.Main(protocols(), args, &out, &out)
	text := strings.Join(strings.Fields(out.String()), " ")
	if got != status {
		t.Errorf("%q: exit status %d, want %d\n%s", args, got, status, &out)
	}
	for _, w := range want {
		if !strings.Contains(text, w) {
			t.Errorf("%q: no %q in\n%s", args, w, &out)
		}
	}
	return text
}

func TestCompareSavedFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	path := func(name string) string { return name + ".json" }
	for _, delay := range []string{"1ms", "2ms"} {
		expectOutput(t, 0, []string{"sweep", "--quiet", "--over", "clients=4,8", "-d", "200ms", "--jitter", "0s", "--delay", delay, "-o", path(delay)})
	}
	a, b := path("1ms"), path("2ms")
	expectOutput(t, 0, []string{"compare", a, b}, "--delay: A 1ms B 2ms", "Compared with 1ms.json,", "did worse in median response time", "2,000/s 1,000/s")
	expectOutput(t, 0, []string{"compare", a, b, "--format", "json"}, "consbench.sweepdiff/v1")
	expectOutput(t, 2, []string{"compare", a, b, "-o", path("diff")}, "--format json")
	expectOutput(t, 2, []string{"compare", a, b, "--nodes", "5"}, "does not apply to saved sweeps")
	expectOutput(t, 2, []string{"compare", a, "raft"}, "only with one other sweep")
	for kind, want := range map[string]string{
		"comparison": "consbench report", "gate": "consbench report", "advice": "consbench report",
		"cost": "--cost", "case": "consbench check --replay", "sweepdiff": "give the two sweeps",
	} {
		if err := os.WriteFile(path(kind), []byte(`{"schema": "consbench.`+kind+`/v1"}`), 0o600); err != nil {
			t.Fatal(err)
		}
		expectOutput(t, 2, []string{"compare", path(kind), path(kind)}, want)
	}
}
