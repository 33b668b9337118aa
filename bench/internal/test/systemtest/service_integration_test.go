//go:build long

package systemtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// TestIntegrationServiceReadsOfAll: at a rate that one client could keep up with, each reads its key all the
// same. A service would otherwise answer from what it read last.
func TestIntegrationServiceReadsOfAll(t *testing.T) {
	m := &memory{keys: map[string]*smr.Item{}, read: map[string]bool{}}
	m.measure(t, func(c *bench.Config) { c.Read, c.Clients, c.Rate, c.ProbeInterval = "strong", 8, 100, time.Millisecond })
	if len(m.read) != 8+1 {
		t.Errorf("%d keys were read, want one for each of 8 clients and one for the probes", len(m.read))
	}
}

// TestRaceServiceFaults: commands of the user strike the server that leads, and undo it. The probe sees how
// long nobody led, though all clients wait.
func TestRaceServiceFaults(t *testing.T) {
	dir := t.TempDir()
	isDown := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	const election = 150 * time.Millisecond
	run := (&memory{keys: map[string]*smr.Item{}, isDown: isDown, election: election}).measure(t, func(c *bench.Config) {
		c.Duration, c.Faults = 800*time.Millisecond, []string{"crash leader at 100ms for 300ms"}
		c.Service.Kill, c.Service.Restart = "touch "+dir+"/{node}", "rm "+dir+"/{node}"
	})
	if !run.Verdict.Correct || len(run.Faults) != 1 || run.Faults[0].Target != "n1" || run.Faults[0].Skipped != "" {
		t.Fatalf("%+v %+v", run.Verdict, run.Faults)
	}
	if out := time.Duration(run.Faults[0].Unavailable); out < election {
		t.Errorf("the outage took %v, the election %v", out, election)
	}
	if isDown("server1") {
		t.Error("the server was not restarted")
	}
}

// killable returns a cluster whose servers are down while a file with their name exists in dir.
func killable(dir string) *addressed {
	return &addressed{memory: &memory{isDown: func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}}}
}

func TestIntegrationServiceOutageCausesNoRetryStorm(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	run := killable(dir).mustRun(t, "host1,host2,host3", func(c *bench.Config) {
		c.Clients, c.Rate, c.Duration, c.Faults = 500, 1000, time.Second, []string{"crash all at 50ms for 600ms"}
		c.Service.Kill, c.Service.Restart = "touch "+dir+"/{node}", "rm "+dir+"/{node}"
	})
	// Without a bound, each waiting command would be retried about ten times.
	if c := run.Commands; run.Err() != nil || c.Acknowledged != c.Offered || c.Retried == 0 || c.Retried > c.Offered/2 {
		t.Errorf("%v, %+v", run.Err(), c)
	}
}

func TestIntegrationServiceFaultsWithoutEffect(t *testing.T) {
	for name, test := range map[string]struct{ fault, kill, target, says string }{
		"no effect":      {"crash leader", "true", "", "n1 (server1) kept working after the command of --kill"},
		"one of three":   {"crash all", "touch DIR/server3", "n3", "n2 (server2) kept working"},
		"failed command": {"crash leader", "false", "n1", "was skipped"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			run := killable(dir).mustRun(t, "host1,host2,host3", func(c *bench.Config) {
				c.Duration, c.Faults = time.Second, []string{test.fault + " at 10ms"}
				c.Service.Kill, c.Service.Restart = strings.ReplaceAll(test.kill, "DIR", dir), "rm -f "+dir+"/{node}"
			})
			f := run.Faults[0]
			if run.Outcome() != result.OutcomeUndecided || !strings.Contains(run.Reason(), test.says) || f.Target != test.target || (f.Skipped == "") != (test.target == "n3") {
				t.Errorf("%s: %s; %+v", run.Outcome(), run.Reason(), f)
			}
		})
	}
}

