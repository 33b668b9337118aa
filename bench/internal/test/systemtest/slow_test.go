package systemtest

import (
	"math"
	"strings"
	"testing"
	"time"
)

// TestHungDisksAreNoLivelock: where no quorum can write, nobody could commit, and the run says
// so. Where timers leave no time for syncs it warns of elections that fail.
func TestHungDisksAreNoLivelock(t *testing.T) {
	for _, s := range []struct{ fault, warning string }{
		{"disk stall all at 100ms for 4s", "so many disks were stalled that no quorum could write"},
		{"disk slow 200ms all at 100ms for 1s", "an election takes two syncs and a round trip, 402ms"},
	} {
		c := virtual("raft")
		c.Duration, c.Faults = 5*time.Second, []string{s.fault}
		r := run(t, c)
		if said := strings.Join(r.Warnings, "\n"); len(r.Livelocks) > 0 || !strings.Contains(said, s.warning) {
			t.Errorf("%s: livelocks %v, warnings:\n%s", s.fault, r.Livelocks, said)
		}
	}
}

// TestLinksHaveABandwidth: on the way to a quorum and back, a command takes as much longer as its
// bytes need to leave.
func TestLinksHaveABandwidth(t *testing.T) {
	for _, p := range protocols {
		for _, topology := range []string{"", "wan5"} {
			c := virtual(p.Name)
			c.Clients, c.Batch, c.Size, c.Jitter, c.Leader = 1, 1, 1000, 0, "1"
			c.ElectionMin, c.ElectionMax, c.Heartbeat = 5*time.Second, 10*time.Second, 4*time.Second // none is in the way
			if c.Topology = topology; topology != "" {
				c.Delay, c.ClientRegions = 0, []string{"us-east-1"}
			}
			free := run(t, c)
			c.Bandwidth = 125_000
			r := run(t, c)
			sent := r.PerCommit.WireBytes / float64(c.Nodes-1) // to a follower and back, in the mean
			got, want := float64(*r.Latency.Commit.Max-*free.Latency.Commit.Max), sent/125_000*1e9
			tolerance := .002
			if cost := p.EntryCost(); cost.Messages > 2*cost.RoundTrips { // One small message is not part of a round trip.
				tolerance = .05
			}
			if math.Abs(got/want-1) > tolerance {
				t.Errorf("%s %s: %.0f bytes take %.0fns longer, want %.0fns", p.Name, topology, sent, got, want)
			}
		}
	}
}

// TestSlowLinkRecovers checks that the messages queued during a slow fault speed up when it ends,
// so that no command waits much longer than the fault lasts.
func TestSlowLinkRecovers(t *testing.T) {
	c := virtual("raft")
	c.Rate, c.Duration, c.Faults = 5000, 3*time.Second, []string{"slow 100KB/s all at 1s for 500ms"}
	if got := time.Duration(*run(t, c).Latency.Response.Max); got < 400*time.Millisecond || got > 520*time.Millisecond {
		t.Errorf("the slowest response took %v, want just under 500ms", got)
	}
}

// TestInOrderDeliveryWarning checks that a run warns exactly when head-of-line blocking adds more
// than a tenth to the round trip of 100 ms.
func TestInOrderDeliveryWarning(t *testing.T) {
	for _, s := range []struct {
		rate   float64
		jitter time.Duration
		want   bool
	}{{10_000, 40 * time.Millisecond, true}, {10_000, 4 * time.Millisecond, false}, {100, 10 * time.Millisecond, false}} {
		c := virtual("raft")
		c.Nodes, c.Leader, c.ElectionMin, c.ElectionMax = 2, "1", time.Second, 2*time.Second
		c.Rate, c.Inflight, c.Delay, c.Jitter, c.Duration = s.rate, 64, 50*time.Millisecond, s.jitter, 2*time.Second
		r := run(t, c)
		mean := time.Duration(*r.Latency.Commit.Mean)
		warned := strings.Contains(strings.Join(r.Warnings, "\n"), "links deliver in order")
		if warned != s.want || mean > 110*time.Millisecond != s.want {
			t.Errorf("%+v: mean commit latency %v, warnings %q", s, mean, r.Warnings)
		}
	}
}
