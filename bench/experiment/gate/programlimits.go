package gate

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// The default limits for live runs of a program. Its throughput has none, because it depends too much on pipes and
// process scheduling.
var (
	// programLimits apply to every run without the gate's own faults. The response time shows added round trips.
	programLimits = []string{
		"response.p50<=+20%", "messages/commit<=+20%", "wire_bytes/commit<=+20%",
		"node_cpu/op<=+40%", "node_peak_rss<=+25%", "lag.max<=+50%",
	}
	// tailLimits show slow commands that are too few to move the median. They apply only without faults, because an
	// outage decides both figures.
	tailLimits = []string{"response.mean<=+50%", "response.p99<=+100%"}
	// outageLimit applies to runs with a fault. The outage is known even if the nodes do not report their elections.
	// The limit is wide because election timeouts are random.
	outageLimit = "unavailable<=+50%"
	// writeOutageLimit takes its place with stale reads, which continue without a leader.
	writeOutageLimit = "write.unavailable<=+50%"
)

// whyUnknown says why a program may lack a metric that has a default limit.
var whyUnknown = map[string]string{
	"messages/commit":   "messages cannot be counted for nodes that open their own connections",
	"wire_bytes/commit": "bytes can be counted only if consbench carries the connections",
	"node_cpu/op":       unreportedUsage,
	"node_peak_rss":     unreportedUsage,
	"lag.max":           "the nodes of both sides must report how far they have applied their logs",
	"response.mean":     "no command was answered",
	"response.p99":      "no command was answered",
	"read.p50":          "a run has too few reads; use a longer --duration",
	"write.p50":         "a run has too few writes; use a longer --duration",
	"unavailable":       "no command was offered",
	"write.unavailable": "no write was offered",
}

const unreportedUsage = "the operating system did not report the usage of the nodes"

// lagFloor is the lag below which the default limit ignores changes. Live runs sample the lag every 100ms, so a
// healthy replica has any lag from 0 to about that, and the ratio of two such figures is noise.
const lagFloor = 200 * time.Millisecond

// readFloor is the median time of reads below which the default limit ignores changes. A node may answer them from its
// memory, and their time then shows mostly the pipes and the scheduling of processes.
const readFloor = 2 * time.Millisecond

// tailFloor is the p99 of a program below which the default limit ignores changes. The operating system often delays
// one of its processes by a few milliseconds.
const tailFloor = 10 * time.Millisecond

// floorsOf returns the floors of the default limits of c, by metric.
func floorsOf(c *bench.Config) map[string]time.Duration {
	floors := map[string]time.Duration{"lag.max": lagFloor, "read.p50": readFloor}
	if c.RunsProgram() {
		floors["response.p99"] = tailFloor
	}
	return floors
}

// outageLimitOf returns the default limit on the outage of a run.
func outageLimitOf(c *bench.Config) string {
	if c.ReadMode == smr.ReadStale {
		return writeOutageLimit
	}
	return outageLimit
}

// steadyLimits returns the default limits on the runs that the user's flags describe.
func steadyLimits(c *bench.Config) []stat.Threshold {
	limits := mustParse(programLimits...)
	if len(c.Faults) > 0 {
		return append(limits, mustParse(outageLimitOf(c))...)
	}
	return append(limits, mustParse(tailLimits...)...)
}

// isRedundant reports whether a default limit is not needed, given the limits whose metrics the runs have. Bytes are
// limited only in place of messages.
func isRedundant(limit stat.Threshold, measured []stat.Threshold) bool {
	return limit.Metric.Name == "wire_bytes/commit" && limitsMetric(measured, measure.Lookup("messages/commit"))
}

// knownLimits returns the default limits whose metric is among those of measured, and lists the others in g as skipped
// for source. It leaves out a redundant limit.
func (g *ledger) knownLimits(source string, limits, measured []stat.Threshold) []stat.Threshold {
	var known []stat.Threshold
	for _, limit := range limits {
		name := limit.Metric.Name
		why, isOptional := whyUnknown[name]
		switch {
		case isRedundant(limit, measured):
		case isOptional && !limitsMetric(measured, limit.Metric):
			g.Skipped = append(g.Skipped, result.GateSkip{Source: source, Run: "steady load", Metric: name, Why: why})
		default:
			known = append(known, limit)
		}
	}
	return known
}

// skipUnbounded removes the checks of default limits that the revision makes undecidable, and lists them in g as
// skipped. More pairs would not help, because its outage or its lag outlasts a run.
func skipUnbounded(g *ledger, checks []*check, limits liveLimits) []*check {
	return slices.DeleteFunc(checks, func(c *check) bool {
		_, isOptional := whyUnknown[c.metric.Name]
		skipped := isOptional && limits.isDefault(c.limit.threshold) && c.outcome == outcomeInconclusive && c.oldIsBound()
		if skipped {
			g.skipCheck(c, "", "the revision's value is only a lower bound; try a longer --duration")
		}
		return skipped
	})
}
