//go:build long

package remote_test

import (
	"context"
	"errors"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/sample"
)

// killCycles is how often TestIntegrationKill kills a replica; make kill raises it.
var killCycles = flag.Int("kill.cycles", 2, "how often a replica's process is killed and restarted, for each protocol")

// killProtocols selects the protocols of TestIntegrationKill.
var killProtocols = flag.String("kill.protocols", "", "comma-separated protocols whose replicas are killed (default all)")

// processes returns the configuration of a short run with separate processes and logs in tmp.
func processes(t *testing.T, protocol, tmp string) bench.Config {
	t.Setenv("TMPDIR", tmp)
	c := bench.Defaults()
	c.Protocols, c.Network, c.Processes = []string{protocol}, bench.NetworkTCP, true
	c.Storage = bench.StorageDisk
	c.Clients, c.Warmup, c.Duration = 16, 100*time.Millisecond, 500*time.Millisecond
	c.Retain, c.Window = 1<<20, 1<<20 // snapshots are taken and sent
	c.Drain = time.Minute             // a busy machine must not fail the test
	return c
}

// TestIntegrationKill repeatedly kills (SIGKILL) and restarts replicas. Every second kill targets the
// leader, if there is one. No acknowledged command may be lost or duplicated, and the replicas must
// agree at the end. If a slow machine completes too few kills, the test adds runs.
func TestIntegrationKill(t *testing.T) { killEach(t, 0) }

// TestIntegrationKillGroups is like TestIntegrationKill, with 100 groups on a shared log.
func TestIntegrationKillGroups(t *testing.T) { killEach(t, 100) }

// killEach runs a subtest for each selected protocol that supports the given value of Config.Groups.
func killEach(t *testing.T, groups int) {
	cycles := *killCycles
	if testing.Short() {
		cycles = 1
	}
	selected := protocols
	if *killProtocols != "" {
		selected = nil
		for name := range strings.SplitSeq(*killProtocols, ",") {
			i := slices.IndexFunc(protocols, func(p smr.Protocol) bool { return p.Name == name })
			if i < 0 {
				t.Fatalf("-kill.protocols: unknown protocol %q", name)
			}
			selected = append(selected, protocols[i])
		}
	}
	for _, p := range selected {
		if groups > 0 && !p.Routing().HasLeader() {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			killed := 0
			for try := 1; killed < cycles && !t.Failed(); try++ {
				if try > 20 {
					t.Fatalf("only %d kills in %d runs", killed, try-1)
				}
				killed += kill(t, p, groups, cycles-killed)
			}
			t.Logf("%s: %d kills", p.Name, killed)
		})
	}
}

// kill performs one run that schedules the given number of kills, and returns how many happened.
func kill(t *testing.T, p smr.Protocol, groups, cycles int) (killed int) {
	t.Helper()
	const cycle = 500 * time.Millisecond
	tmp := t.TempDir()
	c := processes(t, p.Name, tmp)
	if p.Nearest { // All replicas propose, so their commands on the hot key conflict.
		c.Keys, c.Conflicts = 1000, new(0.25)
	}
	if groups > 0 { // The keys make the commands of the groups differ. Their size makes the log reclaim space.
		c.Groups, c.ActiveGroups, c.Keys, c.Size, c.Clients, c.Rate = groups, groups*9/10, 1000, 2<<10, 256, 500
	}
	c.Duration = time.Duration(cycles) * cycle
	c.Faults = []string{
		"crash any at 100ms every 1s for 150ms jitter 50ms",
		"crash leader at 600ms every 1s for 150ms jitter 50ms",
	}
	if cycles == 1 {
		c.Faults = []string{"crash leader at 100ms for 150ms"}
	}
	if p.Leaderless {
		for i, f := range c.Faults {
			c.Faults[i] = strings.Replace(f, "leader", "any", 1)
		}
	}
	file, err := bench.Run(context.Background(), c, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	r, leaders := file.Runs[0], 0
	for _, f := range r.Faults {
		if f.Skipped == "" {
			killed++
			if f.Role == "leader" {
				leaders++
			}
		}
	}
	slowest := time.Duration(0)
	for _, r := range r.Totals.Recoveries {
		slowest = max(slowest, time.Duration(r.Took))
	}
	t.Logf("%s: %d kills, %d of them of the leader; %d came back, the slowest in %v; %d of %d commands acknowledged in %v, %d retries; %d snapshots taken, %d sent\n%s",
		p.Name, killed, leaders, len(r.Totals.Recoveries), slowest, r.Commands.Acknowledged, r.Commands.Offered, c.Duration, r.Commands.Retried,
		r.Totals.Snapshots, r.Totals.Installs, describeVerdict(r.Verdict))
	if !r.Verdict.Correct || r.Error != "" {
		t.Errorf("%s", r.Error)
	}
	if back := len(r.Totals.Recoveries); back != killed {
		t.Errorf("%d replicas were killed and %d came back", killed, back)
	}
	if left, err := os.ReadDir(tmp); err != nil || len(left) > 0 {
		t.Errorf("the run left %v behind (%v)", left, err)
	}
	return killed
}

func describeVerdict(v result.Verdict) string {
	lines := []string{v.Word()}
	for _, c := range v.Checks {
		lines = append(lines, c.Name+": "+c.Detail)
	}
	return strings.Join(lines, "\n")
}

// TestIntegrationKilledMemory checks that kills are rejected when the logs are in memory.
func TestIntegrationKilledMemory(t *testing.T) {
	c := processes(t, "raft", t.TempDir())
	c.Storage, c.Faults = bench.StorageMemory, []string{"crash leader at 100ms"}
	if _, err := bench.Run(context.Background(), c, protocols, nil); err == nil || !strings.Contains(err.Error(), "--storage disk") {
		t.Errorf("%v", err)
	}
}

// TestIntegrationProcessesInterrupted checks that an interrupted run returns a verified result for the
// time that it measured. A minority of the runs may be UNDECIDED because the replicas did not settle in
// time.
func TestIntegrationProcessesInterrupted(t *testing.T) {
	c := processes(t, "multipaxos", t.TempDir())
	c.Storage, c.Duration = bench.StorageMemory, time.Hour
	sample.Majority(t, func() error {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		file, err := bench.Run(ctx, c, protocols, func(u bench.Update) {
			if u.Phase == bench.Measuring && u.Acknowledged > 100 {
				cancel()
			}
		})
		if err != bench.ErrInterrupted || len(file.Runs) != 1 || file.Runs[0].Commands.Acknowledged < 100 {
			t.Fatalf("%v: %+v", err, file)
		}
		v := file.Runs[0].Verdict
		if v.Word() == "UNDECIDED" && strings.Contains(describeVerdict(v), "the interruption left no time") {
			return errors.New(describeVerdict(v))
		}
		if !v.Correct {
			t.Error(describeVerdict(v))
		}
		return nil
	})
}
