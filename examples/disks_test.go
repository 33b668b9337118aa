//go:build long && linux

package examples

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/testdir"
	"github.com/consbench/consbench/cmd"
)

// These tests check only lower bounds on times, because a busy machine cannot violate them.

// onDisk returns the flags of a short run whose nodes sync, and checks that the run leaves only what explains a failure.
func onDisk(t *testing.T, more ...string) []string {
	dir := testdir.New(t)
	t.Cleanup(func() {
		left, _ := os.ReadDir(dir)
		isStray := func(e os.DirEntry) bool {
			return !strings.HasSuffix(e.Name(), ".evidence") && !strings.HasSuffix(e.Name(), ".data")
		}
		if slices.ContainsFunc(left, isStray) {
			t.Errorf("the run left the files %v", left)
		}
	})
	flags := []string{"--storage=disk", "--dir", dir, "--rate=50/s", "--warmup=0s", "--duration=3s", "--election-timeout=500ms-1s"}
	return append(flags, more...)
}

// blackout has a stall before the power loss, so that a busy machine also has time for some writes.
const blackout = "--fault=disk stall all at 500ms for 1s; power-loss all at 1500ms for 100ms"

func TestIntegrationPowerLoss(t *testing.T) {
	for _, e := range allExamples[:3] {
		t.Run(e.name, func(t *testing.T) {
			r := run(t, 0, e.command(t), onDisk(t, "--fault=power-loss all at 1s for 100ms; power-loss any at 2500ms for 1ms")...)
			if r.Faults[0].SyncsHeld == 0 || r.Warned(result.WarnNotDurable) || r.Totals.Fsyncs == 0 {
				t.Errorf("got the faults %+v, %d syncs and the warnings %q", r.Faults, r.Totals.Fsyncs, r.Warnings)
			}
		})
	}
}

func TestIntegrationPowerLossFindsAMissingSync(t *testing.T) {
	node := noSync.plant(t)
	r := run(t, 3, node, onDisk(t, blackout)...)
	explanation, err := os.ReadFile(filepath.Join(r.Verdict.Evidence, "explanation.txt"))
	if err != nil {
		t.Fatal(err)
	}
	wantMatches(t, explanation, `in between were "power-loss`, "is contradicted")

	// A crash keeps what the node has written.
	run(t, 0, node, onDisk(t, strings.Replace(blackout, "power-loss", "crash", 1))...)
}

func TestIntegrationSlowDisks(t *testing.T) {
	const latency = 30 * time.Millisecond
	for _, flag := range []string{"--sync-latency=30ms", "--fault=disk slow 30ms all at 0s"} {
		r := run(t, 0, hashicorp(t), onDisk(t, flag, "--rate=40/s", "--duration=2s")...)
		if median := time.Duration(*r.Latency.Response.P50); median < latency || r.Totals.Fsyncs == 0 {
			t.Errorf("with %s, the median is %v after %d syncs", flag, median, r.Totals.Fsyncs)
		}
	}
	r := run(t, 0, hashicorp(t), onDisk(t, "--fault=disk stall all at 500ms for 1500ms")...)
	if outage := time.Duration(r.Unavailable); outage < time.Second {
		t.Errorf("a stall of all disks caused an outage of only %v", outage)
	}
}

// The Python example reports its syncs, so the latency must not also be added to the real ones.
func TestIntegrationReportedSyncsAreDelayedOnce(t *testing.T) {
	timed := bug{line: "                os.fsync(self.file)\n        self.unsynced.clear()", replacement: `                began = time.monotonic()
                os.fsync(self.file)
                print(time.monotonic() - began, file=open(os.environ["SYNC_TIMES"], "a"))
        self.unsynced.clear()`}
	times := filepath.Join(t.TempDir(), "times")
	t.Setenv("SYNC_TIMES", times)
	r := run(t, 0, timed.plant(t), onDisk(t, "--sync-latency=100ms", "--rate=10/s", "--duration=2s", "--election-timeout=1s-2s")...)
	took, _ := os.ReadFile(times)
	hasFastSync := slices.ContainsFunc(strings.Fields(string(took)), func(s string) bool {
		return strings.HasPrefix(s, "0.0") || strings.Contains(s, "e-")
	})
	if !hasFastSync || time.Duration(*r.Latency.Response.Min) < 100*time.Millisecond {
		t.Errorf("the fastest response took %v, and the real syncs took:\n%s", time.Duration(*r.Latency.Response.Min), took)
	}
}

func TestIntegrationCommandsWithoutSyncs(t *testing.T) {
	r := run(t, 0, noSync.plant(t), onDisk(t, "--fault=disk slow 1ms all at 0s", "--duration=1s")...)
	if !r.Warned(result.WarnNotDurable) {
		t.Errorf("the warnings are %q", r.Warnings)
	}
}

func TestIntegrationPowerLossIsRefused(t *testing.T) {
	synchronous := bug{line: `"a+b")`, replacement: `"a+b", opener=lambda path, flags: os.open(path, flags | os.O_DSYNC))`}
	node := synchronous.plant(t)
	for _, c := range []struct {
		status int
		flags  []string
		want   string
	}{
		{1, onDisk(t, blackout), `O_SYNC\s+or\s+O_DSYNC`},
		{2, []string{blackout}, `only\s+with\s+--storage\s+disk`},
		{2, onDisk(t, blackout, "--network=sim"), `in\s+simulation`},
	} {
		var out bytes.Buffer
		if status := cmd.Main(builtin.Protocols(), append([]string{"run", "--exec", node}, c.flags...), &out, &out); status != c.status {
			t.Errorf("with %q, the exit status is %d, want %d", c.flags, status, c.status)
		}
		wantMatches(t, out.Bytes(), c.want)
	}
}
