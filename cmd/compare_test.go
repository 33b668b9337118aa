package cmd

import (
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// TestTableFailsIfARowComparedNothing checks that the other rows do not hide a side whose runs all failed in one.
func TestTableFailsIfARowComparedNothing(t *testing.T) {
	good := &result.Comparison{Against: []result.Against{{Pairs: 6}}}
	broken := &result.Comparison{
		Against: []result.Against{{Pairs: 0}},
		Sides:   []result.Side{{Name: "mine", Samples: []result.Sample{{Status: result.Failed, Detail: "no progress"}}}},
	}
	table := &result.Comparison{Scenarios: []result.ScenarioRow{{Comparison: good}, {Scenario: "refused"}}}
	if status, errs := judgeComparison(table, 0); status != 0 {
		t.Errorf("a refused row gave the status %d: %v", status, errs)
	}
	table.Scenarios = append(table.Scenarios, result.ScenarioRow{Comparison: broken})
	status, errs := judgeComparison(table, 0)
	if status != 1 || !strings.Contains(errors.Join(errs...).Error(), "mine: no progress") {
		t.Errorf("a failed row gave the status %d: %v", status, errs)
	}
}
