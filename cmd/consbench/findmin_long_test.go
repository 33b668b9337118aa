//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongLeastBandwidth searches from both ends. The payload alone takes 500/s * 8,192 bits, or 4.1 Mbit/s, on each link.
func TestLongLeastBandwidth(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	const sweep = "sweep --rate 500/s --arrival constant --size 1KiB -d 3s --over bandwidth=1Mbit/s..50Mbit/s "
	c := search[result.Sweep](t, sweep+"--find-min 'p99<=20ms'").Curves[0]
	met, missed := *c.PointAt(c.Found.Value).Number, *c.PointAt(c.Found.Below).Number
	if met < 4.1e6 || met > 5e6 || missed >= met || met > 1.02*missed || c.Found.Above != "" || c.Found.IsUnconfirmed() {
		t.Errorf("found %+v, want 4.1 Mbit/s and some overhead", c.Found)
	}
	c = search[result.Sweep](t, sweep+"--find-max 'p99<=20ms'").Curves[0]
	if c.Found.Value != "50Mbit/s" || c.Found.Missed() != "" || *c.Points[0].Met || c.Points[0].Short {
		t.Errorf("found %+v, want the upper end after a miss at the lower one", c.Found)
	}
	runLine(t, 0, "report saved.json", "Use --find-min")
}

// TestLongFewestClients starts at a load that misses the limit on latency. With a round trip of 2 ms, each client sends
// 500 commands per second, until the link carries no more.
func TestLongFewestClients(t *testing.T) {
	t.Chdir(t.TempDir())
	const sweep = "sweep --jitter 0s --size 8B --bandwidth 20Mbit/s -d 1s --over clients=1..512 "
	found := search[result.Sweep](t, sweep+"--find-min 'throughput>=2200/s,p50<=3ms'").Curves[0]
	if found.Found.Value != "5" || found.Found.Below != "4" || *found.PointAt("512").Met {
		t.Errorf("found %+v, want 5 clients after a miss at 512", found.Found)
	}
}

// TestLongShortestElectionTimeout has a round trip of 100 ms. A candidate whose longest timeout is less than that always
// gives up before its votes arrive, whereas one whose shortest timeout is longer never does.
func TestLongShortestElectionTimeout(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	c := search[result.Sweep](t, "sweep --rate 50/s --delay 0s --jitter 0s --heartbeat 10ms "+
		"--fault 'delay 50ms all at 0s' --fault 'crash leader at 1s' "+
		"--precision 10% --over election-timeout=20ms..500ms --find-min 'unavailable<=2s'").Curves[0]
	if shortest := *c.PointAt(c.Found.Value).Number; shortest <= 50e6 || shortest > 110e6 {
		t.Errorf("found %+v, want a shortest timeout of 50ms to 110ms", c.Found)
	}
}

// TestLongTimeoutThatKeepsTheLeader has followers that heard from the leader a few milliseconds before its pause.
func TestLongTimeoutThatKeepsTheLeader(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	c := search[result.Sweep](t, "sweep --rate 200/s -d 2s --fault 'pause leader at 1s for 400ms' "+
		"--precision 5% --over election-timeout=100ms..2s --find-min 'leader_changes<=0'").Curves[0]
	if shortest := *c.PointAt(c.Found.Value).Number; shortest < 380e6 || shortest > 470e6 {
		t.Errorf("found %+v, want a shortest timeout of about 400ms", c.Found)
	}
}

func TestLongSeveralSearchesInTheWrongDirection(t *testing.T) {
	nightly.Only(t)
	const sweep = "sweep -p raft,multipaxos --rate 200/s -d 1s --over delay=0.1ms..10ms --find-min 'p50<=5ms'"
	opening, _, _ := strings.Cut(runLine(t, 0, sweep), "\n\n")
	if !strings.Contains(opening, "--find-max") {
		t.Errorf("the opening does not name the opposite search: %s", opening)
	}
}
