package export

import (
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// noteUnmeasured adds notes about what was planned for d, but has no figures that could be exported.
func (o *output) noteUnmeasured(d *Document) {
	if d.header().interrupted && d.Kind() != Result { // Each run has its own status.
		o.note("%s: the command was interrupted, so the results are incomplete", d.Name)
	}
	switch d.Kind() {
	case Result:
		missing := d.Result.MissingRuns()
		for _, g := range lists.GroupBy(missing, func(r result.Run) string { return r.Protocol }) {
			o.note("%s: the command ended before it measured %s of %s", d.Name, doc.Plural(len(g.Values), "run"), g.Key)
		}
	case Comparison:
		o.noteFailedRuns(d, finding.FailedRuns(d.Comparison))
		o.noteSkippedScenarios(d)
	case Sweep:
		o.noteFailedRuns(d, finding.FailedRunsOfSweep(d.Sweep))
	}
}

func (o *output) noteFailedRuns(d *Document, failed []result.FailedRuns) {
	for _, f := range failed {
		o.note("%s: omitted %d of %d runs of %s because their status is %s", d.Name, f.Runs, f.Of, f.Name, f.Status)
	}
}

// noteSkippedScenarios adds a note for each side that did not run a scenario of a table.
func (o *output) noteSkippedScenarios(d *Document) {
	for _, row := range d.Comparison.Scenarios {
		for _, reason := range lists.Unique(row.Unable) {
			if reason != "" {
				o.note("%s: %s was not run by all sides: %s", d.Name, row.Scenario, reason)
			}
		}
	}
}
