//go:build long

package systemtest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// runOverTCP simulates a protocol with --packets cubic, and requires a CORRECT verdict. settings holds the names
// and values of further flags.
func runOverTCP(t *testing.T, protocol, settings string, faults ...string) *result.Run {
	c := configFromFlags(t, strings.Fields("packets cubic protocol "+protocol+" "+settings))
	c.Faults = faults
	return runReplayable(t.Context(), t, c)
}

// TestLongBurstOverLossyTCP starts with five seconds' worth of commands. If they all entered the sockets, replicas
// would take each other for failed, and send the entries again.
func TestLongBurstOverLossyTCP(t *testing.T) {
	for _, p := range protocols {
		t.Run(p.Name, func(t *testing.T) {
			r := runOverTCP(t, p.Name, "delay 20ms loss 1% size 4KiB clients 512 warmup 0s duration 20s")
			ofAllClients := lists.Filter(r.Gaps, func(g result.Gap) bool { return !g.IsLocal() })
			if gap := time.Duration(lists.MaxOf(ofAllClients, result.Gap.Length)); gap > 2*time.Second {
				t.Errorf("no command was acknowledged for %v", gap)
			}
			const oneConnection = 107 // commands per second, by the formula of Mathis et al.
			if r.Throughput < 0.7*oneConnection {
				t.Errorf("the throughput is %.0f/s, but one connection carries %d/s", r.Throughput, oneConnection)
			}
			if share := r.TCP.RetransmittedShare(); share < 0.007 || share > 0.015 || r.TCP.Abandoned > 0 {
				t.Errorf("got %+v, want about 1%% retransmissions and no reset", *r.TCP)
			}
		})
	}
}

// TestLongRevocationsOverLossyTCP pins runs in which the revokers of Mencius preempted each other forever.
func TestLongRevocationsOverLossyTCP(t *testing.T) {
	runOverTCP(t, "mencius", "delay 20ms loss 1% size 4KiB clients 512 duration 15s seed 6")
	runOverTCP(t, "mencius", "delay 20ms loss 5% size 4KiB clients 256 duration 10s seed 3")
}

// TestLongBackoffOverTCP crashes one follower while the connection to the other has yet to resume after a cut.
func TestLongBackoffOverTCP(t *testing.T) {
	const settings, cut = "delay 20ms leader 1 rate 100/s duration 8s", "isolate node 2 at 1s for 2.5s"
	r := runOverTCP(t, "raft", settings, cut, "crash node 3 at 3.7s")
	if needless, _ := values.NeedlessElections(r); needless > 0 || len(r.Elections) == 0 {
		t.Errorf("%d of %d elections were needless, want only failovers", needless, len(r.Elections))
	}
	if !r.Warned(result.WarnTCPBackoff) || runOverTCP(t, "raft", settings, cut).Warned(result.WarnTCPBackoff) {
		t.Error("the run with the outage, and only that, must warn of TCP's backoff")
	}
}

// TestLongLateElectionOverTCP has an election that begins only when the connections resume after a cut.
func TestLongLateElectionOverTCP(t *testing.T) {
	c := configFromFlags(t, strings.Fields("packets cubic delay 20ms rate 100/s duration 10s"))
	c.Faults = []string{"partition {1} | {2} | {3} at 1s for 2s"}
	if gaps := outage.Unscheduled(runReplayable(t.Context(), t, c)); len(gaps) > 0 {
		t.Errorf("the fault does not explain %+v", gaps)
	}
}

// TestLongGroupsResumeAfterDelayOverTCP pins a run in which a delay makes a shared link seem to carry only 4 kB/s. The
// pause that tells a queue from a slower route must end when the link is empty, and not when that estimate predicts.
func TestLongGroupsResumeAfterDelayOverTCP(t *testing.T) {
	const settings = "nodes 5 groups 4 retain 4MiB delay 5ms loss 2% rate 100/s size 4KiB duration 14s warmup 0s " +
		"check linearizable election-timeout 500ms-1s seed 49520100161"
	r := runOverTCP(t, "multipaxos", settings,
		"pause node 3 at 1.016s for 4.101s", "loss 20% node 5 at 2.469s for 3.108s", "delay 100ms node 2 at 2.972s for 4.883s")
	if lag := time.Duration(*r.Lag.End); lag > time.Second {
		t.Errorf("a replica lags by %v, six seconds after the last fault", lag)
	}
}

