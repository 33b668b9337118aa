//go:build long && linux

package examples

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// runServers runs a description with consbench run, and requires the verdict CORRECT.
func runServers(t *testing.T, path string, flags ...string) *result.Run {
	t.Helper()
	file, err := result.Parse(consbench(t, 0, append([]string{"run", "--server", path, "--format=json"}, flags...)...))
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}

// wantFailover requires that the first fault hit the leader, and that another node took over.
func wantFailover(t *testing.T, r *result.Run) {
	t.Helper()
	f := r.Faults[0]
	if f.Until == nil || f.HitLeader == nil || !*f.HitLeader || r.Warned(result.WarnGuessedLeader) {
		t.Errorf("the fault is %+v, with the warnings %q", f, r.Warnings)
	}
}

func TestIntegrationDescribedEtcd(t *testing.T) {
	bin, err := filepath.Abs(filepath.Dir(build(t, "bin/etcd")))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	r := runServers(t, "servers/etcd.yaml", "--delay=5ms", "--rate=50/s", "-d=6s", "--warmup=0s", "--size=1KiB",
		"--election-timeout=500ms-1s", "--heartbeat=50ms", "--fault=crash leader at 500ms until healed")
	wantFailover(t, r)
	skipsCAS := func(o result.Omission) bool { return o.Check == result.CheckCompareAndSet }
	if r.Lag == nil || r.Warned(result.WarnUnreplicated) || slices.ContainsFunc(r.Verdict.Omissions, skipsCAS) {
		t.Errorf("the run has the lag %v, the warnings %q and the omissions %v", r.Lag, r.Warnings, r.Verdict.Omissions)
	}
}

// The isolated master goes on acknowledging writes, and discards them when it learns of its successor.
func TestIntegrationRedisSentinelLosesWrites(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // The evidence goes there.
	out := consbench(t, exitIncorrect, "run", "--server", "servers/redis-sentinel.yaml", "--rate=50/s", "-d=8s", "--warmup=0s",
		"--keys=1000", "--read-ratio=0%", "--delay=20ms", "--election-timeout=500ms-1s", "--heartbeat=50ms",
		"--fault=isolate leader at 500ms for 6s")
	wantMatches(t, out, `FAIL +linearizable:\s+(data\s+loss|stale\s+read)`, `before\s+they\s+were\s+replicated`)
}

var (
	guideDescription = regexp.MustCompile(`(?s)<<'END'\n(.*?)END\n`)
	comment          = regexp.MustCompile(`(?m)^#.*\n| # .*`)
)

// TestIntegrationServerGuide runs the description of the guide, which is also the example for dqlite.
func TestIntegrationServerGuide(t *testing.T) {
	const example = "servers/dqlite.yaml"
	guide, err := os.ReadFile("../docs/guides/server.md")
	if err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(example)
	if m := guideDescription.FindSubmatch(guide); m == nil || string(m[1]) != comment.ReplaceAllString(string(text), "") {
		t.Errorf("the description in the guide differs from %s", example)
	}
	if words := len(strings.Fields(string(guide))); words > 700 {
		t.Errorf("the guide has %d words, want at most 700", words)
	}
	if _, err := exec.LookPath("dqlite-demo"); err != nil {
		t.Fatalf("%v; examples/README.md lists what it needs", err)
	}
	r := runServers(t, example, "--rate=10/s", "-d=2s", "--warmup=0s", "--fault=crash follower at 500ms for 200ms")
	if f := r.Faults[0]; f.HitLeader == nil || *f.HitLeader || r.Commands.Acknowledged == 0 {
		t.Errorf("the fault is %+v, and the commands are %+v", f, r.Commands)
	}
}
