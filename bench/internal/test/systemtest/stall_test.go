package systemtest

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

func TestClusterWithoutProgressYieldsResult(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		change func(*bench.Config)
		phase  result.Stall
		says   []string
	}{
		"no leader": {func(c *bench.Config) {
			c.SyncLatency, c.ElectionMin, c.ElectionMax = 200*ms, 100*ms, 101*ms
		}, result.StalledInElection, []string{"made no progress", "no leader was elected", "raise --election-timeout"}},
		"warm-up backlog": {func(c *bench.Config) {
			c.Bandwidth, c.Rate, c.Inflight = 20_000, 5000, 1
		}, result.StalledInWarmup, []string{"did not settle", "lower --rate"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := runDefaults(t, test.change)
			if r.Stalled != test.phase || r.Outcome() != result.OutcomeFailed || r.Verdict.Correct {
				t.Errorf("stalled in %q with the outcome %s, want %q", r.Stalled, r.Outcome(), test.phase)
			}
			for _, part := range test.says {
				if !strings.Contains(r.Reason(), part) {
					t.Errorf("the reason does not say %q: %s", part, r.Reason())
				}
			}
			if v, known := values.OfRun(&r, "throughput"); known {
				t.Errorf("the run has a throughput of %v", v)
			}
		})
	}
}

func TestOtherProtocolsRunAfterAStall(t *testing.T) {
	c := bench.Defaults()
	c.Protocols, c.Clients, c.Delay = []string{"raft", "paxos"}, 1, time.Millisecond
	c.SyncLatency, c.ElectionMin, c.ElectionMax = 200*time.Millisecond, 100*time.Millisecond, 101*time.Millisecond
	file, err := bench.Run(t.Context(), c, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	if raft, paxos := file.Runs[0], file.Runs[1]; raft.Stalled == "" || paxos.Err() != nil {
		t.Errorf("raft: %v; paxos: %v", raft.Err(), paxos.Err())
	}
}

var remedy = regexp.MustCompile(`to transmit .* use --election-timeout (\S+)-(\S+),`)

// suggestion returns the parts of the diagnosis of a long command, or nil if the run has none.
func suggestion(r *result.Run) []string {
	return remedy.FindStringSubmatch(r.Error + "\n" + strings.Join(r.Warnings, "\n"))
}

func TestOtherElectionsAreNotBlamedOnCommandSize(t *testing.T) {
	for name, change := range map[string]func(*bench.Config){
		"crash": func(c *bench.Config) { c.Faults = []string{"crash leader at 1s for 1s"} },
		"loss":  func(c *bench.Config) { c.Loss, c.Size, c.PreVote = 0.5, 256, false },
		"crash, and a slow fault that is harmless": func(c *bench.Config) {
			c.Faults = []string{"crash leader at 1s for 1s", "slow 100KB/s follower at 3s for 1s"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := runDefaults(t, func(c *bench.Config) {
				c.Size, c.Bandwidth, c.Clients, c.Warmup, c.Retain = 64<<10, 2_000_000, 1, 0, 1<<20
				change(c)
			})
			if len(r.Elections) == 0 || suggestion(&r) != nil {
				t.Errorf("%d elections with the warnings %q", len(r.Elections), r.Warnings)
			}
		})
	}
}
