package harm

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestStuckRunPrecedesAnyFigure(t *testing.T) {
	stuck := &result.GateRow{Metric: result.Progress, Outcome: "fail"}
	endless := &result.GateRow{
		Metric: "unavailable", Outcome: "fail", Judgement: result.JudgedWorse, Seeds: 6,
		Old: new(300e6), New: new(2e9), NewAtLeast: true,
	}
	if CompareRows(stuck, endless) >= 0 {
		t.Error("an unfinished outage ranks before a stuck run")
	}
}
