package wording

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/synctime"
)

// DrawnSyncs is the note of every report whose sync latency varies.
const DrawnSyncs = "Syncs are drawn independently, which is optimistic if replicas share storage or slow syncs come in bursts."

// SpreadSyncs is the note of a report for which [finding.SpreadDecides] holds.
const SpreadSyncs = "Sync latencies are spread evenly between percentiles that are far apart, which decides much of this result. " +
	"A real disk is usually faster there, so give more percentiles."

// Syncs summarizes a sync latency, as in "2ms", "1ms-5ms" or "p50 3.40ms p99 14.7ms max >8.19s".
func Syncs(d *synctime.Distribution) string {
	switch {
	case d.Fixed():
		return doc.Short(d.Longest())
	case d.IsRange():
		return d.String()
	}
	at := func(percent float64) string { return doc.Duration(d.Percentile(percent)) }
	return fmt.Sprintf("p50 %s p99 %s max %s", at(50), at(99), doc.Bound(at(100), d.Unbounded() > 0))
}
