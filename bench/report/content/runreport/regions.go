package runreport

import (
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
)

// winnersOfRuns warns if different regions won the elections of the valid runs. Otherwise it returns "".
func winnersOfRuns(runs []namedRun) string {
	won := lists.Map(lists.Filter(runs, namedRun.valid), func(r namedRun) string {
		return strings.Join(finding.RegionsOfNodes(&r.file.config, r.Winners()), " ")
	})
	if isRepeated(runs) || len(lists.Unique(lists.Filter(won, func(regions string) bool { return regions != "" }))) < 2 {
		return ""
	}
	return "Different regions won the elections. The winner depends on the seed, and the leader's region affects latency " +
		"and throughput. These runs can therefore differ by chance."
}

// roundTripsOfRuns is wording.RoundTrips for a report that compares several runs.
func roundTripsOfRuns(runs []namedRun) []doc.Block {
	if len(runs) < 2 {
		return nil
	}
	regional := lists.Filter(runs, func(r namedRun) bool { return len(r.Regions) > 0 })
	return wording.RoundTrips(lists.Map(regional, func(r namedRun) *config.Config { return &r.file.config }))
}
