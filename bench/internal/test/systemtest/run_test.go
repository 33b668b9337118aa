package systemtest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

var protocols = builtin.Protocols()

// The names of all protocols, and of those with a property that some tests need.
var (
	allNames       = builtin.Names(protocols)
	withLeader     = builtin.Names(builtin.WithLeader())
	withNearest    = namesWhere(func(p smr.Protocol) bool { return p.Nearest })
	withChanges    = namesWhere(func(p smr.Protocol) bool { return p.Changes != smr.NoChanges })
	withTransfers  = namesWhere(func(p smr.Protocol) bool { return p.Transfers })
	withOperations = namesWhere(func(p smr.Protocol) bool { return p.Transfers && p.Changes != smr.NoChanges })
)

func namesWhere(has func(smr.Protocol) bool) []string { return builtin.Names(builtin.Where(has)) }

// withReads returns the names of the protocols that serve reads in the given mode.
func withReads(mode smr.ReadMode) []string {
	return namesWhere(func(p smr.Protocol) bool { return p.ServesReads(mode) })
}

// skipIfShort skips a simulation under -short. That flag is for the race detector, which has nothing
// to find in a single goroutine.
func skipIfShort(t *testing.T, c bench.Config) {
	if testing.Short() && c.Network == bench.NetworkSim {
		t.Skip("a simulation runs in one goroutine")
	}
}

// virtual is a short run in virtual time.
func virtual(protocol string) bench.Config {
	c := bench.Defaults()
	c.Protocols = []string{protocol}
	c.Delay, c.Jitter = time.Millisecond, 200*time.Microsecond
	c.Duration, c.Warmup = 2*time.Second, 300*time.Millisecond
	c.Retain, c.Window = 1<<20, 1<<20 // fresh memory is what takes the time
	return c
}

