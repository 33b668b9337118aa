package runreport

import (
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// partsOfRuns returns the parts of the mean response time, with one row for each run or its repetitions.
func partsOfRuns(runs []namedRun) []doc.Block {
	families := groupByFamily(lists.Filter(runs, namedRun.valid))
	return wording.PartsTable(lists.Map(families, func(family []namedRun) wording.NamedParts {
		parts := result.MeanParts(lists.Map(family, func(r namedRun) *result.Parts { return r.Parts }))
		if len(family) == 1 {
			return wording.NamedParts{Name: family[0].name, Parts: parts}
		}
		return wording.NamedParts{Name: runsName(family), Parts: parts}
	}))
}
