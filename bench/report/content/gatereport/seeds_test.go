package gatereport

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestRowOfSeveralSeedsHasAnOutcome(t *testing.T) {
	for judgement, want := range map[string]string{"": "FAIL", result.JudgedWorse: "WORSE"} {
		row := result.GateRow{Outcome: "fail", Seeds: 6, Judgement: judgement}
		if got := outcomeCell(&row).Text; got != want {
			t.Errorf("with the judgement %q, the row shows %q, want %q", judgement, got, want)
		}
	}
}
