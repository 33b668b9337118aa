package export

import (
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// electionMetrics are those of the registry that trials of elections may have.
var electionMetrics = lists.Filter(measure.Metrics(), func(m measure.Metric) bool {
	return m.Kind == measure.PerFailover && !strings.HasPrefix(m.Name, "election.unavailable")
})

// electionLine is a metric of the trials of a setting.
type electionLine struct {
	File       string                `json:"file"`
	Config     result.ElectionConfig `json:"config"`
	Trials     int                   `json:"trials"`
	Unfinished int                   `json:"unfinished"`
	metricFields
	valueFields
	nameField
}

// electionLines returns a line for each metric of each setting.
func electionLines(d *Document) (lines []any) {
	for _, s := range d.Elections.Settings {
		name := nameField{s.Config.ConfigName()}
		for _, m := range electionMetrics {
			lines = append(lines, electionLine{d.Name, s.Config, s.Trials, s.Unfinished, metricFieldsOf(m, m.Exact), valueFieldsOf(values.OfSetting(&s, m.Name)), name})
		}
	}
	return lines
}
