package collect

import (
	"maps"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

func TestShortGapsNeedAFailureOrAChange(t *testing.T) {
	millis := func(from, to smr.Time) measure.Gap {
		return measure.Gap{From: from * smr.Time(time.Millisecond), To: to * smr.Time(time.Millisecond)}
	}
	stall, long, failed := millis(100, 1099), millis(2000, 3000), millis(4000, 4100)
	beforeChange, ofChange := millis(5000, 5060), millis(5100, 5400)
	gaps := []measure.Gap{stall, long, failed, beforeChange, ofChange}
	seen := &cluster.Disruptions{Failures: []measure.Gap{millis(4010, 4011)}, Changes: []cluster.ServerChange{{Gap: millis(4900, 5500)}}}
	if got := unexplainedShortGaps(gaps, seen); !maps.Equal(got, map[measure.Gap]bool{stall: true, beforeChange: true}) {
		t.Errorf("the unexplained gaps are %v", got)
	}
	if got := unexplainedShortGaps(gaps, nil); len(got) > 0 {
		t.Errorf("a cluster that consbench has started omits %v", got)
	}
}
