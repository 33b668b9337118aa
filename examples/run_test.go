//go:build long && unix

package examples

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/testdir"
)

// The leader is in region a, and b completes its quorum.
const (
	topology        = "a b 20ms; a c 40ms; b c 50ms"
	quorumRoundTrip = 20 * time.Millisecond
)

var roundTripToLeader = map[string]time.Duration{"a": 0, "b": 20 * time.Millisecond, "c": 40 * time.Millisecond}

const exitIncorrect = 3

// run runs a node with consbench run, and checks the exit status.
func run(t testing.TB, status int, command string, flags ...string) *result.Run {
	t.Helper()
	file, err := result.Parse(consbench(t, status, append([]string{"run", "--exec", command, "--format=json"}, flags...)...))
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}

func forEachSimulated(t *testing.T, test func(t *testing.T, command string)) {
	for _, e := range allExamples {
		if e.simulated {
			t.Run(e.name, func(t *testing.T) { test(t, e.command(t)) })
		}
	}
}

// acknowledgedAfter reports whether a command was acknowledged after a time in the measured period.
func acknowledgedAfter(r *result.Run, at time.Duration) bool {
	return slices.ContainsFunc(r.Series, func(i result.Interval) bool { return time.Duration(i.T) >= at && i.Acknowledged > 0 })
}

// A command takes a round trip to the leader, a round trip to its quorum and one sync, because the leader
// syncs while its messages travel. The commands do not overlap, so none waits for another.
func TestIntegrationClosedForm(t *testing.T) {
	forEachSimulated(t, func(t *testing.T, command string) {
		for _, sync := range []time.Duration{0, 2 * time.Millisecond} {
			r := run(t, 0, command, "--network=sim", "--topology", topology, "--rate=5/s", "--arrival=constant",
				"--sync-latency", sync.String())
			if len(r.Regions) != len(roundTripToLeader) {
				t.Fatalf("got %d regions, want %d", len(r.Regions), len(roundTripToLeader))
			}
			for _, region := range r.Regions {
				want := roundTripToLeader[region.Name] + quorumRoundTrip + sync
				if low, high := time.Duration(*region.Response.Min), time.Duration(*region.Response.Max); low != want || high != want {
					t.Errorf("sync %v, region %s: responses took %v to %v, want %v", sync, region.Name, low, high, want)
				}
			}
			if cost := r.PerCommit; cost.Messages != 4 || cost.Fsyncs != 3 {
				t.Errorf("sync %v: %v messages and %v syncs per commit, want 4 and 3", sync, cost.Messages, cost.Fsyncs)
			}
		}
	})
}

// With a range of sync latencies, the responses of each region spread over that range.
func TestIntegrationDrawnSyncs(t *testing.T) {
	forEachSimulated(t, func(t *testing.T, command string) {
		r := run(t, 0, command, "--network=sim", "--topology", topology, "--rate=5/s", "--arrival=constant",
			"--sync-latency=1ms-2ms")
		region := r.Regions[0]
		network := roundTripToLeader[region.Name] + quorumRoundTrip
		low, high := time.Duration(*region.Response.Min)-network, time.Duration(*region.Response.Max)-network
		if low < time.Millisecond || high > 2*time.Millisecond || low == high {
			t.Errorf("syncs added %v to %v", low, high)
		}
	})
}

func TestIntegrationFaults(t *testing.T) {
	forEachSimulated(t, func(t *testing.T, command string) {
		for _, c := range []struct{ name, faults string }{
			{"crashes", "crash leader at 200ms for 800ms; crash all at 2s for 200ms"},
			{"pauses", "pause leader at 200ms for 1s; pause follower at 2s for 500ms"},
			{"partitions", "isolate leader at 200ms for 1s; cut leader -> follower at 2s for 500ms"},
			{"clocks", "clock jump -1s leader at 200ms; clock drift 50% any at 1s for 1s; clock jump 1s all at 2s"},
			{"links", "loss 10% all at 0s for 2s; duplicate 20% all at 0s for 2s; reorder 20% all at 0s for 2s"},
		} {
			t.Run(c.name, func(t *testing.T) {
				r := run(t, 0, command, "--network=sim", "--rate=100/s", "--keys=3", "--batch=8", "--sync-latency=500us",
					"--packets=none", "--warmup=200ms", "--duration=4s", "--fault", c.faults)
				if !acknowledgedAfter(r, 3500*time.Millisecond) {
					t.Error("no command was acknowledged after the faults")
				}
				if sent := r.PerCommit.Messages + r.PerCommit.CatchUp; sent > 8 {
					t.Errorf("%.1f messages per commit, want at most twice the 4 of a run without faults", sent)
				}
			})
		}
	})
}

