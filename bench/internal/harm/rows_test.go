package harm

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestRunsDecideWhetherAGapPrecedesTheMedian(t *testing.T) {
	median := &result.GateRow{Metric: "response.p50", Old: new(1e6), New: new(3e6), Outcome: "fail"}
	for name, c := range map[string]struct {
		gap         float64
		ordinaryGap int64
		isFirst     bool
	}{
		"a fast failover":              {gap: 15e6, ordinaryGap: 7e6, isFirst: true},
		"a long outage":                {gap: 400e6, ordinaryGap: 50e6, isFirst: true},
		"a pause below the limit":      {gap: 40e6, ordinaryGap: 50e6},
		"a long round trip":            {gap: 400e6, ordinaryGap: 600e6},
		"the longest of ordinary gaps": {gap: 90e6, ordinaryGap: 90e6},
	} {
		gap := &result.GateRow{Metric: "unavailable", Old: new(c.gap / 3), New: &c.gap, OrdinaryGap: c.ordinaryGap, Outcome: "fail"}
		if isFirst := CompareRows(gap, median) < 0; isFirst != c.isFirst {
			t.Errorf("%s: the gap comes first: %v, want %v", name, isFirst, c.isFirst)
		}
	}
}
