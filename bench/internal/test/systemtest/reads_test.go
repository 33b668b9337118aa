package systemtest

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// withLeaderReads is like withReads, but omits reads in the log of a leaderless protocol. They take as
// long as its writes, which depends on the other commands in flight.
func withLeaderReads(mode smr.ReadMode) []string {
	return namesWhere(func(p smr.Protocol) bool { return p.ServesReads(mode) && !(p.Leaderless && mode == smr.ReadLog) })
}

// reading gives c a key-value workload in which the given share of the operations are reads.
func reading(c bench.Config, mode smr.ReadMode, share float64) bench.Config {
	c.ReadMode, c.ReadRatio, c.KeyDistribution, c.Keys, c.Size = mode, share, workload.Uniform, 4, 100
	if mode == smr.ReadLease {
		c.MaxClockDrift = 0.05
	}
	return c
}

// wantLatency checks that all of at least 5 samples lie between least and most, and reach both.
func wantLatency(t *testing.T, what string, l *result.Latency, least, most time.Duration) {
	t.Helper()
	if l == nil || l.Count < 5 {
		t.Fatalf("%s: too few samples: %+v", what, l)
	}
	if *l.Min != int64(least) || *l.Max != int64(most) {
		t.Errorf("%s: from %v to %v, want from %v to %v", what, time.Duration(*l.Min), time.Duration(*l.Max), least, most)
	}
}

// TestReadClosedForms checks the latency, the messages and the disk writes of each read mode. The
// clients send their reads at the same instants, so all of them share one round.
func TestReadClosedForms(t *testing.T) {
	const (
		trip, sync = 10 * time.Millisecond, 3 * time.Millisecond
		clients    = 6
		peers      = 2
	)
	for _, want := range []struct {
		mode        smr.ReadMode
		least, most time.Duration
		messages    uint64 // of the kind "read", for one read of every client
	}{
		{smr.ReadLog, trip + sync, trip + sync, 0},
		{smr.ReadIndex, trip, trip, 2 * peers},
		{smr.ReadLease, 0, 0, 0},
		{smr.ReadStale, 0, 0, 0},
		{smr.ReadFollower, trip, 2 * trip, 0}, // The clients are spread over the leader and its followers.
	} {
		for _, p := range withLeaderReads(want.mode) {
			t.Run(fmt.Sprintf("%s/%s", want.mode, p), func(t *testing.T) {
				c := reading(virtual(p), want.mode, 1)
				c.Delay, c.Jitter, c.SyncLatency = trip/2, 0, sync
				c.Clients, c.Duration, c.Warmup = clients, 500*time.Millisecond, 100*time.Millisecond
				if want.most == 0 { // A closed loop would never finish.
					c.Rate = 1000
				}
				r := run(t, c)
				wantLatency(t, "reads", r.Latency.Read, want.least, want.most)
				if wrote := r.Totals.LogBytes > 0 || r.Totals.Entries > 0; wrote != (want.mode == smr.ReadLog) {
					t.Errorf("%d entries and %d bytes were logged", r.Totals.Entries, r.Totals.LogBytes)
				}
				rounds := r.Latency.Read.Count / clients
				if got := r.Totals.Frames["read"]; want.mode != smr.ReadFollower && got != want.messages*uint64(rounds) {
					t.Errorf("%d messages for %d rounds of reads, want %d for each", got, rounds, want.messages)
				}
			})
		}
	}
}

// TestReadLatencyInRegions checks the closed forms on wan5. A follower read costs as much as an
// index read there, because its replica travels the way that the client would.
func TestReadLatencyInRegions(t *testing.T) {
	const leader, sync = 0, 2 * time.Millisecond
	m := topology.Builtin(topology.WAN5)
	quorum := closest(m, leader, 2)
	for mode, want := range map[smr.ReadMode]func(toLeader time.Duration) time.Duration{
		smr.ReadLog:      func(d time.Duration) time.Duration { return d + quorum + sync },
		smr.ReadIndex:    func(d time.Duration) time.Duration { return d + quorum },
		smr.ReadFollower: func(d time.Duration) time.Duration { return d + quorum },
		smr.ReadLease:    func(d time.Duration) time.Duration { return d },
		smr.ReadStale:    func(time.Duration) time.Duration { return 0 },
	} {
		for _, p := range withLeaderReads(mode) {
			t.Run(fmt.Sprintf("%s/%s", mode, p), func(t *testing.T) {
				c := reading(wan(p, topology.WAN5, m.Regions[leader]), mode, 1)
				c.SyncLatency, c.Rate, c.Arrival, c.Duration = sync, 10, "constant", 3*time.Second
				r := run(t, c)
				if len(r.Regions) != len(m.Regions) {
					t.Fatalf("clients in %d regions, want %d", len(r.Regions), len(m.Regions))
				}
				for _, region := range r.Regions {
					latency := want(m.RTT[m.Index(region.Name)][leader])
					wantLatency(t, region.Name, region.Read, latency, latency)
				}
			})
		}
	}
}