func run(t *testing.T, c bench.Config) result.Run {
	t.Helper()
	skipIfShort(t, c)
	file, err := bench.Run(context.Background(), c, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	r := file.Runs[0]
	if !r.Verdict.Correct {
		for _, c := range r.Verdict.Checks {
			if !c.OK {
				t.Errorf("%s, %d nodes: %s: %s", r.Protocol, r.Nodes, c.Name, c.Detail)
			}
		}
	}
	c2 := r.Commands
	if c2.Offered != c2.Acknowledged+c2.Refused+c2.TimedOut+c2.Unknown {
		t.Errorf("commands do not add up: %+v", c2)
	}
	return r
}

// TestClosedForms checks that, with a constant delay and no service time, a command takes exactly the
// round trips and messages that its protocol declares.
func TestClosedForms(t *testing.T) {
	const d = 10 * time.Millisecond
	for _, p := range protocols {
		for _, n := range []int{3, 5, 7, 9} {
			c := virtual(p.Name)
			c.Nodes, c.Delay, c.Jitter = n, d, 0
			c.Clients, c.Batch = 1, 1
			r := run(t, c)
			want := int64(p.EntryCost().RoundTrips) * 2 * int64(d)
			l := r.Latency.Commit
			if l.Count < 40 || *l.Min != want || *l.Max != want || *l.Mean != float64(want) {
				t.Errorf("%s, %d nodes: commit latency of %d commands: min %d, mean %g, max %d; want %d", p.Name, n, l.Count, *l.Min, *l.Mean, *l.Max, want)
			}
			if got, want := r.PerCommit.Messages, float64(p.EntryCost().Messages)*float64(n-1); got != want {
				t.Errorf("%s, %d nodes: %g messages a commit, want %g", p.Name, n, got, want)
			}
		}
	}
}

// TestFlexibleQuorums: phase 2 waits for the (q2-1)-th follower only, so with q2 = 1
// a leader's own write is enough.
func TestFlexibleQuorums(t *testing.T) {
	for q2, want := range map[int]int64{1: 0, 2: int64(20 * time.Millisecond)} {
		c := virtual("multipaxos")
		c.Nodes, c.Q1, c.Q2 = 5, 5, q2
		c.Delay, c.Jitter, c.Clients = 10*time.Millisecond, 0, 1
		c.Rate, c.Arrival = 100, "constant"
		if r := run(t, c); *r.Latency.Commit.Max != want {
			t.Errorf("q2 = %d: commit latency %d ns, want %d", q2, *r.Latency.Commit.Max, want)
		}
	}
}

// TestSyncLatency: the leader's write W goes on in parallel with replication, so where
// all of the quorum is needed a commit takes max(W, RTT + Wf), Wf being a follower's
// write; where the followers are a quorum without the leader, its own write never
// counts. One that wrote first and replicated then would take W + RTT + Wf (Raft
// dissertation, 10.2.1).
func TestSyncLatency(t *testing.T) {
	const trip = 20 * time.Millisecond
	for _, p := range withLeader {
		for _, k := range []struct {
			nodes            int
			leader, follower time.Duration
		}{
			{2, 1 * time.Millisecond, 1 * time.Millisecond}, {2, 15 * time.Millisecond, 1 * time.Millisecond},
			{2, 22 * time.Millisecond, 1 * time.Millisecond}, {2, 45 * time.Millisecond, 3 * time.Millisecond},
			{3, 3 * time.Millisecond, 3 * time.Millisecond}, {3, 45 * time.Millisecond, 45 * time.Millisecond}, {3, 45 * time.Millisecond, 3 * time.Millisecond},
		} {
			c := virtual(p)
			c.Nodes, c.Leader = k.nodes, "1"
			c.Delay, c.Jitter, c.Clients, c.SyncLatency = trip/2, 0, 1, k.follower
			if k.leader > k.follower {
				c.Faults = []string{fmt.Sprintf("disk slow %v node 1 at 0s", k.leader-k.follower)}
			}
			r := run(t, c)
			parallel := int64(trip + k.follower)
			if k.nodes == 2 {
				parallel = int64(max(k.leader, trip+k.follower))
			}
			serial := int64(k.leader + trip + k.follower)
			if l := r.Latency.Commit; *l.Max != parallel || *l.Min != parallel || parallel >= serial {
				t.Errorf("%s, %d nodes, W %v, Wf %v: commit latency %d to %d ns, want %d; %d would be serial", p, k.nodes, k.leader, k.follower, *l.Min, *l.Max, parallel, serial)
			}
		}
	}
}

// comparable blanks what two equal runs in virtual time may differ in.
func comparable(t *testing.T, f *result.File) []byte {
	t.Helper()
	f.Environment, f.Started = result.Environment{}, ""
	for i := range f.Runs {
		r := &f.Runs[i]
		r.Warnings, r.WarningCodes, r.PerCommit.Allocs, r.PerCommit.CPU, r.Wall = nil, nil, 0, 0, 0
	}
	raw, err := json.Marshal(f)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// TestEqualSeedsGiveEqualFiles at any GOMAXPROCS, faults and losses included.
func TestEqualSeedsGiveEqualFiles(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	c := virtual("raft")
	skipIfShort(t, c)
	c.Protocols = allNames
	c.Nodes, c.Loss, c.Keys, c.Clients, c.Delay = 5, 0.01, 100, 8, 4*time.Millisecond
	c.Faults = []string{"crash leader at 500ms for 300ms", "partition minority at 1.2s for 200ms"}
	var first []byte
	for _, procs := range []int{1, 2, 8} {
		runtime.GOMAXPROCS(procs)
		file, err := bench.Run(context.Background(), c, protocols, nil)
		if err != nil {
			t.Fatal(err)
		}
		raw := comparable(t, file)
		if first == nil {
			first = raw
		} else if !bytes.Equal(raw, first) {
			i := 0
			for i < len(raw) && i < len(first) && raw[i] == first[i] {
				i++
			}
			t.Fatalf("GOMAXPROCS %d: the file differs at byte %d: %.80q, was %.80q", procs, i, raw[i:], first[i:])
		}
	}
	c.Seed++
	file, err := bench.Run(context.Background(), c, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Equal(comparable(t, file), first) {
		t.Fatal("another seed gives the same file")
	}
}

// TestFaults: whatever the schedule, nothing is lost and every acknowledged command
// took effect once.
func TestFaults(t *testing.T) { checkFaults(t, 1) }

// checkFaults runs each schedule with each protocol. The seed also sets the sync latency.
func checkFaults(t *testing.T, seed uint64) {
	schedules := [][]string{
		{"crash leader at 500ms for 300ms"},
		{"crash leader at 500ms"},
		{"crash leader every 600ms for 200ms", "crash follower every 450ms for 100ms"},
		{"pause leader every 700ms for 400ms"},
		{"isolate leader at 300ms for 600ms", "crash any at 1s for 100ms"},
		{"partition majority at 500ms for 500ms"},
		{"cut leader -> follower at 300ms for 300ms", "loss 20% all at 800ms for 500ms"},
		{"delay 5ms-30ms follower at 200ms for 1s"},
		{"crash {1,2,3} at 400ms for 100ms"},
	}
	for _, p := range allNames {
		for i, faults := range schedules {
			t.Run(fmt.Sprintf("%s/%d", p, i), func(t *testing.T) {
				c := virtual(p)
				c.Seed, c.Faults = seed, faults
				c.Clients, c.Inflight, c.Keys, c.Delay = 16, 2, 50, 4*time.Millisecond
				c.SyncLatency = time.Duration(seed) * 300 * time.Microsecond
				r := run(t, c)
				if r.Commands.Acknowledged == 0 {
					t.Error("nothing was acknowledged")
				}
				if r.Commands.Unknown+r.Commands.TimedOut+r.Commands.Refused > 0 {
					t.Errorf("commands without an answer after everything was healed: %+v", r.Commands)
				}
			})
		}
	}
}

// checkAllocations checks that a run of c which is four times as long allocates no more per command.
// The progress of a run and the runtime's own timers may allocate up to free times.
func checkAllocations(t *testing.T, c bench.Config, free float64) {
	if testing.Short() {
		t.Skip("the race detector allocates")
	}
	allocations := func(d time.Duration) (allocs, commits float64) {
		c.Duration = d
		r := run(t, c)
		commits = float64(r.Totals.Commits)
		return r.PerCommit.Allocs * commits, commits
	}
	short, n := allocations(c.Duration)
	long, m := allocations(4 * c.Duration)
	if long-short > free+0.005*max(m-n, 0) {
		t.Errorf("%s, %s %s: %.0f allocations for %.0f commands, %.0f for %.0f", c.Protocols[0], c.Storage, c.Cost, short, n, long, m)
	}
}

// TestSteadyStateAllocatesNothing simulates both kinds of storage, and a cost model.
func TestSteadyStateAllocatesNothing(t *testing.T) {
	for _, on := range [][2]string{{bench.StorageMemory}, {bench.StorageDisk}, {bench.StorageMemory, "example"}} {
		for _, p := range allNames {
			c := virtual(p)
			c.Storage, c.Clients, c.SyncLatency = on[0], 64, 200*time.Microsecond
			c.Warmup, c.Duration = 200*time.Millisecond, 175*time.Millisecond
			if c.Cost = on[1]; c.Cost != "" {
				c.Cores = 2 // clients pay, too
			}
			checkAllocations(t, c, 300)
		}
	}
}

// TestCommitLatencyCountsTheWaitForTheWindow: commands that the leader has taken from
// its mailbox and cannot propose yet, because its window is full, are on its account.
func TestCommitLatencyCountsTheWaitForTheWindow(t *testing.T) {
	c := virtual("raft")
	c.Jitter, c.Size, c.Clients, c.Duration = 0, 64<<10, 64, 200*time.Millisecond // 4 MiB wanted, 1 MiB fits
	l := run(t, c).Latency
	const rtt = float64(2 * time.Millisecond)
	if *l.Commit.Mean < 1.5*rtt || *l.Commit.Mean > *l.Response.Mean {
		t.Errorf("commit %.2f ms of a response of %.2f ms", *l.Commit.Mean/1e6, *l.Response.Mean/1e6)
	}
}

// TestUntilHealed: a fault that lasts until the cluster has healed ends when a
// command sent after it struck is acknowledged, and not before.
func TestUntilHealed(t *testing.T) {
	c := virtual("raft")
	c.Faults = []string{"crash leader every 700ms until healed"}
	r := run(t, c)
	if len(r.Faults) != 2 || len(r.Elections) < 2 {
		t.Fatalf("%d faults, %d elections", len(r.Faults), len(r.Elections))
	}
	for i, f := range r.Faults {
		e := r.Elections[i]
		if f.Until == nil || e.FirstCommit == nil {
			t.Fatalf("fault %+v, election %+v", f, e)
		}
		if d := *f.Until - *e.FirstCommit; d < 0 || d > int64(5*time.Millisecond) {
			t.Errorf("healed at %d, first commit at %d", *f.Until, *e.FirstCommit)
		}
	}
}

// TestAQuorumIsWrongOnce: of a quorum of impossible size that is said, and not in
// addition that two of them could miss each other.
func TestAQuorumIsWrongOnce(t *testing.T) {
	for q1, want := range map[int]string{-1: "--q1: -1 is out of range: use 1 to 5, the number of nodes", 6: "--q1: 6 is out of range: use 1 to 5, the number of nodes", 2: "--q1: q1 + q2 = 2 + 3 must be more than the 5 nodes, or the quorums might not intersect"} {
		c := virtual("multipaxos")
		c.Nodes, c.Q1 = 5, q1
		if err := c.Validate(protocols); err == nil || err.Error() != want {
			t.Errorf("q1 = %d: %v, want %s", q1, err, want)
		}
	}
}

// TestATimelessRunIsRefused: a closed loop in which nothing takes time would stay at
// one virtual instant for ever.
func TestATimelessRunIsRefused(t *testing.T) {
	for name, change := range map[string]func(*bench.Config){
		"one node": func(c *bench.Config) { c.Nodes = 1 },
		"no delay": func(c *bench.Config) { c.Delay, c.Jitter = 0, 0 },
		"q2 is 1":  func(c *bench.Config) { c.Protocols, c.Q1, c.Q2 = []string{"multipaxos"}, 3, 1 },
	} {
		c := virtual("raft")
		change(&c)
		if err := c.Validate(protocols); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
		c.SyncLatency = time.Millisecond
		run(t, c)
	}
}

// TestThroughputOfShortPeriods: clients that always wait for an answer have one each
// round, however few rounds the measured period has, although it begins with nothing in
// flight; and what is offered at a rate and answered is the rate.
func TestThroughputOfShortPeriods(t *testing.T) {
	const d = 25 * time.Millisecond
	for _, k := range []struct {
		protocol string
		duration time.Duration
		rate     float64
		want     float64
	}{
		{"raft", 500 * time.Millisecond, 0, 64 * 20}, {"raft", time.Second, 0, 64 * 20}, {"paxos", 500 * time.Millisecond, 0, 64 * 10},
		{"raft", time.Second, 1000, 1000}, {"paxos", time.Second, 500, 500},
	} {
		c := virtual(k.protocol)
		c.Delay, c.Jitter, c.Duration, c.Rate, c.Arrival = d, 0, k.duration, k.rate, "constant"
		if r := run(t, c); r.Throughput != k.want || r.Goodput != k.want {
			t.Errorf("%s, %v at %g/s: throughput %g/s, goodput %g/s, want %g/s", k.protocol, k.duration, k.rate, r.Throughput, r.Goodput, k.want)
		}
	}
}

// TestThroughputAndAvailabilityAgree: both are of the same time. The first answers come a round trip
// after the period begins, which is no outage; where none came by its end there was no service.
func TestThroughputAndAvailabilityAgree(t *testing.T) {
	for _, protocol := range protocols {
		p := protocol.Name
		c := virtual(p)
		c.Delay, c.Jitter, c.Rate, c.Arrival, c.Clients = 50*time.Millisecond, 0, 1000, "constant", 512
		c.ElectionMin, c.ElectionMax = time.Second, 2*time.Second
		var gap time.Duration
		if protocol.OwnedSlots { // All commands but the first also wait to learn that an earlier slot was chosen.
			gap = c.Delay
		}
		idle := 2 * time.Millisecond
		if protocol.Nearest { // The clients of each replica get only their share of the commands.
			idle *= time.Duration(c.Nodes)
		}
		if r := run(t, c); r.Unavailable > int64(gap+idle) || r.Throughput < 990-c.Rate*gap.Seconds()/c.Duration.Seconds() {
			t.Errorf("%s, a command a millisecond: %.0f/s, unavailable for %v", p, r.Throughput, time.Duration(r.Unavailable))
		}
		c.Duration, c.Warmup = 50*time.Millisecond, 0
		if r := run(t, c); r.Unavailable != int64(c.Duration) || r.Throughput != 0 {
			t.Errorf("%s, no answer within the period: %.0f/s, unavailable for %v of %v", p, r.Throughput, time.Duration(r.Unavailable), c.Duration)
		}
	}
}

// TestNobodyElected: where too few replicas are left to elect a leader until faults are undone at the end
// of the period, nobody was elected. A late crash that leaves enough has its election.
func TestNobodyElected(t *testing.T) {
	for name, test := range map[string]struct {
		nodes   int
		fault   string
		elected bool
	}{
		"1 of 2":       {2, "crash leader at 100ms", false},
		"1 of 3, late": {3, "crash leader at 900ms", true},
	} {
		c := virtual("raft")
		c.Nodes, c.Duration, c.Faults = test.nodes, time.Second, []string{test.fault}
		r := run(t, c)
		if len(r.Elections) != 1 || r.Elections[0].Detected == nil || (r.Elections[0].Elected != nil) != test.elected {
			t.Errorf("%s: %+v", name, r.Elections)
		}
	}
}
