package systemtest

import (
	"context"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// runLeaderless runs c and requires a correct result without unanswered commands.
func runLeaderless(t *testing.T, c bench.Config) *result.Run {
	t.Helper()
	skipIfShort(t, c)
	file, err := bench.Run(context.Background(), c, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	r := &file.Runs[0]
	if !r.Verdict.Correct || r.Commands.Acknowledged != r.Commands.Offered {
		t.Fatalf("%s with the faults %q: %+v, %+v", r.Protocol, c.Faults, r.Commands, r.Verdict)
	}
	return r
}

// TestOnlyTheClientsOfAFailedReplicaRetry checks that the stall of the other replicas causes no retries
// except for probes, and that the clients fail over long before the fault ends.
func TestOnlyTheClientsOfAFailedReplicaRetry(t *testing.T) {
	for _, protocol := range withNearest {
		for _, verb := range []string{"crash", "pause", "isolate", "disk lose"} {
			c := virtual(protocol)
			c.Delay, c.Clients, c.Size, c.Keys, c.Conflicts = 10*time.Millisecond, 30, 16, 1000, new(.1)
			c.Faults = []string{verb + " leader at 200ms for 1500ms"}
			r := runLeaderless(t, c)
			if longest := time.Duration(*r.Latency.Response.Max); r.Commands.Retried < 10 || r.Commands.Retried > 10+6 || longest > 2*c.ElectionMax {
				t.Errorf("%s, %s: %d retries for the 10 clients of the replica, and the longest response took %v", protocol, verb, r.Commands.Retried, longest)
			}
		}
	}
}

// TestHotCommandsDoNotSlowTheirBatches checks the share of the fast path when every replica has large batches.
func TestHotCommandsDoNotSlowTheirBatches(t *testing.T) {
	c := virtual("epaxos")
	c.Delay, c.Jitter, c.Clients, c.Size, c.Keys, c.Conflicts = 20*time.Millisecond, 0, 300, 16, 5000, new(.02)
	c.Nodes, c.Duration, c.Warmup = 5, time.Second, time.Second
	r := runLeaderless(t, c)
	if share := float64(r.Decisions.Fast) / float64(r.Decisions.Commands); share < .97 || share > .995 {
		t.Errorf("%.1f%% of the commands took the fast path, want about 98%%", 100*share)
	}
}
