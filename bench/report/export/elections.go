package export

import (
	"cmp"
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

// trialLine is one trial of a setting. A time is null if the trial did not reach that phase, or if the phase
// could not be observed.
type trialLine struct {
	File        string `json:"file"`
	Protocol    string `json:"protocol"`
	Network     string `json:"network"`
	Nodes       int    `json:"nodes"`
	ElectionMin int64  `json:"election_min_ns"`
	ElectionMax int64  `json:"election_max_ns"`
	Trial       int    `json:"trial"` // counted from 0
	Detected    *int64 `json:"detected_ns"`
	Elected     *int64 `json:"elected_ns"`
	Announced   *int64 `json:"announced_ns"`
	FirstCommit *int64 `json:"first_commit_ns"`
	Rounds      *int   `json:"rounds"`
	nameField
}

func lacksSamples(s result.ElectionSetting) bool { return s.Samples == nil }

// trialLines returns a line for each trial of each setting.
func trialLines(d *Document) (lines []any) {
	for _, s := range d.Elections.Settings {
		c, all := &s.Config, s.Samples
		line := trialLine{
			File: d.Name, Protocol: c.Protocol, Network: cmp.Or(c.Network, "sim"), Nodes: c.Nodes,
			ElectionMin: int64(c.ElectionMin), ElectionMax: int64(c.ElectionMax), nameField: nameField{c.ConfigName()},
		}
		for i, firstCommit := range all.FirstCommit {
			line.Trial, line.FirstCommit, line.Rounds = i, firstCommit, nil
			line.Detected, line.Elected, line.Announced = timeAt(all.Detected, i), timeAt(all.Elected, i), timeAt(all.Announced, i)
			if i < len(all.Rounds) && !s.OnlyFirstCommit() {
				line.Rounds = &all.Rounds[i]
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// timeAt returns the time of trial i, or nil if times is too short.
func timeAt(times []*int64, i int) *int64 {
	if i >= len(times) {
		return nil
	}
	return times[i]
}
