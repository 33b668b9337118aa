//go:build long && unix

package examples

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A bug replaces one line of the Python example. The indentation is kept.
type bug struct{ name, line, replacement string }

var (
	localRead = bug{
		name: "local read",
		line: `self.storage.set_entries(len(self.log), [[self.storage.term, client, request]])`,
		replacement: `self.reply(client, request, self.execute(request)) if request["type"] == "read" else ` +
			`self.storage.set_entries(len(self.log), [[self.storage.term, client, request]])`,
	}
	voteNotPersisted = bug{
		name:        "vote not persisted",
		line:        `self.unsynced.append({"term": term, "vote": vote})`,
		replacement: `self.unsynced.append({"term": term, "vote": None})`,
	}
	olderTermCommitted = bug{
		name:        "older term committed by counting",
		line:        `if self.log[index][0] == self.storage.term:`,
		replacement: `if True:`,
	}
	bugs = []bug{localRead, voteNotPersisted, olderTermCommitted}
)

// plant returns the command that runs a copy of the Python example with the bug.
func (b bug) plant(t testing.TB) string {
	t.Helper()
	source, err := os.ReadFile(pythonSource)
	if err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(string(source), b.line); n != 1 {
		t.Fatalf("%s contains the line %q %d times, want once", pythonSource, b.line, n)
	}
	path := filepath.Join(t.TempDir(), "raft.py")
	if err := os.WriteFile(path, []byte(strings.Replace(string(source), b.line, b.replacement, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	return python(t, path)
}
