//go:build long

package compare_test

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/compare"
)

func TestLongThroughputOfAStalledSideHasAVerdictButNoRatio(t *testing.T) {
	sides := []compare.Side{virtual("raft"), virtual("raft")}
	for i, nodes := range []int{3, 5} {
		cfg := &sides[i].Config
		cfg.Nodes, cfg.Rate, cfg.Duration, cfg.Faults = nodes, 100, 3*time.Second, []string{"crash {1,2} at 500ms"}
	}
	l := find(t, run(t, sides, 6, carryOut).Against[0], "throughput")
	if l.Verdict != "better" || l.Ratio != nil || l.Low != nil || !l.A.Stalled || l.B.Stalled {
		t.Errorf("got %+v, want better without a ratio, because the base stalled", l)
	}
}
