//go:build long && linux

package examples

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/cmd"
)

// withStorage returns the command of the Python example with a class of testdata/storages.py as its storage.
func withStorage(t *testing.T, class string) string {
	script, err := filepath.Abs("testdata/storages.py")
	if err != nil {
		t.Fatal(err)
	}
	return python(t, script) + " " + class
}

// aloneWithPowerLoss returns the flags of a run in which no other node can make up for a lost write.
func aloneWithPowerLoss(t *testing.T) []string {
	return onDisk(t, "--nodes=1", "--rate=20/s", "--read-ratio=0%", "--warmup=200ms", "--duration=2500ms",
		"--election-timeout=400ms-500ms", blackout)
}

// unsyncedStorages have the line that the evidence must have about their log.
var unsyncedStorages = []struct{ class, evidence string }{
	{"SyncsAnotherFile", `n1: raft.log, [\d,]+ B discarded, never synced`},
	{"UnsyncedRename", `n1: raft.log, [\d,]+ B discarded, never synced`},
	{"SyncsFirst", `n1: raft.log, [\d,]+ B discarded, last synced \S+ earlier`},
	{"AppendsRanges", `n1: raft.log, [\d,]+ B discarded, never synced\s+The node called sync_file_range`},
	{"SyncsMappedIndex", `n1: raft.log, [\d,]+ B discarded, never synced`},
}

func TestIntegrationPowerLossFindsTheUnsyncedFile(t *testing.T) {
	for _, s := range unsyncedStorages {
		t.Run(s.class, func(t *testing.T) {
			t.Parallel()
			r := firstIncorrectRun(t, withStorage(t, s.class))
			explanation, err := os.ReadFile(filepath.Join(r.Verdict.Evidence, "explanation.txt"))
			if err != nil {
				t.Fatal(err)
			}
			wantMatches(t, explanation, s.evidence)
			if discarded := r.Faults[1].Discarded; discarded == nil || *discarded == 0 {
				t.Errorf("the fault has no discarded bytes: %+v", r.Faults[1])
			}
		})
	}
}

// firstIncorrectRun tries a few seeds. A node that loses only its last entry passes if the entry changed
// nothing, such as a failed compare-and-swap.
func firstIncorrectRun(t *testing.T, node string) *result.Run {
	const seeds = 12
	for seed := range seeds {
		var stdout, stderr bytes.Buffer
		args := []string{"run", "--exec", node, "--format=json", fmt.Sprint("--seed=", seed+1)}
		status := cmd.Main(builtin.Protocols(), append(args, aloneWithPowerLoss(t)...), &stdout, &stderr)
		if status == 0 {
			continue
		}
		file, err := result.Parse(stdout.Bytes())
		if status != 3 || err != nil {
			t.Fatalf("the exit status is %d, want 3 (%v):\n%s", status, err, &stderr)
		}
		return &file.Runs[0]
	}
	t.Fatalf("all %d runs were CORRECT", seeds)
	return nil
}

func TestIntegrationCorrectStoragesSurviveAPowerLoss(t *testing.T) {
	for _, class := range []string{"Attribute", "Rename", "Mapped", "Overwritten", "SQLite", "SQLiteRollback", "PrefersRing"} {
		t.Run(class, func(t *testing.T) {
			t.Parallel()
			r := run(t, 0, withStorage(t, class), aloneWithPowerLoss(t)...)
			if r.Faults[1].Discarded == nil || testedNothing(r) {
				t.Errorf("got the fault %+v and the omissions %+v", r.Faults[1], r.Verdict.Omissions)
			}
			if reportsRing := strings.Contains(strings.Join(r.Setup, "\n"), "ENOSYS"); reportsRing != (class == "PrefersRing") {
				t.Errorf("the setup is %q", r.Setup)
			}
		})
	}
}

func testedNothing(r *result.Run) bool {
	return slices.ContainsFunc(r.Verdict.Omissions, func(o result.Omission) bool {
		return o.Extent == result.OmissionSkipped && strings.Contains(o.Reason, "tested nothing")
	})
}

func TestIntegrationPowerLossOfAnEmptyDirectory(t *testing.T) {
	if r := run(t, 0, withStorage(t, "Outside"), aloneWithPowerLoss(t)...); !testedNothing(r) {
		t.Errorf("the omissions are %+v", r.Verdict.Omissions)
	}
}

func TestIntegrationInterceptionIsNamedAsTheCause(t *testing.T) {
	for _, c := range []struct {
		class string
		flags []string
		want  string
	}{
		{"NeedsRing", aloneWithPowerLoss(t), `cannot\s+inject(?s:.*)need\s+io_uring`},
		// The run ends with the first interrupted sync, which is usually one of the first few.
		{"Interrupted", onDisk(t, "--sync-latency=1ms", "--duration=1m"), `consbench\s+intercepts(?s:.*)SA_RESTART`},
	} {
		var out bytes.Buffer
		args := append([]string{"run", "--exec", withStorage(t, c.class)}, c.flags...)
		if status := cmd.Main(builtin.Protocols(), args, &out, &out); status != 1 {
			t.Errorf("%s: the exit status is %d, want 1", c.class, status)
		}
		wantMatches(t, out.Bytes(), c.want)
	}
}

func TestIntegrationLiveTrialOfUnsyncedFiles(t *testing.T) {
	skipUnlessLiveTrial(t)
	for _, s := range unsyncedStorages {
		t.Run(s.class, func(t *testing.T) {
			if !findLive(t, withStorage(t, s.class)) {
				t.Error("the search missed the bug")
			}
		})
	}
}
