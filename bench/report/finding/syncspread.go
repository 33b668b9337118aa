package finding

import "github.com/consbench/consbench/bench/config"

// SpreadDecides reports whether the results of c depend on how the sync latencies are spread between their percentiles.
// That is so if another plausible spread would change the mean time of a round trip with a sync by a tenth. A range
// asks for an even spread.
func SpreadDecides(c config.Config) bool {
	const noticeable = 1.1
	if !drawsSyncs(c) || c.SyncDistribution.IsRange() {
		return false
	}
	even, geometric := c.SyncDistribution.Mean(), c.SyncDistribution.GeometricSpreadMean()
	return float64(c.Trip()+even) > noticeable*float64(c.Trip()+geometric)
}
