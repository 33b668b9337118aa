//go:build long && linux

package examples

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/support/testdir"
	"github.com/consbench/consbench/cmd"
)

const pySyncObj = "pysyncobj/node.py"

func wantMatches(t *testing.T, out []byte, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			t.Errorf("the output does not match %q:\n%s", pattern, out)
		}
	}
}

func TestIntegrationLiveCheckPasses(t *testing.T) {
	node, temporary := hashicorp(t), testdir.New(t)
	t.Setenv("TMPDIR", temporary)
	out := consbench(t, 0, "check", "--exec", node, "--upgrade-to", node, "--seeds=2", "--nodes=3",
		"--save", filepath.Join(temporary, "case.json"))
	wantMatches(t, out, "no violation in [34] cases in real time with crashes", "FAULTS +crash", "LEADERS +[1-9]", "CHECKED +[1-9]",
		"power-loss", `restart\s+[1-9]`, "SKIPPED +torn writes")
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("the search left the files %v", left)
	}
}

// forgottenTerm matches the violations that a second leader in one term can cause. The library identifies an entry
// by its index and term, so that leader can also give a request the result of another one, or no result.
const forgottenTerm = `VIOLATION +(one leader per term|linearizable|` +
	`nodes healthy:[\s\S]*(lin-kv\s+does\s+not\s+allow|'NoneType'\s+object\s+is\s+not\s+a\s+mapping))`

// emptyJournal matches the failure to restart after a power loss has emptied a journal that was never synced.
const emptyJournal = `VIOLATION +nodes healthy:[\s\S]*cannot\s+mmap\s+an\s+empty\s+file`

// PySyncObj 0.3.11 stores neither its term nor its vote, and does not sync its journal. The search ends at whichever
// shows first. The time limit is far above what it needs.
func TestIntegrationLiveCheckFails(t *testing.T) {
	dir := t.TempDir()
	saved := filepath.Join(dir, "case.json")
	out := consbench(t, 3, "check", "--exec", pySyncObj, "--time=5m", "--nodes=3", "--jobs=3", "--save", saved)
	wantMatches(t, out, forgottenTerm+"|"+emptyJournal, "RECURS +in [0-5] of 5 replays")
	if !bytes.Contains(out, []byte("nodes healthy:")) { // A run that a node ends has no warnings.
		wantMatches(t, out, `term\s+and\s+vote`)
	}
	if _, err := os.Stat(filepath.Join(dir, "case-evidence", "case.json")); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "case-evidence", "timeline.txt")); err != nil {
		t.Error(err)
	}
	consbench(t, 1, "check", "--replay", saved) // A file alone starts nothing.
}

func TestIntegrationLiveReplay(t *testing.T) {
	node := bug{line: `for line in lines:
            self.replay(json.loads(line))`, replacement: "assert not lines"}.plant(t)
	saved := filepath.Join(testdir.New(t), "case.json")
	const restart = `{"schema": "consbench.live-case/v1", "protocol": "exec", "seed": 1,
		"settings": {"duration": "1m", "rate": "10/s"}, "faults": ["crash all at 0s for 1ms"]}`
	if err := os.WriteFile(saved, []byte(restart), 0o600); err != nil {
		t.Fatal(err)
	}
	wantMatches(t, consbench(t, 3, "check", "--exec", node, "--replay", saved), "AssertionError", "in 5 of 5 replays")
}

// PySyncObj needs more than three heartbeats per election timeout.
func TestIntegrationRejectedTimers(t *testing.T) {
	for _, command := range []string{"run", "check"} {
		var out bytes.Buffer
		args := []string{command, "--exec", pySyncObj, "--election-timeout=150ms-300ms", "--heartbeat=50ms"}
		if status := cmd.Main(builtin.Protocols(), args, &out, &out); status != 1 {
			t.Errorf("%s exited with status %d, want 1", command, status)
		}
		wantMatches(t, out.Bytes(), `--election-timeout\s+150ms-300ms`, `try\s+--heartbeat\s+15ms`)
	}
}
