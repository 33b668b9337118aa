//go:build long && linux

package examples

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	regions "github.com/consbench/consbench/bench/topology"
)

const buildNode = "go build -o node ."

// An edit replaces a piece of text in a file of the hashicorp example.
type edit struct{ file, old, new string }

// hashicorpLocalRead makes a node serve reads from its own store once it has committed a request as the
// leader. That is correct until it is deposed.
var hashicorpLocalRead = []edit{
	{"store.go", `"io"`, `"io"; "sync"; "sync/atomic"`},
	{"store.go", "type store struct{", "type store struct{ mu sync.Mutex; hasLed atomic.Bool;"},
	{"store.go", "value, found :=", "s.mu.Lock(); defer s.mu.Unlock(); value, found :="},
	{"main.go", "return future.Response()", "n.store.hasLed.Store(true); return future.Response()"},
	{"main.go", "entry, err :=", `if r.Type == "read" && n.store.hasLed.Load() { return n.store.execute(r) }; entry, err :=`},
}

// frequentSnapshots makes the nodes restart and catch up from snapshots in a short run.
var frequentSnapshots = []edit{{"start.go", "config.LogLevel =",
	"config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = 200*time.Millisecond, 10, 10; config.LogLevel ="}}

// copyHashicorp returns a temporary directory with the source of the example.
func copyHashicorp(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("hashicorp")); err != nil {
		t.Fatal(err)
	}
	return dir
}

func applyEdits(t *testing.T, dir string, edits []edit) {
	t.Helper()
	for _, e := range edits {
		path := filepath.Join(dir, e.file)
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(string(source), e.old); n != 1 {
			t.Fatalf("%s contains %q %d times, want once", e.file, e.old, n)
		}
		if err := os.WriteFile(path, []byte(strings.Replace(string(source), e.old, e.new, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func shell(t *testing.T, dir, script string) {
	t.Helper()
	command := exec.Command("/bin/sh", "-c", script)
	command.Dir = dir
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// hashicorpVariant builds an edited copy of the example, and returns the command that runs it.
func hashicorpVariant(t *testing.T, edits []edit) string {
	t.Helper()
	dir := copyHashicorp(t)
	applyEdits(t, dir, edits)
	shell(t, dir, buildNode)
	return quote(filepath.Join(dir, "node"))
}

// Each schedule forces an election, which shows that its faults reached the nodes' own connections.
func TestIntegrationHashicorpFaults(t *testing.T) {
	const (
		crashes = "crash leader at 200ms for 1200ms; crash all at 2s for 200ms"
		healed  = 2500 * time.Millisecond
	)
	for _, c := range []struct{ name, command, faults string }{
		{"crashes", hashicorp(t), crashes},
		{"crashes without the proxy", hashicorpDirect(t), crashes},
		{"crashes with snapshots", hashicorpVariant(t, frequentSnapshots), crashes},
		{"pauses", hashicorp(t), "pause leader at 200ms for 1500ms; pause follower at 2s for 500ms"},
		{"one-way cuts", hashicorp(t), "cut leader -> all at 200ms for 1s; cut all -> leader at 1800ms for 700ms"},
		{"partitions", hashicorp(t), "isolate leader at 200ms for 1500ms; isolate follower at 2s for 500ms"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := run(t, 0, c.command, "--rate=200/s", "--warmup=200ms", "--duration=5s", "--fault", c.faults)
			if len(r.Elections) == 0 {
				t.Error("the faults caused no election")
			}
			if !acknowledgedAfter(r, healed) {
				t.Error("no command was acknowledged after the faults")
			}
		})
	}
}

func TestIntegrationHashicorpLocalRead(t *testing.T) {
	r := run(t, exitIncorrect, hashicorpVariant(t, hashicorpLocalRead),
		"--rate=500/s", "--warmup=200ms", "--duration=3s", "--fault=isolate leader at 200ms")
	if !slices.ContainsFunc(r.Verdict.Checks, func(c result.Check) bool { return c.Name == "linearizable" && !c.OK }) {
		t.Errorf("the check for linearizability did not fail: %+v", r.Verdict.Checks)
	}
}

// BenchmarkHashicorpRegions reports by how much the median response time in wan5 exceeds the closed form:
// a round trip from the client to the leader, and one to its second nearest follower. The target is at most 3 ms.
func BenchmarkHashicorpRegions(b *testing.B) {
	wan := regions.Builtin(regions.WAN5)
	var followers []time.Duration
	for i := 1; i < len(wan.Regions); i++ {
		followers = append(followers, (wan.RTT[0][i]+wan.RTT[i][0])/2)
	}
	slices.Sort(followers)
	closedForm := wan.RTT[0][0] + followers[1]
	command := hashicorp(b)
	var excess time.Duration
	for b.Loop() {
		r := run(b, 0, command, "--topology=wan5", "--leader=1", "--clients=1", "--client-regions", wan.Regions[0], "--duration=10s")
		excess += time.Duration(*r.Latency.Response.P50) - closedForm
	}
	b.ReportMetric(closedForm.Seconds()*1000, "closed-form-ms")
	b.ReportMetric(excess.Seconds()*1000/float64(b.N), "excess-ms")
}
