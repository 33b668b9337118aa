package gatereport

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestChangeShowsANarrowMiss(t *testing.T) {
	for _, c := range []struct {
		metric, limit string
		change        float64
		want          string // empty if the usual digits show the miss
	}{
		{"response.p99", "<=+5%", 0.0503, "+5.03%"},
		{"throughput", ">=-10%", -0.10004, "-10.004%"},
		{"response.p99", "<=+5%", 0.0712, ""},
	} {
		row := &result.GateRow{
			Layer: result.LayerExact, Metric: c.metric, Limit: c.limit, LimitKind: result.LimitRelative, Outcome: "fail",
			Old: new(1000.0), New: new(1000 * (1 + c.change)), Change: &c.change,
		}
		if got := Change(row).Text; got != c.want {
			t.Errorf("%s%s with %v: got %q, want %q", c.metric, c.limit, c.change, got, c.want)
		}
	}
}
