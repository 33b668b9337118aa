package runreport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

func TestImprovementIsNotCalledTheWorst(t *testing.T) {
	for want, medians := range map[string][]float64{
		"the largest improvement was in seed 1:": {25e6, 20e6},
		"the worst was seed 0:":                  {40e6, 20e6},
	} {
		var runs []namedRun
		var found []occurrence
		for seed, median := range medians {
			run := namedRun{Run: single(), name: fmt.Sprint("seed ", seed), family: "raft"}
			change := finding.Finding{Code: result.FindingLastingChange, Metric: "response.p50"}
			change.Before.Value, change.Value.Value = 30e6, median
			runs, found = append(runs, run), append(found, occurrence{change, run})
		}
		if got := sharedSentence(found, runs); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
