//go:build long && linux

package examples

import (
	"bytes"
	"flag"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/cmd"
)

var (
	liveTrial = flag.Bool("live.trial", false, "run check in real time on twenty bugs, for up to two minutes each")
	liveFirst = flag.String("live.first", "1", "the first seed of that trial")
)

var livePythonBugs = []bug{
	voteNotPersisted,
	olderTermCommitted,
	{"vote ignores the last term", `body["last"] >= self.last_entry()`, `body["last"][1] >= self.last_entry()[1]`},
	{"recovery ignores truncation", `self.log[record["index"]:] = record["entries"]`, `self.log += record["entries"]`},
	{"follower commits unmatched entries", `min(body["commit"], index)`, `min(body["commit"], len(self.log) - 1)`},
}

// lockedStore lets the goroutine of a request use the store of the hashicorp example.
var lockedStore = []edit{
	{"store.go", `"io"`, `"io"; "sync"`},
	{"store.go", "type store struct{", "type store struct{ mu sync.Mutex;"},
	{"store.go", "value, found :=", "s.mu.Lock(); defer s.mu.Unlock(); value, found :="},
}

var liveHashicorpBugs = []struct {
	name  string
	edits []edit
}{
	{"lost leadership reported as no effect", []edit{
		{"main.go", "raft.ErrNotLeader):", "raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipLost):"},
	}},
	{"new leader reads without a barrier", slices.Concat(lockedStore, []edit{
		{"main.go", "entry, err :=", `if r.Type == "read" && n.raft.VerifyLeader().Error() == nil {
			return n.store.execute(r)
		}
		entry, err :=`},
	})},
	{"comparison outside the log", slices.Concat(lockedStore, []edit{
		{"main.go", "entry, err :=", `if r.Type == "cas" {
			if read := n.serve(request{Type: "read", Key: r.Key}); read.Value != nil && *read.Value == r.From {
				r.Type, r.Value = "write", r.To
				written := n.serve(r)
				if written.Type == "write_ok" {
					written.Type = "cas_ok"
				}
				return written
			}
		}
		entry, err :=`},
	})},
	{"running follower discards snapshots", slices.Concat(frequentSnapshots, []edit{
		{"store.go", "clear(s.values)", "if len(s.values) > 0 { return nil }"},
	})},
	{"log kept only in memory", slices.Concat(frequentSnapshots, []edit{
		{"start.go", "NewLogCache(cachedEntries, storage)", "NewLogCache(cachedEntries, raft.NewInmemStore())"},
	})},
}

var (
	noSync = bug{"no sync", `            if self.fsync:
                os.fsync(self.file)
`, ""}
	durabilityBugs = []bug{
		{"sync after the reply", `                self.flush()  # The followers sync while the leader does.`,
			`                for dest, body, kind in self.after_sync:
                    self.send(dest, body, kind)
                self.after_sync.clear()
                self.flush()`},
		{"vote not synced", `            if self.fsync:`, `            if self.fsync and any("entries" in record for record in self.unsynced):`},
		{"only the leader syncs", `            self.storage.sync()`, `            wanted = self.storage.fsync
            self.storage.fsync = wanted and self.role == "leader"
            self.storage.sync()
            self.storage.fsync = wanted`},
		{"sync before the flush", `            self.file.flush()
            if self.fsync:
                os.fsync(self.file)`, `            if self.fsync:
                os.fsync(self.file)
            self.file.flush()`},
	}
	hashicorpNoSync = []edit{{"start.go", "NoSync: !opts.Fsync", "NoSync: true"}}
)

// TestIntegrationLiveTrialOfDurability has five bugs that only a power loss shows. It may miss one of them.
func TestIntegrationLiveTrialOfDurability(t *testing.T) {
	var missed []string
	for _, b := range durabilityBugs {
		t.Run(b.name, func(t *testing.T) {
			node := b.plant(t)
			skipUnlessLiveTrial(t)
			if !findLive(t, node) {
				missed = append(missed, b.name)
			}
		})
	}
	t.Run("no sync", func(t *testing.T) {
		applyEdits(t, copyHashicorp(t), hashicorpNoSync)
		skipUnlessLiveTrial(t)
		if !findLive(t, hashicorpVariant(t, hashicorpNoSync)) {
			missed = append(missed, "no sync")
		}
	})
	if len(missed) > 1 {
		t.Errorf("the search missed %q, want at most one bug", missed)
	}
}

// mostMissed is how many of the bugs a trial may miss. Some need a timing that a search in real time seldom meets.
const mostMissed = 2

func TestIntegrationLiveTrial(t *testing.T) {
	var missed []string
	search := func(t *testing.T, node string) {
		if !findLive(t, node) {
			missed = append(missed, t.Name())
		}
	}
	for _, b := range livePythonBugs {
		t.Run(b.name, func(t *testing.T) {
			node := b.plant(t)
			skipUnlessLiveTrial(t)
			search(t, node)
		})
	}
	for _, b := range liveHashicorpBugs {
		t.Run(b.name, func(t *testing.T) {
			applyEdits(t, copyHashicorp(t), b.edits)
			skipUnlessLiveTrial(t)
			search(t, hashicorpVariant(t, b.edits))
		})
	}
	if len(missed) > mostMissed {
		t.Errorf("the search missed %q, want at most %d bugs", missed, mostMissed)
	}
}

func skipUnlessLiveTrial(t *testing.T) {
	if !*liveTrial {
		t.Skip("the change applies; make live-trial runs check on it")
	}
}

// findLive reports whether a search of two minutes finds a violation.
func findLive(t *testing.T, node string) bool {
	t.Chdir(t.TempDir())
	var out bytes.Buffer
	args := []string{"check", "--quiet", "--exec", node, "--network=inproc", "--time=2m", "--first", *liveFirst}
	status := cmd.Main(builtin.Protocols(), args, &out, &out)
	t.Log(&out)
	return status == 3
}
