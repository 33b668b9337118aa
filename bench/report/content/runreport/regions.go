package runreport

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
)

// winnersOfRuns warns that the valid runs had their leaders in different regions. It returns "" if the
// winners are the same, or if there are too many runs to name.
func winnersOfRuns(runs []namedRun) string {
	valid := lists.Filter(runs, namedRun.valid)
	if len(valid) == 0 || len(valid) > wording.MaxNamed {
		return ""
	}
	won := lists.Map(valid, func(r namedRun) []string { return finding.RegionsOfNodes(&r.file.config, r.Winners()) })
	most := slices.Max(lists.Map(won, func(regions []string) int { return len(regions) }))
	for k := range most {
		var regions, parts []string
		for i := range won {
			if k < len(won[i]) {
				regions, parts = append(regions, won[i][k]), append(parts, won[i][k]+" for "+valid[i].name)
			}
		}
		if len(lists.Unique(regions)) < 2 {
			continue
		}
		which := "the election"
		if most > 1 {
			which = "election " + strconv.Itoa(k+1)
		}
		return "Different regions won " + which + ": " + doc.And(parts) +
			". The winner depends on the seed, and the leader's region affects latency and throughput. These runs can therefore differ by chance."
	}
	return ""
}

// roundTripsOfRuns is wording.RoundTrips for a report that compares several runs.
func roundTripsOfRuns(runs []namedRun) []doc.Block {
	if len(runs) < 2 {
		return nil
	}
	regional := lists.Filter(runs, func(r namedRun) bool { return len(r.Regions) > 0 })
	return wording.RoundTrips(lists.Map(regional, func(r namedRun) *config.Config { return &r.file.config }))
}
