package systemtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/topology"
)

// wan is a run across regions with a constant delay, one client in each region.
func wan(protocol, name, leader string) bench.Config {
	c := virtual(protocol)
	m := topology.Builtin(name)
	c.Topology, c.Nodes, c.Leader = name, len(m.Regions), leader
	c.Delay, c.Jitter = 0, 0
	c.Clients, c.Batch = c.Nodes, 1
	c.ElectionMin, c.ElectionMax, c.Heartbeat = 2*time.Second, 4*time.Second, 400*time.Millisecond
	c.Duration, c.Warmup = 5*time.Second, time.Second
	return c
}

// closest is the round trip from a region to its k-th closest other one.
func closest(m *topology.Matrix, region, k int) time.Duration {
	var trips []time.Duration
	for j, rtt := range m.RTT[region] {
		if j != region {
			trips = append(trips, rtt)
		}
	}
	slices.Sort(trips)
	return trips[k-1]
}

// TestFirstCommitInRegions: the first commit of a new leader is that of the clients beside it, however long others
// wait for theirs. They find it within one round trip to its quorum, and the commit takes another.
func TestFirstCommitInRegions(t *testing.T) {
	m := topology.Builtin(topology.WAN5)
	c := wan("raft", topology.WAN5, "us-east-1")
	c.Faults = []string{"crash leader at 1s"}
	r := run(t, c)
	if len(r.Elections) != 1 || r.Elections[0].FirstCommit == nil {
		t.Fatalf("%+v", r.Elections)
	}
	e := &r.Elections[0]
	trips := slices.Delete(slices.Clone(m.RTT[e.Leader-1]), 0, 1) // without the replica that crashed
	slices.Sort(trips)
	if got, trip := *e.FirstCommit-*e.Elected, int64(trips[2]); got < trip || got >= 2*trip {
		t.Errorf("n%d had its first commit %d ns after its election, and a round trip takes %d", e.Leader, got, trip)
	}
}

// TestReplicaRegions: replicas go round the regions that are named, in their order, and
// clients may be elsewhere.
func TestReplicaRegions(t *testing.T) {
	m := topology.Builtin(topology.WAN9)
	at := func(name string) int { return m.Index(name) }
	c := wan("raft", topology.WAN9, "ap-northeast-1")
	c.ReplicaRegions, c.Nodes = []string{"sa-east-1", "AP-northeast-1", "us-west-2"}, 4
	c.ClientRegions, c.Clients, c.Duration = []string{"eu-west-1"}, 1, 2*time.Second
	if got := c.NodeRegions(); !slices.Equal(got, []string{"sa-east-1", "ap-northeast-1", "us-west-2", "sa-east-1"}) {
		t.Fatal(got)
	}
	all := c
	all.ClientRegions = []string{"all"}
	if got := all.ClientPlaces(); !slices.Equal(got, []int{0, 1, 2, 3, 4, 5, 6, 7, 8}) {
		t.Errorf("clients in all regions are in %v", got)
	}
	r := run(t, c)
	leader := at("ap-northeast-1") // two of the three others are in sa-east-1
	want := int64(m.RTT[leader][at("sa-east-1")])
	if l := r.Latency.Commit; l.Count < 5 || *l.Min != want || *l.Max != want {
		t.Errorf("commit latency from %d to %d, want %d", *l.Min, *l.Max, want)
	}
	way := int64(m.RTT[at("eu-west-1")][leader]+m.RTT[leader][at("eu-west-1")]) / 2
	if l := r.Latency.Response; *l.Min != want+way || *l.Max != want+way {
		t.Errorf("response from %d to %d, want %d", *l.Min, *l.Max, want+way)
	}
}

// TestClockFaults: a clock that runs fast or jumps changes when timers run out, and
// nothing else: the log stays correct. A follower whose clock jumps past its timer
// campaigns; pre-vote keeps it from deposing anybody.
func TestClockFaults(t *testing.T) {
	for _, p := range withLeader {
		c := virtual(p)
		c.Nodes, c.PreVote, c.CheckQuorum = 5, false, false
		c.Leader = "1"
		c.Faults = []string{"clock jump 1s node 2 at 500ms"}
		r := run(t, c)
		if len(r.Faults) != 1 || r.Faults[0].Skipped != "" || len(r.Elections) == 0 {
			t.Errorf("%s: a jump set off %d elections; faults %+v", p, len(r.Elections), r.Faults)
		}
		for _, e := range r.Elections {
			if e.Elected != nil && (*e.Elected < int64(500*time.Millisecond) || *e.Elected > int64(c.Duration)) {
				t.Errorf("%s: elected at %d by a clock that is not the run's", p, *e.Elected)
			}
		}
		if p == "raft" {
			c.PreVote, c.CheckQuorum = true, true
			if r := run(t, c); len(r.Elections) != 0 {
				t.Errorf("%s with pre-vote: %d elections", p, len(r.Elections))
			}
		}
		// Back by a second it stands still: a follower then does not time out when
		// the leader is gone, and the others elect without it.
		c.Faults = []string{"clock jump -1s node 2 at 400ms", "clock drift 50% node 3 at 100ms for 1s", "clock drift -50% node 4 at 200ms for 1s", "crash leader at 500ms for 700ms"}
		run(t, c)
	}
}

// TestFileOfRegions: a table as people publish it, with regions spelled as they come to mind.
func TestFileOfRegions(t *testing.T) {
	m, err := topology.Parse(strings.NewReader("ms,EU (Paris) eu-west-3,US East (Ohio) us-east-2,São Paulo\n" +
		"EU (Paris) eu-west-3,1,100,200\nUS East (Ohio) us-east-2,,1,120\nSão Paulo,,,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	c := wan("raft", topology.WAN5, "OHIO")
	c.Topology, c.Matrix, c.Nodes = "three.csv", m, 3
	c.ClientRegions, c.Clients = []string{"são paulo"}, 1
	c.Faults = []string{"crash region Paris at 1s for 1s"}
	r := run(t, c)
	if r.Regions[0].Name != "São-Paulo" || r.Regions[0].ToLeader == nil || *r.Regions[0].ToLeader != 120e6 {
		t.Errorf("clients: %+v", r.Regions)
	}
	if len(r.Faults) != 1 || !slices.Equal(r.Faults[0].Nodes, []uint32{1}) {
		t.Errorf("faults: %+v", r.Faults)
	}
	if want := "three.csv: 3 missing times are taken from the opposite direction"; !slices.Contains(r.Warnings, want) {
		t.Errorf("%q is not among %q", want, r.Warnings)
	}
}

// TestJitterInRegions checks that --jitter works with a topology, where --delay is 0, and that it
// spreads the commit latency.
func TestJitterInRegions(t *testing.T) {
	c := wan("raft", topology.WAN5, "1")
	steady := run(t, c).Latency.Commit
	c.Jitter = time.Millisecond
	varied := run(t, c).Latency.Commit
	if *varied.Max-*varied.Min <= *steady.Max-*steady.Min {
		t.Errorf("commit latency is %d to %d ns with jitter and %d to %d ns without", *varied.Min, *varied.Max, *steady.Min, *steady.Max)
	}
}
