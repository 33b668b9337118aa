package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
)

// onDisk is a short run in virtual time with logs on a simulated device.
func onDisk(protocol string) bench.Config {
	c := virtual(protocol)
	c.Storage, c.SyncLatency, c.Retain = bench.StorageDisk, 300*time.Microsecond, 256<<10
	return c
}

// TestCommandsPerSync checks that a run without batching reports one command per sync, also if it leaves a backlog
// for the drain or has reads that bypass the log.
func TestCommandsPerSync(t *testing.T) {
	for _, load := range []string{
		"rate 200/s",
		"rate 1000/s",
		"clients 512",
		"clients 16 keys 100 read-ratio 50% read-mode log",
		"clients 16 keys 100 read-ratio 50% read-mode index",
	} {
		t.Run(load, func(t *testing.T) {
			flags := strings.Fields("storage disk fsync always batch 1 sync-latency 3ms duration 2s " + load)
			r := run(t, configFromFlags(t, flags))
			if got := r.Storage.Commands; got < 0.97 || got > 1.03 {
				t.Errorf("one sync covered %.2f commands, want 1", got)
			}
		})
	}
}

// TestLostByAll: when too many replicas have lost their logs, nobody can say that
// nothing was lost, and nobody may say that something was.
func TestLostByAll(t *testing.T) {
	for _, p := range allNames {
		c := onDisk(p)
		c.Faults = []string{"disk lose {2,3} at 500ms for 100ms"}
		skipIfShort(t, c)
		file, err := bench.Run(t.Context(), c, protocols, nil)
		if err != nil {
			t.Fatal(err)
		}
		if v := file.Runs[0].Verdict; v.Word() != "UNDECIDED" {
			t.Errorf("%s: %s %+v", p, v.Word(), v)
		}
	}
}

// TestStorageFlags: what does not go together is refused, with the flag.
func TestStorageFlags(t *testing.T) {
	for want, change := range map[string]func(*bench.Config){
		"--storage: \"tape\"":                   func(c *bench.Config) { c.Storage = "tape" },
		"--fsync: \"sometimes\"":                func(c *bench.Config) { c.Storage, c.Fsync = "disk", "sometimes" },
		"--fsync: applies only to logs on disk": func(c *bench.Config) { c.Fsync = "always" },
		"--sync-latency: simulates a disk":      func(c *bench.Config) { c.Storage, c.Network, c.SyncLatency = "disk", "inproc", 1 },
		"--dir: a simulated":                    func(c *bench.Config) { c.Storage, c.Dir = "disk", "x" },
		"--keep: this run has no log files":     func(c *bench.Config) { c.Keep = true },
	} {
		c := bench.Defaults()
		change(&c)
		if err := c.Validate(protocols); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	c := bench.Defaults()
	c.Faults = []string{"disk corrupt leader at 1s"}
	if _, err := c.Schedule(); err == nil || !strings.Contains(err.Error(), "--storage disk") {
		t.Errorf("corrupt in memory: %v", err)
	}
}

// TestMissingQuorumIsNoLivelock checks outages in which no protocol could elect a leader.
func TestMissingQuorumIsNoLivelock(t *testing.T) {
	for _, faults := range []string{
		"disk full all at 500ms for 5s",
		"loss 100% all at 500ms for 5s",
		"disk lose node 2 at 200ms for 100ms; crash node 1 at 500ms for 5s",
		"disk lose node 2 at 200ms; crash node 1 at 500ms for 5s",
	} {
		c := onDisk("raft")
		c.Duration, c.Faults = 6*time.Second, []string{faults}
		c.Clients = 4
		if r := run(t, c); len(r.Livelocks) > 0 {
			t.Errorf("%s: %+v", faults, r.Livelocks)
		}
	}
}
