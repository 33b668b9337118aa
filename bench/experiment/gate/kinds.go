package gate

import (
	"fmt"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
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

// defaultLimits returns the usual limits of runs of c, with those of --allow in their place, and with their copies for
// reads and writes. A copy follows what --allow says about all commands, unless --allow names it too.
func (g *ledger) defaultLimits(c *bench.Config, usual, allow []stat.Threshold) []stat.Threshold {
	allowing := func(limit stat.Threshold) stat.Threshold {
		allowed := lists.Find(allow, func(t stat.Threshold) bool { return t.Metric == limit.Metric })
		if allowed == nil {
			return limit
		}
		g.warnOnce(fmt.Sprintf("--allow replaces the default threshold %s with %s. Remove it once the change is merged.", limit, allowed))
		return *allowed
	}
	limits := lists.Map(usual, allowing)
	var copies []stat.Threshold
	for _, limit := range limits {
		for _, name := range metricsOfKinds(c, limit.Metric.Name) {
			limit.Metric = measure.Lookup(name)
			copies = append(copies, allowing(limit))
		}
	}
	return append(limits, copies...)
}
