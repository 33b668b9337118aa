package values

import (
	"strings"
	"testing"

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
