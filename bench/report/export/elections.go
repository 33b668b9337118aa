package export

import (
	"cmp"
	"encoding/csv"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// electionMetrics are those of the registry that trials of elections may have.
var electionMetrics = lists.Filter(measure.Metrics(), func(m measure.Metric) bool {
	return strings.HasPrefix(m.Name, "election.") && !strings.HasPrefix(m.Name, "election.unavailable")
})

// csvElections writes a row per setting and metric.
func csvElections(w *csv.Writer, docs []Document) {
	w.Write([]string{
		"file", "protocol", "network", "nodes", "down", "start", "logs", "seed", "election_min_ns", "election_max_ns", "heartbeat_ns", "delay_min_ns", "delay_max_ns",
		"candidate_persist_min_ns", "candidate_persist_max_ns", "voter_persist_ns", "pre_vote", "check_quorum", "trials", "unfinished", "metric", "unit", "value", "at_least", "name",
	})
	for i := range docs {
		for _, l := range electionLines(&docs[i]) {
			c := &l.Config
			w.Write([]string{
				cell(docs[i].Name), cell(c.Protocol), cell(orSim(c.Network)), strconv.Itoa(c.Nodes), strconv.Itoa(c.Down), cell(c.Start), cell(c.Logs), strconv.FormatUint(c.Seed, 10),
				decimal(int64(c.ElectionMin)), decimal(int64(c.ElectionMax)), decimal(int64(c.Heartbeat)), decimal(int64(c.DelayMin)), decimal(int64(c.DelayMax)),
				decimal(int64(c.CandidatePersistMin)), decimal(int64(c.CandidatePersistMax)), decimal(int64(c.VoterPersist)),
				strconv.FormatBool(c.PreVote), strconv.FormatBool(c.CheckQuorum), strconv.Itoa(l.Trials), strconv.Itoa(l.Unfinished),
				l.Metric, l.Unit, orBlank(l.Value), strconv.FormatBool(l.AtLeast), string(l.Name),
			})
		}
	}
}

// orSim is the name of a network in full.
func orSim(network string) string {
	return cmp.Or(network, "sim")
}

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
func electionLines(d *Document) (lines []electionLine) {
	for _, s := range d.Elections.Settings {
		name := nameField{s.Config.ConfigName()}
		for _, m := range electionMetrics {
			lines = append(lines, electionLine{d.Name, s.Config, s.Trials, s.Unfinished, metricFieldsOf(m, m.Exact), valueFieldsOf(values.OfSetting(&s, m.Name)), name})
		}
	}
	return lines
}
