package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
)

// TestReplacedLeaderDoesNotEndTheDrain pauses the first leader, lets its successor commit a command,
// and crashes every replica that knows of it. When the faults are healed, the first leader still
// believes that it leads, and no replica has applied the command. The command is in the logs of a
// majority, so the run must wait for the next leader and must not report it as lost.
func TestReplacedLeaderDoesNotEndTheDrain(t *testing.T) {
	const ms = time.Millisecond
	r := runDefaults(t, func(c *bench.Config) {
		c.Protocols, c.Seed, c.Nodes = []string{"multipaxos"}, 7775, 5
		c.Delay, c.Jitter, c.Warmup = 10*ms, 2*ms, 0
		c.Phases = []string{"pause for 1s", "burst 1 for 1s"}
		c.FollowPhases()
		c.Faults = []string{"pause minority with leader at 100ms", "crash majority with leader at 1900ms"}
	})
	if !r.Verdict.Correct {
		t.Fatalf("the run is not correct: %+v", r.Verdict.Checks)
	}
	if detail := r.Verdict.Checks[1].Detail; !strings.Contains(detail, " 1 acknowledged") {
		t.Errorf("the scenario needs one acknowledged command, but the check says: %s", detail)
	}
}
