//go:build long && linux

package examples

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/measure"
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
	foreignLog := filepath.Join(t.TempDir(), "wal")
	t.Setenv("ETCD_WAL_DIR", foreignLog)
	r := runServers(t, "servers/etcd.yaml", "--delay=5ms", "--rate=50/s", "-d=6s", "--warmup=0s", "--size=1KiB",
		"--election-timeout=500ms-1s", "--heartbeat=50ms", "--fault=crash leader at 500ms until healed")
	wantFailover(t, r)
	crash := r.Faults[0]
	if l := crash.NewLeader; l == nil || l.Node == crash.Nodes[0] || l.Earliest < crash.At || l.Seen <= l.Earliest {
		t.Errorf("the crash of n%d at %d has the new leader %+v", crash.Nodes[0], crash.At, l)
	} else if crash.Resumed != nil && *crash.Resumed < l.Earliest {
		t.Errorf("the outage ended at %d, before the election of %+v", *crash.Resumed, l)
	}
	if _, err := os.Stat(foreignLog); err == nil || !r.Warned(result.WarnEnvironment) {
		t.Errorf("the run must remove ETCD_WAL_DIR and say so; its warnings are %q", r.Warnings)
	}
	skipsCAS := func(o result.Omission) bool { return o.Check == result.CheckCompareAndSet }
	if r.Lag == nil || r.Warned(result.WarnUnreplicated) || slices.ContainsFunc(r.Verdict.Omissions, skipsCAS) {
		t.Errorf("the run has the lag %v, the warnings %q and the omissions %v", r.Lag, r.Warnings, r.Verdict.Omissions)
	}
}

// describeEtcd builds a version of etcd, and returns a copy of the example that starts it.
func describeEtcd(t *testing.T, program string) (path string) {
	binary, pathErr := filepath.Abs(build(t, program))
	text, readErr := os.ReadFile("servers/etcd.yaml")
	text = bytes.ReplaceAll(text, []byte("etcd --name"), []byte(quote(binary)+" --name"))
	path = filepath.Join(t.TempDir(), "etcd.yaml")
	if err := errors.Join(pathErr, readErr, os.WriteFile(path, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestIntegrationEtcdUpgrade upgrades a cluster from 3.6 to 3.7. A crash of the leader follows, for comparison. A member
// that starts can take 8 s to answer, because etcd may have to repeat the request in which it publishes its name.
func TestIntegrationEtcdUpgrade(t *testing.T) {
	old, next := describeEtcd(t, "bin/etcd-3.6"), describeEtcd(t, "bin/etcd")
	t.Parallel()
	r := runServers(t, old, "--upgrade-to", next, "--rate=50/s", "-d=35s", "--warmup=0s",
		"--election-timeout=1500ms-3s", "--heartbeat=150ms", "--fault=restart all in turn at 1s; crash leader at 31s")
	if len(r.Operations) != 3 || r.OperationsNotDone() > 0 || r.NamedPeriod(measure.NewVersion) == nil {
		t.Fatalf("got the operations %+v and the periods %q", r.Operations, r.PeriodNames())
	}
	last, crash := r.Operations[2], r.Faults[0]
	if last.Node != r.Series[0].Leader || last.Restart.Killed || last.CatchUp == nil || *last.Pause >= crash.Unavailable {
		t.Errorf("the restart of the leader n%d is %+v with a pause of %v, and its crash caused one of %v",
			r.Series[0].Leader, last, time.Duration(*last.Pause), time.Duration(crash.Unavailable))
	}
	var shutdowns int64
	for _, op := range r.Operations {
		shutdowns += op.Restart.Shutdown + op.CatchUp.Time/2 // A node may be current before the poll that ends its catch-up.
	}
	if ofRestarts := r.Lag.AtRisk - (r.Measured - crash.At); ofRestarts < shutdowns/2 {
		t.Errorf("the restarts put the cluster at risk for %v, but took more than %v", time.Duration(ofRestarts), time.Duration(shutdowns))
	}
	t.Logf("the restart paused the clients for %v, and the crash for %v", time.Duration(*last.Pause), time.Duration(crash.Unavailable))
}

// etcd refuses the first requests, because its members have not been connected for 5 s.
func TestIntegrationEtcdReplacesItsLeader(t *testing.T) {
	etcd := describeEtcd(t, "bin/etcd")
	t.Parallel()
	r := runServers(t, etcd, "--rate=50/s", "-d=25s", "--warmup=0s", "--fault=replace leader at 0s")
	op := r.Operations[0]
	if op.Status != result.OperationDone || len(op.Changes) != 3 || op.CatchUp == nil {
		t.Fatalf("got %+v", op)
	}
	if voters := op.Changes[2].Voters; len(voters) != 3 || !slices.Contains(voters, 4) || slices.Contains(voters, op.Node) {
		t.Errorf("n%d was replaced, and the voters are %v", op.Node, voters)
	}
}

// The run is long, because a restarted member can take 8 s to answer.
func TestIntegrationEtcdReturnsToItsPreferredLeader(t *testing.T) {
	etcd := describeEtcd(t, "bin/etcd")
	t.Parallel()
	r := runServers(t, etcd, "--rate=50/s", "-d=22s", "--warmup=0s", "--election-timeout=500ms-1s", "--heartbeat=50ms",
		"--fault=prefer node 1 every 500ms; crash node 1 at 2s for 4s")
	crash, returns := r.Faults[0], 0
	for _, op := range r.Operations {
		if crash.At < *op.At && *op.At < *crash.Until {
			t.Errorf("a transfer started while its target was down: %+v", op)
		}
		if *op.At >= *crash.Until && op.Status == result.OperationDone && !op.LagUnknown {
			returns++
		}
	}
	if returns == 0 || r.Preference.Away < (*crash.Until-crash.At)/2 {
		t.Errorf("got the operations %+v and the absences %+v", r.Operations, r.Preference)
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
	if _, err := exec.LookPath("dqlite-demo"); err != nil {
		t.Fatalf("%v; examples/README.md lists what it needs", err)
	}
	r := runServers(t, example, "--rate=10/s", "-d=2s", "--warmup=0s", "--fault=crash follower at 500ms for 200ms")
	if f := r.Faults[0]; f.HitLeader == nil || *f.HitLeader || r.Commands.Acknowledged == 0 {
		t.Errorf("the fault is %+v, and the commands are %+v", f, r.Commands)
	}
}
