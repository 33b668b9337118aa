package gate

import (
	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
)

// A figure over all commands can hide a change that affects only reads or only writes. If a load has both, the default
// limits of live runs therefore also apply to each kind.

// hasBothKinds reports whether the load of c has reads and writes.
func hasBothKinds(c *bench.Config) bool {
	if mix := c.Operations(); !mix.IsZero() {
		return mix.HasReads() && mix.HasWrites()
	}
	return c.RunsProgram() && c.Keys > 0
}

// metricsOfKinds returns the metrics of one kind of operation that share the default limit on a metric of all commands.
func metricsOfKinds(c *bench.Config, metric string) []string {
	switch {
	case !hasBothKinds(c):
		return nil
	case metric == "response.p50":
		return []string{"read.p50", "write.p50"}
	case metric == "unavailable" && c.Rate > 0: // In a closed loop, an outage of the writes soon blocks all clients.
		return []string{"write.unavailable"}
	}
	return nil
}

// defaultLimits returns the given limits, with those of --allow in their place, and with their copies for reads and writes.
// A copy follows what --allow says about all commands, unless --allow names it too.
func (l liveLayer) defaultLimits(g *ledger, usual []stat.Threshold) []stat.Threshold {
	limits := l.allowing(g, usual)
	var copies []stat.Threshold
	for _, limit := range limits {
		for _, name := range metricsOfKinds(&l.Config, limit.Metric.Name) {
			ofKind := limit
			ofKind.Metric = measure.Lookup(name)
			copies = append(copies, ofKind)
		}
	}
	return append(limits, l.allowing(g, copies)...)
}
