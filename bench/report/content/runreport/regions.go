package runreport

import (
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
	var names []string
	var won [][]string // the winning regions of each run, in order
	for i := range runs {
		if r := &runs[i]; r.valid() {
			names, won = append(names, r.name), append(won, finding.RegionsOfNodes(&r.file.config, r.Winners()))
		}
	}
	if len(names) > wording.MaxNamed {
		return ""
	}
	most := 0
	for _, regions := range won {
		most = max(most, len(regions))
	}
	for k := range most {
		var regions, parts []string
		for i := range won {
			if k < len(won[i]) {
				regions, parts = append(regions, won[i][k]), append(parts, won[i][k]+" for "+names[i])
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
	var configs []*config.Config
	for i := range runs {
		if len(runs[i].Regions) > 0 {
			configs = append(configs, &runs[i].file.config)
		}
	}
	return wording.RoundTrips(configs)
}