// A repeating fault may find no target now and then. A single fault must find one. The faults that
// must be injected are due at once and keep their servers down, so slow commands change nothing.
func TestIntegrationServiceFaultWithoutTarget(t *testing.T) {
	for name, test := range map[string]struct {
		faults []string
		want   result.Outcome
	}{
		"repeating":      {[]string{"crash follower at 0s every 200ms for 50ms", "crash all at 0s"}, result.OutcomeCorrect},
		"single":         {[]string{"crash all at 10ms", "crash follower at 100ms"}, result.OutcomeUndecided},
		"never injected": {[]string{"crash all at 10ms", "crash follower at 100ms every 200ms for 50ms"}, result.OutcomeUndecided},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			run := killable(dir).mustRun(t, "host1,host2,host3", func(c *bench.Config) {
				c.Duration, c.Faults = 3*time.Second, test.faults
				c.Service.Kill, c.Service.Restart = "touch "+dir+"/{node}", "rm "+dir+"/{node}"
			})
			if last := run.Faults[len(run.Faults)-1]; last.Skipped == "" || run.Outcome() != test.want {
				t.Errorf("%s (%s), want %s with a skipped fault: %+v", run.Outcome(), run.Reason(), test.want, run.Faults)
			}
		})
	}
}

func TestIntegrationServiceRetryWindow(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a := killable(t.TempDir())
	a.window, a.write = 100*time.Millisecond, func() error {
		if _, err := os.Stat(dir + "/lose"); err == nil {
			return errors.New("no response")
		}
		return nil
	}
	run := a.mustRun(t, "host1,host2,host3", func(c *bench.Config) {
		c.Duration, c.Faults = 700*time.Millisecond, []string{"crash node 3 at 10ms for 500ms"}
		c.Service.Kill, c.Service.Restart = "touch "+dir+"/lose", "rm "+dir+"/lose"
	})
	if run.Commands.Unknown == 0 || !strings.Contains(fmt.Sprint(run.Warnings), "had no response within 100ms") {
		t.Errorf("%+v, %q", run.Commands, run.Warnings)
	}
}

// TestIntegrationQuotaGuard checks that a closed loop stops below the quota, although the server's figure never moves.
func TestIntegrationQuotaGuard(t *testing.T) {
	space := smr.Space{Used: 1_000_000, Quota: 20_000_000, PerWrite: 1000}
	for _, warmup := range []time.Duration{0, time.Minute} {
		g := &guarded{space: space}
		f, err := g.run(t.Context(), t, func(c *bench.Config) { c.Rate, c.Duration, c.Warmup = 0, 20*time.Second, warmup })
		if used := space.Used + (g.revision-1)*space.PerWrite; used > space.Quota*9/10 || used < space.Quota*7/10 {
			t.Errorf("warm-up %v: the run used %d of %d bytes", warmup, used, space.Quota)
		}
		if err != nil {
			t.Fatal(err)
		}
		if r := &f.Runs[0]; r.Outcome() != result.OutcomeAborted || r.Outcome().ExitStatus() != 1 || !r.Verdict.Correct || f.Interrupted ||
			r.AbortedInWarmup() != (warmup > 0) || (r.Commands.Acknowledged == 0) != (warmup > 0) || len(r.Health) != 3 {
			t.Errorf("warm-up %v: %s (%s), %+v, %+v", warmup, r.Outcome(), r.Reason(), r.Verdict, r.Commands)
		}
		if _, known := values.Of(&f.Runs[0], "throughput"); known != (warmup == 0) {
			t.Errorf("warm-up %v: the throughput is known: %v", warmup, known)
		}
	}
}

// TestIntegrationAlarmInWarmup checks that an alarm ends the warm-up at once, and is reported as the cause.
func TestIntegrationAlarmInWarmup(t *testing.T) {
	g := &guarded{full: 20, members: func(written uint64, all []smr.Member) {
		if written >= 20 {
			all[1].Problem, all[1].Repair, all[1].Permanent = "alarm NOSPACE", "disarm", true
		}
	}}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	f, err := g.run(ctx, t, func(c *bench.Config) { c.Warmup = time.Hour })
	if !errors.Is(err, bench.ErrAllFailed) {
		t.Fatalf("got %v, want ErrAllFailed", err)
	}
	if r := &f.Runs[0]; r.Outcome() != result.OutcomeUnhealthy || !strings.HasSuffix(r.Error, "server2 reported a problem during the warm-up: alarm NOSPACE") {
		t.Errorf("%s: %s", r.Outcome(), r.Error)
	}
}

