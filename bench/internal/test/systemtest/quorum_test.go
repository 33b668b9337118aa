package systemtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestQuorumRecoveryStartsWhenAQuorumReturns(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		faults   []string
		from, to time.Duration // both are 0 if the metric is unknown
		atLeast  bool
	}{
		"a quorum remains":         {faults: []string{"crash leader at 200ms for 100ms"}},
		"the quorum never returns": {faults: []string{"crash majority at 200ms"}},
		// The restarted replicas need an election timeout of 150 to 300 ms.
		"all restart": {faults: []string{"crash all at 200ms for 500ms"}, from: 150 * ms, to: 320 * ms},
		"the first healing is not enough": {
			faults: []string{"crash node 1 at 200ms for 200ms", "crash {2,3} at 200ms for 1s"}, from: ms, to: 320 * ms,
		},
		"the quorum is lost again": {
			faults: []string{"crash all at 200ms for 500ms", "pause all at 800ms"}, from: 100 * ms, to: 100 * ms, atLeast: true,
		},
		"the run ends first": {
			faults: []string{"crash node 3 at 100ms", "crash {1,2} at 200ms for 1750ms"}, from: 50 * ms, to: 55 * ms, atLeast: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := runDefaults(t, func(c *bench.Config) { c.Duration, c.Clients, c.Faults = 2*time.Second, 2, test.faults })
			f, known := values.Of(&r, "quorum.recovery")
			got := time.Duration(f.Value)
			if known != (test.to > 0) || got < test.from || got > test.to || f.AtLeast != test.atLeast {
				t.Errorf("got %v (known: %v, lower bound: %v), want %v to %v (%v)", got, known, f.AtLeast, test.from, test.to, test.atLeast)
			}
		})
	}
}

// The clients' own node stays silent, and the others refuse or lose their probes. Those must not back off so far that
// they extend the outage for any client.
func TestClientsNoticeAQuorumThatReturns(t *testing.T) {
	for faults, outage := range map[string]time.Duration{
		"crash node 3 at 0s; isolate node 2 at 0s for 12s": 12 * time.Second,
		"crash node 1 at 1s; crash {2,3} at 1s for 10s":    10 * time.Second,
	} {
		for _, p := range protocols {
			r := runDefaults(t, func(c *bench.Config) {
				c.Protocols = []string{p.Name}
				c.Duration, c.Rate, c.Faults = 20*time.Second, 10, []string{faults}
			})
			f, known := values.Of(&r, "quorum.recovery")
			got := max(time.Duration(f.Value), time.Duration(*r.Latency.Response.Max)-outage)
			if !known || f.AtLeast || got > 2*bench.Defaults().ElectionMax {
				t.Errorf("%s, %s: clients waited for %v after the healing (known: %v, lower bound: %v)", p.Name, faults, got, known, f.AtLeast)
			}
		}
	}
}

// The responses that end an outage have waited for a minute, which must not become the clients' timeout.
func TestFailoverAfterALongOutage(t *testing.T) {
	for _, p := range protocols {
		cfg := configFromFlags(t, []string{"protocol", p.Name, "clients", "4", "think-time", "100ms", "duration", "100s",
			"fault", "pause all at 1s for 60s; crash node 1 at 61300ms"})
		r := runReplayable(t.Context(), t, cfg)
		if got := time.Duration(r.Faults[1].Unavailable); got > 10*cfg.ElectionMax {
			t.Errorf("%s: the failover took %v, want at most ten election timeouts", p.Name, got)
		}
	}
}

// Each setting of --like etcd moves the recovery of both protocols into or out of a range that follows from the timers.
func TestQuorumRecoveryLikeEtcd(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		action, without string
		from, to        time.Duration // of the median
	}{
		{"crash", "", 200 * ms, 700 * ms}, // The first of three timeouts of 0.2 to 1.2 s ends it.
		{"crash", "advance-first-timeout", 1000 * ms, 1500 * ms},
		{"isolate", "", 1000 * ms, 1500 * ms}, // The old leader's held heartbeats restart the followers' timers.
		{"isolate", "hold-during-cuts", 100 * ms, 700 * ms},
		{"isolate", "hold-during-cuts single-vote-request", 0, 100 * ms},
	} {
		for _, p := range withLeader {
			flags := []string{"protocol", p, "like", "etcd", "rate", "20/s", "duration", "80s", "fault", test.action + " all every 8s for 4s"}
			for _, name := range strings.Fields(test.without) {
				flags = append(flags, name, "false")
			}
			r := runReplayable(t.Context(), t, configFromFlags(t, flags))
			times := lists.Map(r.Faults, func(f result.Fault) time.Duration { return time.Duration(*f.QuorumRecovery) })
			slices.Sort(times)
			if median := times[len(times)/2]; median < test.from || median > test.to {
				t.Errorf("%s, %+v: the recoveries took %v", p, test, times)
			}
		}
	}
}
