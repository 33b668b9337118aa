package runreport

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
)

func TestPassedBoundHasNoRatio(t *testing.T) {
	for _, ratio := range []float64{0.5, 1.75} {
		isPassed := ratio > 1
		r := single()
		r.Network, r.Copying = "tcp", r.Throughput/ratio
		runs := nameRuns(fileOf(r))
		ofThroughput := contenttest.FactLines(throughput(&runs[0].file.config, r))
		for _, text := range []string{ofThroughput, againstSyncBound(1e6, ratio*1e6)} {
			if strings.Contains(text, wording.WrongBound) != isPassed || strings.Contains(text, "×") == isPassed {
				t.Errorf("at %g times the bound: %s", ratio, text)
			}
		}
		if cell := groupCell(runs, measure.Lookup(boundShare)); (cell.Text != "") != isPassed || cell.Value > 1 {
			t.Errorf("at %g times the bound, a table has %+v", ratio, cell)
		}
	}
}
