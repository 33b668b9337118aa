package finding

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestEachMissedThresholdOfAGateLeads(t *testing.T) {
	missed := func(limit string, kind result.LimitKind) result.GateRow {
		return result.GateRow{Metric: "unavailable", Outcome: "fail", Limit: limit, LimitKind: kind, Old: new(4e9), New: new(10e9)}
	}
	rows := []result.GateRow{missed("<=7s", result.LimitAbsolute), missed("<=+50%", result.LimitRelative)}
	found := ExplainGate(&result.Gate{Rows: rows})
	if found.Leading != 2 {
		t.Errorf("%d of the %d decisive rows lead, want 2", found.Leading, len(found.Decisive))
	}
}
