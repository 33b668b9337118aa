package systemtest

import (
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

const crossRegionBytes = "cross_region_bytes/op"

// inThreeRegions has one client in r1, and a leader in the given region. Its commands are so large that the headers
// of the messages between replicas are negligible.
func inThreeRegions(protocol, leader string) bench.Config {
	m := matrixOf(3, func(int, int) time.Duration { return 4 * time.Millisecond })
	c := oneClient(protocol, m, 0)
	c.Leader, c.Size, c.Duration = leader, 16<<10, time.Second
	c.ElectionMin, c.ElectionMax, c.Heartbeat = 500*time.Millisecond, time.Second, 50*time.Millisecond
	return c
}

// expectCopies checks how often the payload of a command crosses from one region to another.
func expectCopies(t *testing.T, c bench.Config, want, tolerance float64) {
	t.Helper()
	r := run(t, c)
	bytes, known := values.OfRun(&r, crossRegionBytes)
	if got := bytes / float64(c.Size); !known || math.Abs(got-want) > tolerance*max(want, 1) {
		t.Errorf("got %.3f copies of each payload (known: %v, %+v), want %v", got, known, r.CrossRegion, want)
	}
}

// A payload goes from the client to its replica, and from there to each other replica.
func TestCrossRegionBytesCountEachCopyOfAPayload(t *testing.T) {
	readsOnly := func(c *bench.Config) {
		c.ReadMode, c.ReadRatio, c.KeyDistribution, c.Keys = smr.ReadIndex, 1, workload.Uniform, 4
	}
	for name, test := range map[string]struct {
		protocol, leader string
		change           func(*bench.Config)
		copies           float64
	}{
		"a local leader":        {"raft", "r1", nil, 2},
		"a remote leader":       {"raft", "r2", nil, 3},
		"Multi-Paxos":           {"multipaxos", "r2", nil, 3},
		"two replicas at home":  {"raft", "r1", func(c *bench.Config) { c.Nodes = 5 }, 3},
		"one region":            {"raft", "r1", func(c *bench.Config) { c.ReplicaRegions, c.SyncLatency = []string{"r1"}, time.Millisecond }, 0},
		"a follower is down":    {"raft", "r1", func(c *bench.Config) { c.Faults = []string{"crash node 3 at 0s"} }, 1},
		"the values of reads":   {"raft", "r2", readsOnly, 1},
		"reads in their region": {"raft", "r1", readsOnly, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := inThreeRegions(test.protocol, test.leader)
			if test.change != nil {
				test.change(&c)
			}
			expectCopies(t, c, test.copies, 0.02)
		})
	}
}

func TestCrossRegionBytesOfClientsAndHeartbeats(t *testing.T) {
	c := inThreeRegions("raft", "r2")
	c.Size, c.Rate, c.Arrival, c.Duration = 8, 1, "constant", 20*time.Second
	r := run(t, c)
	got := r.CrossRegion
	if want := 20 * uint64(command.Size(c.Size)+command.AnswerSize); got.ClientBytes != want || r.Commands.Acknowledged != 20 {
		t.Errorf("got %+v for %d commands, want %d bytes of clients for 20", got, r.Commands.Acknowledged, want)
	}
	// Each replica has its own region, so all their messages count. The totals differ by those in flight at the ends.
	var all uint64
	for _, bytes := range r.Totals.FrameBytes {
		all += bytes
	}
	heartbeats := r.Totals.FrameBytes[smr.Heartbeat.String()]
	if heartbeats < all/2 || math.Abs(float64(got.ReplicaBytes)/float64(all)-1) > 0.01 {
		t.Errorf("%d bytes crossed between replicas that sent %d, of which %d were heartbeats", got.ReplicaBytes, all, heartbeats)
	}
}

func TestCrossRegionBytesNeedRegions(t *testing.T) {
	r := run(t, virtual("raft"))
	if bytes, known := values.OfRun(&r, crossRegionBytes); known {
		t.Errorf("a run without regions has %v bytes between them", bytes)
	}
}

// The count makes the result independent of the speed of the machine.
func TestIntegrationCrossRegionBytesInRealTime(t *testing.T) {
	for _, network := range []string{config.NetworkInproc, config.NetworkTCP} {
		t.Run(network, func(t *testing.T) {
			c := inThreeRegions("raft", "r2")
			c.Network, c.Count, c.Duration, c.Timeout = network, 100, time.Minute, time.Minute
			c.ElectionMin, c.ElectionMax, c.Heartbeat = 5*time.Second, 10*time.Second, time.Second
			expectCopies(t, c, 3, 0.1)
		})
	}
}