// TestLongFaultsOverTCP draws loss, faults and a log that is short enough for snapshots. Every run must be
// linearizable, and must answer all commands once the faults have ended.
func TestLongFaultsOverTCP(t *testing.T) {
	eachSeed(t, protocols, 3, func(c *flowCase, seed uint64) {
		c.Rand = rand.New(rand.NewPCG(seed, 0))
		flags := []string{
			"packets", "cubic", "protocol", c.protocol.Name, "seed", fmt.Sprint(seed), "check", "linearizable",
			"warmup", "0s", "duration", "14s", "rate", "100/s",
			"nodes", oneOf(c, "3", "3", "5"), "size", oneOf(c, "256B", "1KiB", "4KiB"),
			"delay", oneOf(c, "1ms", "5ms", "20ms"), "loss", oneOf(c, "0%", "0.5%", "2%"),
			"retain", oneOf(c, "64KiB", "4MiB"), "window", oneOf(c, "256KiB", "8MiB"),
			"election-timeout", oneOf(c, "150ms-300ms", "500ms-1s"),
		}
		if !c.protocol.Leaderless {
			flags = append(flags, "groups", oneOf(c, "1", "1", "4"))
		}
		c.Config = configFromFlags(c.T, flags)
		for _, node := range c.Perm(c.Nodes)[:1+c.IntN(3)] {
			action := oneOf(c, "crash", "crash", "pause", "isolate", "loss 20%", "slow 1Mbit/s", "delay 100ms")
			c.Faults = append(c.Faults,
				fmt.Sprintf("%s node %d at %v for %v", action, node+1, c.millis(500, 4000), c.millis(100, 7000)))
		}
		c.Drain = 2 * time.Minute // The load may exceed what the lossy links carry.
		r := runReplayable(c.Context(), c.T, c.Config)
		if k := r.Commands; k.Acknowledged == 0 || k.Acknowledged != k.Offered {
			c.Errorf("%d of %d commands were acknowledged", k.Acknowledged, k.Offered)
		}
		c.Logf("%d snapshots, %d resets", r.Totals.Installs, r.TCP.Abandoned)
	})
}

// TestLongShortTimeoutOverTCP checks the warning about false suspicions, and that its advice ends them.
func TestLongShortTimeoutOverTCP(t *testing.T) {
	const settings = "delay 20ms loss 1% size 4KiB duration 30s"
	short := runOverTCP(t, "mencius", settings)
	if !strings.Contains(strings.Join(short.Warnings, " "), "try --election-timeout 1s-2s") {
		t.Errorf("the warnings are %q", short.Warnings)
	}
	long := runOverTCP(t, "mencius", settings+" election-timeout 1s-2s")
	if long.Warned(result.WarnTimers) || long.Commands.Duplicates >= short.Commands.Duplicates {
		t.Errorf("the advice leaves %d of %d duplicates, and the warnings %q",
			long.Commands.Duplicates, short.Commands.Duplicates, long.Warnings)
	}
}

// TestLongBacklogOverTCPDrains needs more than the usual time to settle, both after the warm-up and at the end.
func TestLongBacklogOverTCPDrains(t *testing.T) {
	r := runOverTCP(t, "raft", "delay 20ms loss 2% size 2KiB rate 800/s warmup 6s duration 8s")
	if !r.Limit.Is(result.ResourceTCPCongestion) {
		t.Errorf("the bottleneck is %v", r.Limit)
	}
}

// TestLongSlowerRouteOverTCP checks that flow control does not take a lasting delay for a queue.
func TestLongSlowerRouteOverTCP(t *testing.T) {
	for _, p := range protocols {
		t.Run(p.Name, func(t *testing.T) {
			r := runOverTCP(t, p.Name, "delay 5ms size 1KiB rate 300/s election-timeout 1s-2s duration 40s", "delay 150ms all at 1s")
			const roundTrip = 310 * time.Millisecond
			if median := time.Duration(*r.Latency.Response.P50); median > 5*roundTrip/2 { // Basic Paxos needs two.
				t.Errorf("the median response time is %v, with a round trip of %v", median, roundTrip)
			}
		})
	}
}

// TestLongRecoveryFromCutsOverTCP checks that no protocol waits for TCP's backoff.
func TestLongRecoveryFromCutsOverTCP(t *testing.T) {
	for _, p := range protocols {
		for _, cut := range []time.Duration{8 * time.Second, 18 * time.Second, time.Minute} {
			t.Run(fmt.Sprint(p.Name, "/", cut), func(t *testing.T) {
				r := runOverTCP(t, p.Name, fmt.Sprint("rate 20/s duration ", cut+5*time.Second),
					fmt.Sprint("partition node 1 | node 2 | node 3 at 1s for ", cut))
				if outage := time.Duration(r.Unavailable); outage < cut-time.Second || outage > cut+3*time.Second {
					t.Errorf("the outage lasted %v", outage)
				}
			})
		}
	}
}
