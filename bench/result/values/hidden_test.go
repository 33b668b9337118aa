package values

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestHiddenValuesAreUnknown(t *testing.T) {
	r := &result.Run{Measured: 1e9, Totals: result.Totals{Commits: 10}, PerOperation: &result.PerOperation{CPU: 1}}
	r.PerCommit.CPU = 1
	check := func(want bool, metrics string) {
		t.Helper()
		for m := range strings.FieldsSeq(metrics) {
			if _, known := Of(r, m); known != want {
				t.Errorf("%s: known is %v", m, known)
			}
		}
	}
	const hidden = "log_bytes/commit log_bytes/op allocs/commit allocs/op cpu/commit cpu/op fsyncs/commit fsyncs/op duplicates needless_elections"
	check(true, hidden)
	r.Hide(result.Aspects{result.AspectInternals, result.AspectElections})
	check(false, hidden+" commit.max commands/entry")
	check(true, "messages/commit wire_bytes/op")
	r.Totals.Fsyncs, r.Opaque = 1, true
	check(true, "fsyncs/commit fsyncs/op")
	check(false, "messages/commit wire_bytes/op")
}

// TestResultsIdentifyTheirBackend fails if a stored result of one backend would get the metrics of another.
func TestResultsIdentifyTheirBackend(t *testing.T) {
	for b := capability.Backend(1); b.In(capability.All); b <<= 1 {
		r := &result.Run{Network: config.NetworkTCP}
		if capability.SimulatedTime.On(b) {
			r.Network = config.NetworkSim
		}
		r.SetBackend(b, nil, false)
		if !b.In(r.Backends()) {
			t.Errorf("a result of backend %b is read as one of %b", b, r.Backends())
		}
		for metric := range ofRuns {
			if needed := measure.Needs(metric); needed != nil && needed.On(r.Backends()) != needed.On(b) {
				t.Errorf("a result of backend %b does not say whether it has %s", b, metric)
			}
		}
	}
}
