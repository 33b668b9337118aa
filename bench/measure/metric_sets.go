package measure

import (
	"slices"
	"strings"
)

// introduced declares when metrics were added. Row n lists the metrics that are new in metric set n, and NAME.*
// stands for all statistics of NAME. A metric that is not listed belongs to set 0.
//
// A change that adds metrics appends a row. It never extends an existing row, because stored results already
// claim to have measured everything in that set.
var introduced = [...][]string{
	1:  {"restart.catch_up", "write.unavailable"},
	2:  {"tcp.*"},
	3:  {"lag.*", "at_risk"},
	4:  {"downtime", "availability"},
	5:  {"quorum.recovery"},
	6:  {"leader_changes"},
	7:  {"end.*"},
	8:  {"leader.away"},
	9:  {"lost.*"},
	10: {"connect.*"},
}

// MetricSet is the newest set of metrics, and is stored in results. Unlike a change of [Definitions], a new set
// leaves all existing metrics comparable.
const MetricSet = len(introduced) - 1

// IntroducedIn returns the first metric set that has a metric. The name may include a region.
func IntroducedIn(metric string) int {
	name, _ := SplitRegion(metric)
	family, _, _ := strings.Cut(name, ".")
	for set, names := range introduced {
		if slices.Contains(names, name) || slices.Contains(names, family+".*") {
			return set
		}
	}
	return 0
}
