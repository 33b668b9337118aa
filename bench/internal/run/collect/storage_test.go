package collect

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
)

// TestSyncFloor: the floor of syncs is the median of what was measured, which of an even number is the
// mean of the middle two.
func TestSyncFloor(t *testing.T) {
	r := Run{Config: &config.Config{Storage: config.StorageDisk}, Outcome: &cluster.Outcome{}}
	r.SyncFloor = []time.Duration{900, 100, 300, 200}
	if s := r.storage(0); s.Floor == nil || *s.Floor != 250 {
		t.Errorf("%+v", s)
	}
}
