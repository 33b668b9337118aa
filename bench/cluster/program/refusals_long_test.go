//go:build long && unix

package program_test

import (
	"math"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
)

// The node refuses or drops one kind of request. The figures of the other kind must be the times at its pipes.
func TestLongOtherRequestsAreNotDelayed(t *testing.T) {
	const one, rare = "nodes=1", "rate=3/s duration=10s"
	for _, failure := range []struct{ traits, settings, other string }{
		{"busy", one, "write"},
		{"busy +status", one, "write"},
		{"busy", "nodes=3", "write"},
		{"busy", one + " read-mode=stale", "write"},
		{"unreadable", "rate=5/s duration=2s", "write"},
		{"unreadable +status", one + " rate=20/s", "write"},
		{"refuses-read +status forwards", rare, "write"},
		{"drops-read", one, "write"},
		{"drops-read", rare, "write"},
		{"drops-read +status forwards", rare, "write"},
		{"refuses-write", one, "read"},
		{"refuses-write", rare, "read"},
		{"drops-write +status", one, "read"},
		{"drops-write forwards", rare, "read"},
	} {
		t.Run(failure.traits+" "+failure.settings, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "log")
			settings := strings.Fields("read-ratio=50% " + failure.settings)
			r := simulateStore(t, failure.traits+" slow "+config.Quote("log="+path), "CORRECT", settings...)
			latency, kind := r.Latency.Write, r.Writes
			if failure.other == "read" {
				latency, kind = r.Latency.Read, r.Reads
			}
			times := logged(t, path, failure.other)
			var mean float64
			for _, took := range times {
				mean += float64(took) / float64(len(times))
			}
			if uint64(len(times)) != kind.Offered || math.Abs(*latency.Mean-mean) > mean/500 {
				t.Errorf("%d of the kind %s took %v on average, but the node served %d in %v",
					kind.Offered, failure.other, time.Duration(*latency.Mean), len(times), time.Duration(mean))
			}
			if strings.Contains(failure.traits, "unreadable") && r.Commands.Refused != r.Reads.Offered {
				t.Errorf("%+v, want all %d reads refused", r.Commands, r.Reads.Offered)
			}
		})
	}
}
