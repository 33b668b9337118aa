//go:build unix

package program_test

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// simulate runs the trivial node in simulation, and requires a verdict.
func simulate(t *testing.T, traits, verdict string, settings ...string) *result.Run {
	t.Helper()
	r, err := run(node("+simulation "+traits), append([]string{"network=sim", "delay=1ms", "rate=500/s"}, settings...)...)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Verdict.Word(); got != verdict {
		t.Fatalf("the verdict is %s, want %s: %+v", got, verdict, r.Verdict.Checks)
	}
	return r
}

func TestLeaderIsInferred(t *testing.T) {
	r := simulate(t, "", "CORRECT", "fault=pause leader at 250ms for 10ms")
	if got := r.Faults[0].Nodes; !slices.Equal(got, []uint32{2}) {
		t.Errorf("the fault hit %v, want n2", got)
	}
	if got := time.Duration(*r.Latency.Response.Min); got != 2*time.Millisecond {
		t.Errorf("a response took at least %v, want one round trip", got)
	}
	if got := r.PerCommit.Messages; got < 4 || got > 4.02 { // Audits are forwarded.
		t.Errorf("%v messages per commit, want 4", got)
	}
	if !slices.Contains(r.Setup, "the leader was inferred from the traffic") || r.Covers(result.AspectElections) {
		t.Errorf("the result does not say that the leader was inferred: %q", r.Setup)
	}
}

func TestUnknownWritesAreNotResent(t *testing.T) {
	r := simulate(t, "+status swallows", "CORRECT", "read-ratio=50%", "warmup=0s", "duration=2s", "rate=100/s")
	if got, want := r.Totals.Fsyncs, r.Writes.Offered; got != want || r.Commands.Unknown != want/10 {
		t.Errorf("the node got %d of %d writes, and %d are unknown; want all and a tenth", got, want, r.Commands.Unknown)
	}
}

func TestRejectedWritesAreResent(t *testing.T) {
	for _, traits := range []string{"rejects", "rejects +status"} {
		if c := simulate(t, traits, "CORRECT").Commands; c.Acknowledged != c.Offered || c.Retried == 0 {
			t.Errorf("%s: %+v, want retries and no loss", traits, c)
		}
	}
}

func TestViolations(t *testing.T) {
	for traits, check := range map[string]string{"+status stale": "linearizable", "+status lies": "linearizable", "+status rivals": "one leader per term"} {
		r := simulate(t, traits, "INCORRECT", "keys=2")
		if !slices.ContainsFunc(r.Verdict.Checks, func(c result.Check) bool { return c.Name == check && !c.OK }) {
			t.Errorf("%s: the check %q did not fail: %+v", traits, check, r.Verdict.Checks)
		}
	}
}

func TestNodeWithoutStorageStaysDown(t *testing.T) {
	// A restarted n2 would have no values, which is not linearizable. The others cannot serve without it.
	if c := simulate(t, "", "UNDECIDED", "fault=crash leader at 200ms").Commands; c.Acknowledged >= c.Offered {
		t.Errorf("%+v, want unanswered commands", c)
	}
}

func TestRealTime(t *testing.T) {
	r, err := run(node("+data_dir"), "clients=4", "delay=1ms", "fault=crash node 1 at 0s for 50ms", "fault=pause node 3 at 100ms for 50ms")
	if err != nil {
		t.Fatal(err)
	}
	if !r.Verdict.Correct || r.Router == nil || *r.Latency.Response.Min < int64(2*time.Millisecond) {
		t.Errorf("verdict %+v, router %v, shortest response %d ns", r.Verdict, r.Router, *r.Latency.Response.Min)
	}
}

// badNodes lists the traits of a node, its settings, and a part of the error.
type badNodes []struct{ traits, settings, want string }

func (all badNodes) test(t *testing.T) {
	running := make(chan struct{}, 4) // With one cluster per CPU, the pipes could exceed a limit of 256 open files.
	for _, c := range all {
		t.Run(c.traits, func(t *testing.T) {
			t.Parallel()
			running <- struct{}{}
			defer func() { <-running }()
			_, err := run(node(c.traits), strings.Split(c.settings, ";")...)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("got the error %v, want %q", err, c.want)
			}
			if text := err.Error(); strings.HasPrefix(c.want, "n3") && !strings.Contains(text, "| started [2J\n") {
				t.Errorf("the error lacks a safe copy of stderr: %q", text)
			}
		})
	}
}

const live, sim = "rate=100/s;duration=1m", "network=sim;rate=100/s"

// TestNothingOutlivesTheRun starts nodes whose children ignore the end of their input.
func TestNothingOutlivesTheRun(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux ends the nodes after SIGKILL")
	}
	dir := t.TempDir()
	fifo := filepath.Join(dir, "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	// The script reads init first, which is sent only when its process is fully set up.
	parent := exec.Command(os.Args[0], "run", "sh -c "+config.Quote("read init; (echo; exec sleep 600) >"+fifo+" & wait"))
	parent.Env = append(os.Environ(), "TMPDIR="+dir)
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	children, err := os.Open(fifo)
	if err == nil {
		defer children.Close()
		_, err = io.ReadFull(children, make([]byte, 3))
	}
	if err = errors.Join(err, parent.Process.Kill()); err != nil {
		t.Fatal(err)
	}
	_ = parent.Wait()
	_ = children.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := io.ReadAll(children); err != nil {
		t.Errorf("a child of a node still runs: %v", err)
	}
}

// BenchmarkRouter reports the messages per second that the router carries for the trivial node, and the
// peak memory of this process, which must not grow with the length of the run.
func BenchmarkRouter(b *testing.B) {
	for _, duration := range []string{"3s", "30s"} {
		b.Run(duration, func(b *testing.B) {
			for b.Loop() {
				r, err := run(node("+status"), "clients=256", "duration="+duration)
				if err != nil || !r.Verdict.Correct {
					b.Fatal(r, err)
				}
				var usage syscall.Rusage
				_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
				b.ReportMetric(r.Router.Messages, "messages/s")
				b.ReportMetric(float64(usage.Maxrss), "maxrss")
			}
		})
	}
}