// With four voters, Raft confirms a read with a majority of three, as etcd does. Two are enough for a protocol
// with flexible quorums, because they intersect every election quorum.
func TestReadIndexWithFourVoters(t *testing.T) {
	m := topology.Builtin(topology.WAN5)
	others := slices.Sorted(slices.Values(m.RTT[0][1:4]))
	for _, p := range builtin.Where(func(p smr.Protocol) bool { return p.ServesReads(smr.ReadIndex) }) {
		c := reading(wan(p.Name, topology.WAN5, m.Regions[0]), smr.ReadIndex, 1)
		c.Nodes, c.ClientRegions, c.Rate, c.Arrival, c.Duration = 4, m.Regions[:1], 2, "constant", 3*time.Second
		want := others[1]
		if p.Flexible {
			want = others[0]
		}
		wantLatency(t, p.Name, run(t, c).Latency.Read, want, want)
	}
}

// drifting is a run with leases in which the leader's clock is slow and all others are fast.
func drifting(protocol string, percent int, faults ...string) bench.Config {
	c := reading(virtual(protocol), smr.ReadLease, 0.8)
	c.Leader, c.Keys, c.Rate, c.Duration, c.Warmup = "1", 1, 500, time.Second, 100*time.Millisecond
	c.Faults = append([]string{
		fmt.Sprintf("clock drift -%d%% node 1 at 0s", percent),
		fmt.Sprintf("clock drift %d%% {2,3} at 0s", percent),
	}, faults...)
	return c
}

func TestLeaseBeyondDriftBound(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // for the drawing of the violation
	for _, p := range withReads(smr.ReadLease) {
		c := drifting(p, 50, "isolate node 1 at 200ms")
		file, err := bench.Run(context.Background(), c, protocols, nil)
		if err != nil {
			t.Fatal(err)
		}
		verdict := file.Runs[0].Verdict
		shown := false
		for _, check := range verdict.Checks {
			shown = shown || !check.OK && check.Name == "linearizable" && strings.HasPrefix(check.Detail, "stale read: ") && strings.Contains(check.Detail, "read of key 1 ")
		}
		if verdict.Correct || !shown {
			t.Errorf("%s, seed %d: want a verdict that shows a stale read, got %+v", p, c.Seed, verdict)
		}
		// The same faults are harmless if the lease allows for them, or if there is no lease.
		c.MaxClockDrift = 0.5
		run(t, c)
		c.ReadMode, c.MaxClockDrift = smr.ReadIndex, 0
		run(t, c)
	}
}

func TestLeaseWithinDriftBound(t *testing.T) {
	for name, faults := range map[string][]string{
		"partition":          {"isolate node 1 at 200ms"},
		"paused leader":      {"pause node 1 at 200ms for 400ms", "isolate node 1 at 200ms"},
		"restarted follower": {"cut node 1 <-> node 3 at 100ms", "crash node 2 at 500ms for 1ms", "cut node 1 <-> node 2 at 500ms"},
		"restarted leader":   {"crash node 1 at 200ms for 10ms", "isolate node 1 at 200ms"},
	} {
		for _, p := range withReads(smr.ReadLease) {
			t.Run(name+"/"+p, func(t *testing.T) {
				c := drifting(p, 40, faults...)
				c.MaxClockDrift = 0.4
				if r := run(t, c); len(r.Elections) == 0 || *r.Latency.Read.Min != 0 {
					t.Errorf("seed %d: %d elections and a fastest read of %d ns; want a failover and reads under a lease", c.Seed, len(r.Elections), *r.Latency.Read.Min)
				}
			})
		}
	}
}

// TestReadsCostCPUTime checks that a leader with a lease serves exactly as many reads as its CPU
// allows.
func TestReadsCostCPUTime(t *testing.T) {
	const accept, apply = 30 * time.Microsecond, 70 * time.Microsecond
	c := reading(costly("raft", cost.Model{Propose: float64(accept), Apply: float64(apply)}), smr.ReadLease, 1)
	c.Clients, c.Duration = 1, 100*time.Millisecond
	wantLatency(t, "reads", run(t, c).Latency.Read, accept+apply, accept+apply)
}

