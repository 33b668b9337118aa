//go:build long

package systemtest

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// TestLongSyncPolicies: one sync a record, one for all that came meanwhile, or none at all:
// that is marked.
func TestLongSyncPolicies(t *testing.T) {
	runs := map[string]result.Run{}
	for _, policy := range []string{"always", "batch", "off"} {
		c := onDisk("raft")
		c.Fsync, c.Batch = policy, 4
		r := run(t, c)
		runs[policy] = r
		if s := r.Storage; s == nil || s.Fsync != policy || s.Durable != (policy != "off") {
			t.Errorf("%s: %+v", policy, s)
		}
		if marked := strings.Contains(strings.Join(r.Warnings, "\n"), "NOT DURABLE"); marked != (policy == "off") {
			t.Errorf("%s: warnings %q", policy, r.Warnings)
		}
	}
	if s := runs["always"].Storage; s.Records.Max != 1 {
		t.Errorf("always: up to %d records a sync", s.Records.Max)
	}
	if s := runs["batch"].Storage; s.Sync.Count == 0 || *s.Sync.Min < int64(300*time.Microsecond) || s.Records.Max <= 1 || s.Commands < 1 {
		t.Errorf("batch: %+v", s)
	}
}
