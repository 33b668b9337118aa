package wording

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/finding"
)

func TestRegionIsIndentedOnlyBelowItsMetric(t *testing.T) {
	tests := []struct {
		metric, region string
		want           string
		isNested       bool
	}{
		{"write.p50", "", "write.p50", false},
		{"write.p50", "a", "a", true},
		{"write.p50", "b", "b", true},
		{"write.p99", "", "write.p99", false},
		{"write.mean", "a", "write.mean@a", false},
		{"write.mean", "b", "write.mean@b", false},
	}
	var rows []finding.Row
	for _, test := range tests {
		rows = append(rows, finding.Row{Metric: measure.Lookup(test.metric), Region: test.region})
	}
	layout := Layout{Name: func(r finding.Row) (heading, name string) { return "", r.Metric.Name }}
	table := layout.Table(nil, rows)
	for i, test := range tests {
		if got := table.Rows[i][0]; got.Text != test.want || got.Nested != test.isNested {
			t.Errorf("row %d begins with %+v, want %q and Nested %v", i, got, test.want, test.isNested)
		}
	}
}
