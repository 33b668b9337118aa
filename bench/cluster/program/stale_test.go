//go:build unix

package program_test

import (
	"testing"
	"time"
)

// The crash is too short for the clients to try another node.
func TestStaleReadsAreResentAfterARestart(t *testing.T) {
	r := simulateStore(t, "+status +timers +data_dir local restores", "CORRECT", "read-mode=stale", "read-ratio=50%", "rate=200/s",
		"election-timeout=1s-2s", "fault=crash node 2 at 200ms for 300ms")
	if longest := time.Duration(*r.Latency.Response.Max); longest < 200*time.Millisecond || longest > 400*time.Millisecond {
		t.Errorf("the longest response took %v, want about the 300ms of the crash", longest)
	}
}
