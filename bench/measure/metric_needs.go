package measure

import (
	"strings"

	"github.com/consbench/consbench/bench/capability"
)

// needs maps a metric to the capability without which a run neither measures nor models it. NAME.* stands for all
// statistics of NAME. A metric that is not listed can have a value on any backend that records its data.
var needs = map[string]*capability.Capability{
	"commands/entry": capability.Commits,
	"duplicates":     capability.Commits,

	"messages/commit":   capability.Traffic,
	"heartbeats/commit": capability.Traffic,
	"catch_up/commit":   capability.Traffic,
	"wire_bytes/commit": capability.Traffic,
	"fsyncs/commit":     capability.Traffic,
	"messages/op":       capability.Traffic,
	"wire_bytes/op":     capability.Traffic,
	"fsyncs/op":         capability.Traffic,

	"commit.*":         capability.Internals,
	"log_bytes/commit": capability.Internals,
	"log_bytes/op":     capability.Internals,
	"sync.*":           capability.Internals,
	"commands/sync":    capability.Internals,
	"records/sync":     capability.Internals,
	"bytes/sync":       capability.Internals,
	"recovery.bytes":   capability.Internals,

	"recovery":     capability.RecoveryTime,
	"recovery.max": capability.RecoveryTime,

	"heap.*":        capability.RetainedHeap,
	"node_cpu/op":   capability.NodeUsage,
	"node_peak_rss": capability.NodeUsage,
	"connect.*":     capability.Drills,
	"lost.*":        capability.LostWrites,
	"staleness.*":   capability.Staleness,
	"stale_reads":   capability.Staleness,
}

// Needs returns the capability that a run must have to give a metric a value, or nil if it needs none. The name may
// include a region.
func Needs(metric string) *capability.Capability {
	name, _ := SplitRegion(metric)
	if needed := needs[name]; needed != nil {
		return needed
	}
	family, _, _ := strings.Cut(name, ".")
	return needs[family+".*"]
}
