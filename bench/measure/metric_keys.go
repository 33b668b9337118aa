package measure

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// AfterKeys returns the key metrics of the last period. Only runs with faults or operations have them. They
// distinguish a worse steady state from a longer outage, so they omit the tail, which an outage's backlog raises.
func AfterKeys(reads bool) []string {
	if reads {
		return []string{"throughput@after", "read.p50@after", "write.p50@after"}
	}
	return []string{"throughput@after", "response.p50@after", "read.p50@after", "write.p50@after"}
}

// IsKey reports whether comparisons show the metric by default, for some workload.
func IsKey(name string) bool { return IsKeyFor(name, false) || IsKeyFor(name, true) }

// IsKeyFor is like [IsKey] for a workload with or without reads.
func IsKeyFor(name string, reads bool) bool {
	if slices.Contains(AfterKeys(reads), name) {
		return true
	}
	if reads {
		return byName[name].Has(keyWithReads)
	}
	return byName[name].Has(keyWithoutReads)
}

// SideBySide returns the metrics shown in the table that compares the runs of one file, in registry
// order.
func SideBySide() []Metric {
	return lists.Filter(registry, func(m Metric) bool { return m.Has(sideBySide) })
}