// The long election timeout keeps the leader in place on a busy machine.
func TestIntegrationRealTime(t *testing.T) {
	for _, e := range allExamples {
		t.Run(e.name, func(t *testing.T) {
			command := e.command(t)
			t.Parallel()
			r := run(t, 0, command, "--storage=disk", "--election-timeout=1s-2s", "--rate=50/s", "--warmup=100ms",
				"--duration=1s", "--fault=crash follower at 200ms for 200ms")
			if r.Commands.Acknowledged == 0 {
				t.Error("no command was acknowledged")
			}
		})
	}
}

// Each schedule must fail a check with the bug, and pass all checks without it.
func TestIntegrationRunFindsBugs(t *testing.T) {
	for _, c := range []struct {
		bug   bug
		check string
		flags []string
	}{
		// The old leader answers reads while the new one accepts writes.
		{localRead, "linearizable", []string{"--rate=200/s", "--duration=3s", "--fault=isolate leader at 200ms"}},
		// Node 1 votes for node 2 at about 2.1s and restarts. Node 3 then resumes and campaigns in the
		// same term. The first vote is delayed, so that no log grows in the meantime.
		{voteNotPersisted, "one leader per term", []string{
			"--rate=5/s", "--duration=4s", "--leader=1", "--election-timeout=2s-2.1s",
			"--fault=crash node 1 at 100ms for 1s; cut node 2 <-> node 3 at 1s",
			"--fault=pause node 3 at 1900ms for 1200ms; delay 1500ms node 1 -> node 2 at 1s",
			"--fault=crash node 1 at 2400ms for 100ms",
		}},
	} {
		t.Run(c.bug.name, func(t *testing.T) {
			flags := append(c.flags, "--network=sim")
			run(t, 0, python(t, pythonSource), flags...)
			checks := run(t, exitIncorrect, c.bug.plant(t), flags...).Verdict.Checks
			if !slices.ContainsFunc(checks, func(check result.Check) bool { return check.Name == c.check && !check.OK }) {
				t.Errorf("the check %q did not fail: %+v", c.check, checks)
			}
		})
	}
}

// The rate is too low for a periodic audit, so only an aimed read can expose the old leader.
func TestIntegrationAimedReads(t *testing.T) {
	for _, verb := range []string{"isolate", "pause"} {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			run(t, exitIncorrect, localRead.plant(t), "--rate=10/s", "--warmup=0s", "--duration=5s",
				"--fault", verb+" leader at 500ms for 4s", "-o", filepath.Join(testdir.New(t), "result.json"))
		})
	}
}

// libraft cannot follow this range of timeouts, so the adapter must not claim to unless it is asked.
func TestIntegrationLibraftTimers(t *testing.T) {
	command := libraft(t)
	consbench(t, 1, "elections", "--trials=1", "--election-timeout=150ms-200ms", "--exec", command)
	consbench(t, 0, "elections", "--trials=1", "--election-timeout=150ms-200ms", "--exec", command+" --approximate-timers")
}

// BenchmarkPythonRealTime reports by how much the median response time exceeds the closed form.
// The target is at most 2 ms.
func BenchmarkPythonRealTime(b *testing.B) {
	command := python(b, pythonSource)
	var excess time.Duration
	for b.Loop() {
		r := run(b, 0, command, "--topology", topology, "--client-regions=b", "--rate=100/s")
		excess += time.Duration(*r.Latency.Response.P50) - roundTripToLeader["b"] - quorumRoundTrip
	}
	b.ReportMetric(excess.Seconds()*1000/float64(b.N), "excess-ms")
}

// BenchmarkLibraftFailovers times 1,000 failovers. The target is less than a minute on two cores.
func BenchmarkLibraftFailovers(b *testing.B) {
	command := libraft(b)
	for b.Loop() {
		consbench(b, 0, "elections", "--exec", command, "--trials=1000")
	}
}
