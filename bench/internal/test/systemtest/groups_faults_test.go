package systemtest

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
)

// TestGroupsSurviveFaults combines several groups with random workloads, logs, faults and transfers. Every run must be
// correct, and must answer all of its commands.
func TestGroupsSurviveFaults(t *testing.T) {
	eachFlowCase(t, builtin.WithLeader(), 20, func(c *flowCase) {
		flags := slices.Concat(
			[]string{"duration", "2s", "warmup", "100ms", "retain", oneOf(c, "0", "16MiB")},
			oneOf(c, []string{"rate", "500/s"}, []string{"clients", "9", "inflight", oneOf(c, "1", "3")}),
			oneOf(c, []string{"delay", "10ms", "loss", "1%"}, []string{"delay", "5ms", "bandwidth", "20Mbit/s"}, []string{"topology", "a b 20ms; a c 30ms; b c 40ms"}),
			oneOf(c, nil, []string{"storage", "disk", "sync-latency", "1ms"}, []string{"sync-latency", "2ms"}),
		)
		if mode := oneOf(c, "", "", "log", "index", "lease", "follower", "stale"); mode != "" {
			flags = append(flags, "mix", oneOf(c, "ycsb-a", "ycsb-d", "ycsb-f"), "size", "100B", "read-mode", mode, "apply-latency", oneOf(c, "0s", "100us"))
		} else {
			flags = append(flags, "keys", oneOf(c, "0", "0", "5", "1000"))
		}
		cfg := configFromFlags(c.T, flags)
		cfg.Protocols, cfg.Seed, cfg.Leader = c.Protocols, c.Config.Seed, ""
		cfg.Groups, cfg.ActiveGroups, cfg.GroupLog = oneOf(c, 2, 7, 60), oneOf(c, 0, 0, 1, 2), oneOf(c, config.GroupLogShared, config.GroupLogSeparate)
		cfg.Faults = []string{
			oneOf(c, "crash leader", "crash all", "pause node 2", "isolate leader", "disk stall leader", "disk fail node 1", "crash follower") + " at 200ms for 600ms",
			oneOf(c, "crash node 3 at 1.2s", "disk lose node 2 at 1.5s", "loss 20% all at 1s for 500ms", "slow 1Mbit/s node 1 at 1s"),
		}
		cfg.Sleep = config.Find(builtin.Protocols(), cfg.Protocols[0]).Sleeps && oneOf(c, false, true)
		if cfg.Sleep { // The groups sleep before the first fault, and in an open loop also between commands.
			cfg.Warmup *= 6
			cfg.Rate /= 25
		}
		if operation := oneOf(c, "", "drain leader", "drain node 2", "transfer to follower"); operation != "" {
			cfg.Faults = append(cfg.Faults, operation+oneOf(c, " at 190ms", " every 330ms")+oneOf(c, "", " force"))
		}
		if n := runReplayable(c.Context(), c.T, cfg).Commands; n.Offered == 0 || n.Acknowledged != n.Offered {
			c.Errorf("%+v", n)
		}
	})
}

// TestGroupsShareWhatTheyLearn crashes a node that serves stale reads. Most groups are first read long after
// that, and must not wait for a timeout of their own.
func TestGroupsShareWhatTheyLearn(t *testing.T) {
	cfg := configFromFlags(t, []string{"rate", "300/s", "read-ratio", "100%", "read-mode", "stale", "duration", "3s", "warmup", "0s"})
	cfg.Groups, cfg.Faults = 500, []string{"crash node 1 at 0s"}
	if p90 := time.Duration(*runReplayable(t.Context(), t, cfg).Latency.Response.P90); p90 > 10*time.Millisecond {
		t.Errorf("p90 is %v", p90)
	}
}

// TestThroughputOfDistantGroups checks that responses from distant leaders are not cut off at the end of the period.
func TestThroughputOfDistantGroups(t *testing.T) {
	cfg := configFromFlags(t, []string{"groups", "30", "rate", "1k/s", "duration", "1s", "topology", "a b 10ms; a c 100ms; b c 100ms"})
	if r := runReplayable(t.Context(), t, cfg); math.Abs(r.Throughput/float64(r.Commands.Offered)-1) > .002 {
		t.Errorf("the throughput is %v/s, but %d commands were offered", r.Throughput, r.Commands.Offered)
	}
}
