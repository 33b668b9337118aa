//go:build long

package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
)

// TestLongDiskFaults: every fault of a device leaves a run that is correct, and says what
// stopped.
func TestLongDiskFaults(t *testing.T) {
	for _, p := range allNames {
		for _, storage := range []string{bench.StorageMemory, bench.StorageDisk} {
			for _, schedule := range []string{
				"disk stall leader at 300ms for 400ms",
				"disk slow 5ms all at 300ms for 500ms; disk slow 3ms leader at 400ms for 200ms",
				"disk full leader at 300ms for 300ms",
				"disk fail follower at 300ms",
				"disk fail all every 500ms for 100ms",
				"disk lose follower at 300ms for 300ms; crash node 1 at 1s for 200ms",
				"disk lose leader every 600ms for 50ms",
				"disk fail leader at 300ms for 500ms; crash leader at 400ms for 200ms; pause follower at 1500ms for 100ms",
			} {
				c := onDisk(p)
				c.Storage, c.Nodes, c.Faults = storage, 5, strings.Split(schedule, "; ")
				c.Clients, c.Delay = 20, 3*time.Millisecond
				if strings.Contains(schedule, "every 600ms") { // three at most: two of five, one twice
					c.Duration = 1500 * time.Millisecond
				}
				r := run(t, c)
				stopped := 0
				for _, f := range r.Faults {
					stopped += len(f.Stopped)
				}
				if stops := strings.Contains(schedule, "full") || strings.Contains(schedule, "fail"); stops != (stopped > 0) {
					t.Errorf("%s, %s, %s: %d replicas stopped", p, storage, schedule, stopped)
				}
				if lost := strings.Contains(schedule, "lose"); lost != (len(r.Totals.NonVoters) > 0) || len(r.Totals.Stopped) > 0 {
					t.Errorf("%s, %s, %s: non-voters %v, stopped without a fault %v", p, storage, schedule, r.Totals.NonVoters, r.Totals.Stopped)
				}
				if t.Failed() {
					t.Fatalf("%s on %s: --fault '%s'", p, storage, schedule)
				}
			}
		}
	}
}

// TestLongFaultsAreOverAtTheEnd: whatever faults do to clocks, links and disks, in numbers
// beyond reason as well, replicas come to rest once all is undone.
func TestLongFaultsAreOverAtTheEnd(t *testing.T) {
	for _, faults := range [][]string{
		{"clock jump -24h all at 100ms every 100ms"},
		{"clock jump 24h leader at 100ms every 100ms", "clock jump -1h minority at 150ms"},
		{"clock drift -99.999999999999% all at 100ms for 300ms", "clock drift 99.9% any at 200ms"},
		{"delay 1m all at 100ms for 100ms", "delay 1m leader at 150ms for 100ms"},
		{"disk slow 1m all at 100ms for 300ms"},
		{"slow 1B/s all at 100ms for 100ms", "slow 1KB/s leader at 300ms for 1us"},
	} {
		c := virtual("raft")
		c.Duration, c.Warmup, c.Clients, c.Storage = time.Second, 0, 4, bench.StorageDisk
		c.Faults = faults
		run(t, c)
	}
}

// TestLongStalledLeaderIsTimedFromWhenItBlocks: a leader with a stalled disk works until its in-memory log
// is full, so its failover takes as long as the outage that clients see. It notices the blockage at a
// heartbeat, which limits the precision.
func TestLongStalledLeaderIsTimedFromWhenItBlocks(t *testing.T) {
	for _, protocol := range withLeader {
		c := failoverConfig(protocol, "disk stall leader at 1s for 3s")
		c.Rate = 10_000
		r := run(t, c)
		if len(r.Elections) != 1 || r.Elections[0].Fault == nil || r.Elections[0].FirstCommit == nil {
			t.Fatalf("%s: %s", protocol, asJSON(r.Elections))
		}
		if e := r.Elections[0]; time.Duration(*e.FirstCommit-*e.Crash-r.Unavailable).Abs() > c.Heartbeat {
			t.Errorf("%s: unavailable for %v, but %s", protocol, time.Duration(r.Unavailable), asJSON(e))
		}
	}
}

// TestLongFaults is TestFaults with instant syncs.
func TestLongFaults(t *testing.T) { checkFaults(t, 0) }

// TestLongRot: a replica whose log is damaged stays down. With a quorum of others the run
// counts; without, it is neither correct nor incorrect.
func TestLongRot(t *testing.T) {
	for _, p := range allNames {
		c := onDisk(p)
		c.Faults = []string{"disk corrupt node 2 at 999ms", "crash all at 1s for 200ms"}
		r := run(t, c)
		if f := r.Faults[0].Stopped; len(f) != 1 || !f[0].Gone || !strings.Contains(f[0].Why, "corrupt") {
			t.Errorf("%s: %+v", p, r.Faults)
		}
		c.Faults = []string{"disk corrupt {2,3} at 999ms", "crash all at 1s for 200ms"}
		file, err := bench.Run(t.Context(), c, protocols, nil)
		if err != nil {
			t.Fatal(err)
		}
		if v := file.Runs[0].Verdict; v.Word() != "UNDECIDED" {
			t.Errorf("%s without a quorum: %s %+v", p, v.Word(), v)
		}
	}
}

// TestLongApplyLatencyWithFaults checks that a slow state machine stays correct while replicas crash
// and install snapshots.
func TestLongApplyLatencyWithFaults(t *testing.T) {
	for _, p := range protocols {
		c := reading(virtual(p.Name), smr.ReadFollower, 0.5)
		if !p.ServesReads(c.ReadMode) {
			c.ReadMode = smr.ReadLog
		}
		c.ApplyLatency, c.Size, c.Retain, c.Duration = time.Millisecond, 16<<10, 64<<10, time.Second
		c.Faults = []string{"crash leader at 100ms for 500ms", "isolate follower at 700ms for 200ms"}
		if r := run(t, c); r.Totals.Installs == 0 {
			t.Errorf("%s, seed %d: no snapshot was installed", p.Name, c.Seed)
		}
	}
}