func TestTranscriptShowsReads(t *testing.T) {
	var text strings.Builder
	c := reading(virtual("raft"), smr.ReadFollower, 0.5)
	c.Keys, c.Clients, c.Warmup, c.Duration, c.Transcript = 1, 1, 0, 50*time.Millisecond, &text
	run(t, c)
	for _, want := range []string{
		`makes read request 1 for 1 read: k1 for client 0\n`,
		`gets read index \d+ for its requests up to 1\n`,
		`responds to 1 read from its state at index \d+: k1 = 0\.\d+ for client 0\n`,
	} {
		if !regexp.MustCompile(want).MatchString(text.String()) {
			t.Errorf("no line matches %q:\n%s", want, &text)
		}
	}
}

// TestLargeValues checks that no response is lost when the values in flight exceed the room that
// other responses need.
func TestLargeValues(t *testing.T) {
	for _, mode := range []smr.ReadMode{smr.ReadLog, smr.ReadIndex} {
		c := reading(virtual("raft"), mode, 1)
		c.Keys, c.Size, c.Clients, c.Window = 1, 1<<20, 8, 4<<20
		c.Jitter, c.Warmup, c.Duration = 0, 0, time.Millisecond
		if got := run(t, c).Commands; got.Acknowledged != 8 || got.Retried != 0 {
			t.Errorf("%s: %+v, want 8 reads without retries", mode, got)
		}
	}
}

func TestApplyLatency(t *testing.T) {
	const apply = 2 * time.Millisecond
	for _, p := range protocols {
		t.Run(p.Name, func(t *testing.T) {
			c, trips := virtual(p.Name), time.Duration(p.EntryCost().RoundTrips)
			c.ApplyLatency, c.Jitter, c.Clients, c.Duration = apply, 0, 1, 200*time.Millisecond
			r := run(t, c)
			want := trips*2*c.Delay + apply
			wantLatency(t, "a single client", &r.Latency.Response, want, want)

			// Together, these clients offer more work than fits into an election timeout.
			c.Clients, c.Duration = 256, time.Second
			ahead := 0.0
			if p.PartialOrder != nil { // A replica may answer each client before the others apply its command.
				c.Duration = 10 * time.Second
				ahead = float64(c.Clients) / c.Duration.Seconds()
			}
			r = run(t, c)
			if limit := 1 / apply.Seconds(); r.Throughput < 0.99*limit || r.Throughput > 1.01*limit+ahead || len(r.Elections) > 0 || r.Commands.Duplicates > 0 {
				t.Errorf("%g commands/s, %d elections and %d duplicates; want %g and none of either", r.Throughput, len(r.Elections), r.Commands.Duplicates, limit)
			}
		})
	}
}

// TestSlowFollowerSettles checks that a run waits for a follower that needs longer than the usual
// limit to apply its backlog.
func TestSlowFollowerSettles(t *testing.T) {
	c := virtual("raft")
	c.ApplyLatency, c.Clients, c.Duration = 100*time.Millisecond, 2, 30*time.Second
	c.Faults = []string{"crash follower at 0s"}
	run(t, c)
}

// BenchmarkReads measures read-only throughput in process, with a log on disk and 64 clients.
func BenchmarkReads(b *testing.B) {
	for _, mode := range smr.ReadModes() {
		for _, p := range withReads(mode) {
			b.Run(fmt.Sprintf("%s/%s", p, mode), func(b *testing.B) {
				c := reading(bench.Defaults(), mode, 1)
				c.Protocols, c.Network, c.Storage, c.Clients = []string{p}, bench.NetworkInproc, bench.StorageDisk, 64
				c.Keys, c.Size, c.Warmup, c.Duration = 1000, 1000, 200*time.Millisecond, time.Second
				rate, allocs := 0.0, 0.0
				for b.Loop() {
					file, err := bench.Run(context.Background(), c, protocols, nil)
					if err != nil {
						b.Fatal(err)
					}
					r := &file.Runs[0]
					if !r.Verdict.Correct {
						b.Fatalf("%+v", r.Verdict)
					}
					rate, allocs = rate+r.Throughput, allocs+r.PerOperation.Allocs
				}
				b.ReportMetric(rate/float64(b.N), "reads/s")
				b.ReportMetric(allocs/float64(b.N), "allocs/read")
			})
		}
	}
}
