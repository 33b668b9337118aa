package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// runWithFaults simulates Raft. settings holds the names and the values of flags.
func runWithFaults(t *testing.T, settings string, faults ...string) *result.Run {
	c := configFromFlags(t, strings.Fields("protocol raft "+settings))
	c.Faults = faults
	return runReplayable(t.Context(), t, c)
}

// expectBetween checks that a metric is exactly known, and lies within a range.
func expectBetween[N time.Duration | float64](t *testing.T, r *result.Run, metric string, least, most N) {
	t.Helper()
	f, known := values.Of(r, metric)
	if !known || f.AtLeast || N(f.Value) < least || N(f.Value) > most {
		t.Errorf("%s is %v (known: %v, lower bound: %v), want %v to %v", metric, N(f.Value), known, f.AtLeast, least, most)
	}
}

// In threeRegions, only us-west-2 is cut off, so the others keep their leader.
const threeRegions = "topology wan5 nodes 3 replica-regions us-east-1,eu-west-1,us-west-2 " +
	"client-regions us-east-1,eu-west-1,us-west-2 leader us-east-1 "

func TestStaleReadsDoNotHideAnOutageOfWrites(t *testing.T) {
	r := runWithFaults(t, "rate 500/s duration 3s read-ratio 50% read-mode stale leader 1", "pause {2,3} at 1s for 1s")
	expectBetween(t, r, "unavailable", 990*time.Millisecond, 1500*time.Millisecond)
	expectBetween(t, r, "read.unavailable", 0, 100*time.Millisecond)
	if r.Faults[0].Unavailable != r.Unavailable {
		t.Errorf("the only fault has a longest gap of %dns, and the run one of %dns", r.Faults[0].Unavailable, r.Unavailable)
	}
}

func TestEachRegionHasItsOwnOutages(t *testing.T) {
	r := runWithFaults(t, threeRegions+"rate 90/s duration 10s read-ratio 50%", "isolate region us-west-2 at 1s for 5s")
	for _, metric := range []string{"unavailable", "write.unavailable", "unavailable@us-west-2", "downtime@us-west-2"} {
		expectBetween(t, r, metric, 4800*time.Millisecond, 7*time.Second)
	}
	expectBetween(t, r, "availability@us-west-2", 0.4, 0.7)
	expectBetween(t, r, "unavailable@eu-west-1", 50*time.Millisecond, 150*time.Millisecond)
	expectBetween(t, r, "downtime@eu-west-1", 0, time.Duration(0))
	expectBetween(t, r, "availability@eu-west-1", 1.0, 1.0)
}

// The commands of the region that is cut off always wait, while the others send one about every second.
func TestIdleTimeOfServedClientsIsNoGapOfALaterEvent(t *testing.T) {
	r := runWithFaults(t, threeRegions+"rate 2/s duration 30s",
		"isolate region us-west-2 at 1s for 25s", "delay 1ms node 2 at 8s for 5s", "transfer to node 2 at 15s")
	if gap := time.Duration(r.Faults[1].Unavailable); gap > 400*time.Millisecond {
		t.Errorf("a harmless fault has a longest gap of %v", gap)
	}
	expectBetween(t, r, "operation.pause", 0, 400*time.Millisecond)
}

func TestOnlyTheStartOfASlowingFaultIsAnOutage(t *testing.T) {
	for _, load := range []string{"rate 1k/s", "rate 20/s", "clients 4 think-time 10ms"} {
		r := runWithFaults(t, load+" duration 5s election-timeout 3s-6s", "delay 400ms all at 1s")
		if d := r.Downtime; d.Outages != 1 || d.BelowLimit != 0 || d.Total < 390e6 || d.Total > 810e6 {
			t.Errorf("%s: the downtime is %+v, want one outage of one or two delays", load, *d)
		}
	}
	steady := runWithFaults(t, "rate 200/s duration 5s election-timeout 3s-6s", "delay 100ms all at 0s")
	expectBetween(t, steady, "downtime", 0, time.Duration(0))
}

func TestBacklogOfARegionStaysWithItsOutage(t *testing.T) {
	for _, later := range []string{"delay 1ms node 2 at 5900ms", "restart node 2 at 5900ms", "crash leader at 4s for 100ms"} {
		r := runWithFaults(t, threeRegions+"rate 90/s duration 9s", "isolate region us-west-2 at 1s for 5s", later)
		expectBetween(t, r, "response.max@before", 0, 200*time.Millisecond)
		if first := r.Periods[1]; time.Duration(*first.Response.Max) < 4900*time.Millisecond {
			t.Errorf("with %q, the first period of the cut lacks the commands that it delayed most", later)
		}
		for _, p := range r.Periods[2:] {
			if p.Response != nil && time.Duration(*p.Response.Max) > 4500*time.Millisecond {
				t.Errorf("with %q, the period from %v has the backlog", later, time.Duration(p.From))
			}
		}
	}
}