// TestRaceReadBack checks that lost and changed data makes a run INCORRECT.
func TestRaceReadBack(t *testing.T) {
	type keys = map[string]*smr.Item
	// some applies f to the first n keys whose names contain part.
	some := func(n int, part string, f func(keys, string)) func(keys) error {
		return func(all keys) error {
			names := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool { return !strings.Contains(name, part) })
			for _, name := range names[:min(n, len(names))] {
				f(all, name)
			}
			return nil
		}
	}
	remove := func(all keys, name string) { delete(all, name) }
	flip := func(all keys, name string) {
		v := slices.Clone(all[name].Value)
		v[len(v)-1]++
		all[name].Value = v
	}
	for _, test := range []struct {
		keys   int
		damage func(keys) error
		want   result.Outcome
		detail string
	}{
		{0, nil, result.OutcomeCorrect, "all values match"},
		{5, nil, result.OutcomeCorrect, "the final values of 5 shared keys"},
		{0, some(1, "/", flip), result.OutcomeIncorrect, "holds another value"},
		{5, some(1, "/key", flip), result.OutcomeIncorrect, "holds a value that no client wrote"},
		{10000, some(43, "/key", remove), result.OutcomeIncorrect, "43 keys with acknowledged writes are lost"},
		{0, func(all keys) error { clear(all); return nil }, result.OutcomeIncorrect, "the cluster has no key"},
		{0, func(keys) error { return smr.ErrGone }, result.OutcomeIncorrect, "no longer exists"},
		{0, func(keys) error { return errors.New("timeout") }, result.OutcomeUndecided, "could not be read back"},
	} {
		t.Run(test.detail, func(t *testing.T) {
			t.Parallel()
			f, err := (&guarded{damage: test.damage}).run(t.Context(), t, func(c *bench.Config) { c.Keys = test.keys })
			if err != nil {
				t.Fatal(err)
			}
			if r := &f.Runs[0]; r.Outcome() != test.want || !strings.Contains(r.Verdict.Checks[0].Detail, test.detail) {
				t.Errorf("%s %+v, want %s", r.Outcome(), r.Verdict.Checks, test.want)
			}
		})
	}
}

// TestIntegrationUnhealthy checks that an alarm raised during a run is reported however the run ends, and that
// no further run follows.
func TestIntegrationUnhealthy(t *testing.T) {
	if testing.Short() {
		t.Skip("the health check waits 10 s for the member to recover")
	}
	t.Parallel()
	results := make(chan error)
	ends := []string{"completed", "interrupted", "interrupted in the warm-up"}
	for _, end := range ends {
		go func() { // the runs mostly wait, so they overlap whatever -parallel is
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			g := &guarded{members: func(written uint64, all []smr.Member) {
				if written > 20 {
					all[1].Problem, all[1].Repair = "alarm NOSPACE", "defragment\ndisarm\n"
				}
			}, created: func(written uint64) {
				if written > 30 && end != "completed" {
					cancel()
				}
			}}
			f, err := g.run(ctx, t, func(c *bench.Config) {
				if c.Repeat = 2; strings.HasSuffix(end, "warm-up") {
					c.Warmup = time.Minute
				}
			})
			if f == nil || len(f.Runs) != 1 || f.Runs[0].Outcome().ExitStatus() != 5 || !strings.HasSuffix(f.Runs[0].Reason(), "server2: alarm NOSPACE; to repair it:\n  defragment\n  disarm") {
				results <- fmt.Errorf("%s: %v, %+v", end, err, f)
				return
			}
			results <- nil
		}()
	}
	for range ends {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}
}

// An isolation is verified by probes, however rarely they are sent otherwise.
func TestIntegrationServiceIsolationWithoutEffect(t *testing.T) {
	t.Parallel()
	run := (&addressed{memory: &memory{}}).mustRun(t, "host1,host2,host3", func(c *bench.Config) {
		c.Rate, c.Clients, c.ProbeInterval = 300, 1, time.Minute
		c.Duration, c.Faults = time.Second, []string{"isolate node 3 at 10ms for 700ms"}
		c.Service.Disconnect, c.Service.Reconnect = "true", "true"
	})
	if run.Outcome() != result.OutcomeUndecided || !strings.Contains(run.Reason(), "kept working after the command of --disconnect") {
		t.Errorf("%s: %s", run.Outcome(), run.Reason())
	}
}
