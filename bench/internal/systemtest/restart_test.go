package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
)

func TestRestartInTurnHandsOverOnce(t *testing.T) {
	forOperators(t, "restart all in turn at 300ms", func(t *testing.T, c bench.Config) {
		r := run(t, c)
		wantDone(t, &r, 3)
		wantHandovers(t, &r, 2)
		if last := r.Operations[2]; last.Node != 1 || len(r.Totals.Recoveries) != 3 || r.Unavailable > int64(10*c.Delay) {
			t.Errorf("n%d came last, %d replicas recovered, and the clients paused for %v",
				last.Node, len(r.Totals.Recoveries), time.Duration(r.Unavailable))
		}
	})
}

// When the crashed voter returns, the leader has not heard from it for a long time. That is no reason to refuse.
func TestRestartInTurnWaitsForACrashedVoter(t *testing.T) {
	forOperators(t, "crash node 3 at 100ms for 1200ms; restart all in turn at 300ms", func(t *testing.T, c bench.Config) {
		c.Duration = 2 * time.Second
		r := run(t, c)
		wantDone(t, &r, 3)
		if first := r.Operations[0]; first.Restart.Started < *r.Faults[0].Until {
			t.Errorf("%s began while n3 was down", first.Name())
		}
	})
}

func TestEveryProtocolRestartsInTurn(t *testing.T) {
	for _, p := range builtin.Protocols() {
		t.Run(p.Name, func(t *testing.T) {
			c := virtual(p.Name)
			c.Clients, c.Warmup, c.Duration = 4, 50*time.Millisecond, time.Second
			c.Faults = []string{"restart all in turn at 100ms"}
			r := run(t, c)
			wantDone(t, &r, 3)
			for _, op := range r.Operations {
				if op.CatchUp == nil || !op.CatchUp.Complete {
					t.Errorf("%s has the catch-up %+v", op.Name(), op.CatchUp)
				}
			}
		})
	}
}

// The crash is too short for the clients to try another replica, and causes no election.
func TestReadsAreResentAfterARestart(t *testing.T) {
	const settings = "rate 300/s leader 1 warmup 0s duration 1s election-timeout 1s-2s"
	for _, p := range builtin.WithLeader() {
		for _, reads := range []string{"read-mode stale", "read-mode follower", "read-mode stale groups 3"} {
			c := configFromFlags(t, strings.Fields(settings+" protocol "+p.Name+" "+reads))
			c.Faults = []string{"crash node 2 at 200ms for 300ms"}
			longest := time.Duration(*runReplayable(t.Context(), t, c).Latency.Response.Max)
			if longest < 200*time.Millisecond || longest > 500*time.Millisecond {
				t.Errorf("%s, %s: the longest response took %v, want about the 300ms of the crash", p.Name, reads, longest)
			}
		}
	}
}
