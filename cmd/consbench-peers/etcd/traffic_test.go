package etcd

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
)

// The old leader is one of two followers, and misses about a quarter of the run.
func TestBacklogCountsAsCatchUp(t *testing.T) {
	cfg := bench.Defaults()
	cfg.Protocols = []string{Protocol.Name}
	cfg.Duration = 3 * time.Second
	cfg.Faults = []string{"crash leader at 1s for 1s"}
	file, err := bench.Run(t.Context(), cfg, []smr.Protocol{Protocol}, nil)
	if err != nil {
		t.Fatal(err)
	}
	bytes := file.Runs[0].Totals.FrameBytes
	share := float64(bytes[smr.CatchUp.String()]) / float64(bytes[smr.Replication.String()])
	if share < .1 || share > .25 {
		t.Errorf("catch-up is %.3f of replication: %v", share, bytes)
	}
}
