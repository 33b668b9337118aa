package systemtest

import (
	"context"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// TestFlowOverloadWithACrash offers each replica 2 to 4 times the capacity of a link, and crashes one
// of them, in half of the runs permanently. Each of the others sends its own commands over its own links.
// Once the crash has been detected, they must together commit more than 85% of what those links carry,
// and clients must not fill the log with retries.
func TestFlowOverloadWithACrash(t *testing.T) {
	const crashAt, recoveredAt, end = time.Second, 2 * time.Second, 5 * time.Second
	eachFlowCase(t, builtin.Where(func(p smr.Protocol) bool { return p.Nearest }), 2, func(c *flowCase) {
		c.Rate = math.Round(c.rawCapacity() * float64(c.Nodes) * (2 + 2*c.Float64()))
		c.Duration, c.Drain, c.Inflight = end, time.Second, 1
		fault := fmt.Sprintf("crash node %d at %v%s", 1+c.IntN(c.Nodes), crashAt, oneOf(c, "", " for 1s"))
		c.Faults = configFromFlags(c.T, []string{"fault", fault}).Faults
		r := runReplayable(context.Background(), c.T, c.Config)
		var acknowledged uint64
		for _, interval := range r.Series[len(r.Series)*int(recoveredAt/time.Second)/int(end/time.Second):] {
			acknowledged += interval.Acknowledged
		}
		share := float64(acknowledged) / (end - recoveredAt).Seconds() / c.rawCapacity() / float64(c.Nodes-1)
		c.judge(above(share, 0.85, 0.7), "commands committed at %.1f%% of the capacity, want more than 85%%", 100*share)
		duplicates := float64(r.Commands.Duplicates) / float64(r.Commands.Acknowledged)
		c.judge(atMost(duplicates, 0.05, 0.1), "%.1f%% of the commands were committed again, want at most 5%%", 100*duplicates)
	})
}

// TestRestartedReplicaCatchesUpOnFullLinks offers EPaxos more than two of its three replicas can send, so
// the cluster meets the load again only if they leave bandwidth for the third one to catch up.
func TestRestartedReplicaCatchesUpOnFullLinks(t *testing.T) {
	cfg := configFromFlags(t, []string{
		"protocol", "epaxos", "bandwidth", "4Mbit/s", "size", "4KiB", "delay", "20ms", "rate", "290/s", "inflight", "1",
		"retain", "64MiB", "warmup", "0s", "duration", "60s", "fault", "crash node 2 at 1s for 1s",
	})
	r := runReplayable(context.Background(), t, cfg)
	if rate := finalRate(r, cfg.Duration); rate < 0.95*cfg.Rate {
		t.Errorf("%.0f commands per second committed at the end, want at least 95%% of %.0f", rate, cfg.Rate)
	}
}

// finalRate returns the commands per second that were acknowledged in the last sixth of a run.
func finalRate(r *result.Run, duration time.Duration) float64 {
	var acknowledged uint64
	for _, interval := range r.Series[len(r.Series)*5/6:] {
		acknowledged += interval.Acknowledged
	}
	return float64(acknowledged) / (duration / 6).Seconds()
}
