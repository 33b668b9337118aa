//go:build long

package systemtest

import (
	"testing"
)

// TestRaceGroupsLive runs several worker loops, one of which has a single group.
func TestRaceGroupsLive(t *testing.T) {
	for _, flags := range [][]string{
		{"network", "inproc"},
		{"network", "tcp", "sleep", "true", "active-groups", "1"},
		{"network", "tcp", "keys", "100", "protocol", "multipaxos"},
		{"network", "inproc", "storage", "disk", "mix", "ycsb-a", "read-mode", "follower"},
	} {
		cfg := configFromFlags(t, append(flags, "duration", "200ms", "warmup", "0s", "clients", "12", "dir", t.TempDir()))
		cfg.Groups, cfg.Loops, cfg.Faults = 3, 2, []string{"drain node 2 at 10ms", "crash node 1 at 50ms for 50ms"}
		runReplayable(t.Context(), t, cfg)
	}
}
