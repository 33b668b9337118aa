package systemtest

import (
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
)

// eachSleeper calls test for each protocol that can sleep. run simulates a load at which groups often do.
func eachSleeper(t *testing.T, test func(t *testing.T, run func(flags ...string) *result.Run)) {
	for _, p := range builtin.Protocols() {
		if !p.Sleeps {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			test(t, func(flags ...string) *result.Run {
				return groupsResult(t, append([]string{"protocol", p.Name, "rate", "20/s", "warmup", "1s"}, flags...)...)
			})
		})
	}
}

// TestWakingCausesNoElection uses a round trip that is close to the election timeout.
func TestWakingCausesNoElection(t *testing.T) {
	eachSleeper(t, func(t *testing.T, run func(...string) *result.Run) {
		for _, mode := range []string{"log", "index", "lease", "follower"} {
			r := run("sleep", "true", "active-groups", "20", "delay", "60ms", "mix", "ycsb-a", "read-mode", mode, "pre-vote", "false")
			if g := r.Groups; g.NeedlessElections > 0 || g.IdleMessages > 0 || r.Commands.Acknowledged != r.Commands.Offered {
				t.Errorf("%s reads: %+v, %+v", mode, g, r.Commands)
			}
		}
	})
}

// TestSleepDoesNotDelayFailover includes a restart that is too quick for any timeout, and a node that loses
// its disk (compare cockroach#128642).
func TestSleepDoesNotDelayFailover(t *testing.T) {
	const heartbeat, electionMax = 50e6, 300e6
	eachSleeper(t, func(t *testing.T, run func(...string) *result.Run) {
		for _, fault := range []string{"crash node 1 at 200ms", "crash node 1 at 200ms for 10ms", "isolate node 1 at 200ms", "pause node 1 at 200ms", "disk lose node 1 at 200ms"} {
			awake := run("groups", "90", "fault", fault).Faults[0].GroupRecovery
			asleep := run("groups", "90", "fault", fault, "sleep", "true").Faults[0].GroupRecovery
			late := asleep.Min > awake.Min+heartbeat || asleep.Max > awake.Max+electionMax
			if asleep.Count != 30 || asleep.Never > 0 || late {
				t.Errorf("%s: recovery is %+v with sleep and %+v without", fault, asleep, awake)
			}
		}
	})
}
