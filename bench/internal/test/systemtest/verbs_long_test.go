//go:build long

package systemtest

import (
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// TestLongEveryVerbChangesARun compares what clients and replicas did, and not the record of the fault. A fault that
// has no effect shows that the comparison can fail.
func TestLongEveryVerbChangesARun(t *testing.T) {
	changesRun := func(t *testing.T, entry string, needed []string) bool {
		flags := append([]string{"protocol", "raft", "rate", "40/s", "warmup", "50ms", "duration", "1500ms"}, needed...)
		behaviour := func(r *result.Run) []any { return []any{r.Latency.Response.HDR, r.Totals.Frames} }
		without := runReplayable(t.Context(), t, configFromFlags(t, flags))
		with := runReplayable(t.Context(), t, configFromFlags(t, append(flags, "fault", entry)))
		return !reflect.DeepEqual(behaviour(with), behaviour(without))
	}
	if changesRun(t, "loss 0.0001% leader -> follower at 500ms for 1us", nil) {
		t.Fatal("a fault that affects no message changes the run")
	}
	for _, v := range simulatedVerbs {
		t.Run(v.String(), func(t *testing.T) {
			if entry, needed := exampleOf(v, " for 500ms"); !changesRun(t, entry, needed) {
				t.Errorf("%q changes neither the response times nor the messages", entry)
			}
		})
	}
}
