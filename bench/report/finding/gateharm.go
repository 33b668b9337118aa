package finding

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// concern is what a metric means to the users of a cluster. The most serious comes first.
type concern uint8

const (
	missingRun concern = iota
	outage
	failover
	failedCommands
	throughputLoss
	responseTime
	costPerCommit
	detail // a part or a variant of another metric, such as a phase of an election
)

// severity classifies a change by its concern and its size. The most severe comes first.
type severity uint8

const (
	doubled    severity = iota // users see a figure that is at least twice as bad
	noticeable                 // users see a figure that is at least 5% worse
	costlier                   // a commit costs at least 5% more
	minor                      // a detail is at least 25% worse, or a longer outage may be due to the seed
	slight
)

// shortestOutage is the shortest time without an acknowledgement, in nanoseconds, that counts as an
// outage. Every healthy run has shorter gaps between its acknowledgements.
const shortestOutage = 20e6

// metricsByName serves sorting, for which measure.Find is too slow: it searches for a suggestion whenever
// a name is unknown.
var metricsByName = func() map[string]measure.Metric {
	all := map[string]measure.Metric{}
	for _, m := range measure.Metrics() {
		all[m.Name] = m
	}
	return all
}()

// Harm is how much a change in a metric affects users.
type Harm struct {
	severity severity
	concern  concern
	factor   float64 // how many times worse the metric is; below 1 for an improvement
}

// Compare orders the greater harm first.
func (h Harm) Compare(o Harm) int {
	return cmp.Or(cmp.Compare(h.severity, o.severity), cmp.Compare(h.concern, o.concern), cmp.Compare(o.factor, h.factor))
}

func concernOf(metric string, value float64) concern {
	switch metric {
	case "run":
		return missingRun
	case "unavailable", "read.unavailable", "write.unavailable", "operation.pause":
		if value >= shortestOutage {
			return outage
		}
	case "election.first_commit", "election.first_commit.p99":
		return failover
	case "operation.not_done", result.FailedShare:
		return outage
	case "operation.duration":
		return failover
	case "unknown", "refused", "timed_out":
		return failedCommands
	case "heap.live", "heap.growth", "node_peak_rss":
		return costPerCommit
	case "throughput":
		return throughputLoss
	case "response.p50", "response.p90", "response.p99", "read.p50", "read.p99", "write.p50", "write.p99", "operation.p99_during":
		return responseTime
	}
	if strings.HasSuffix(metric, "/op") || strings.HasSuffix(metric, "/commit") && metric != "heartbeats/commit" { // heartbeats follow the clock, not the commits
		return costPerCommit
	}
	return detail
}

// HarmOf rates the change of a metric to a new value, which is ratio times the old one.
func HarmOf(metric string, value, ratio float64) Harm {
	metric, _ = measure.SplitRegion(metric)
	h := Harm{slight, concernOf(metric, value), ratio}
	if metricsByName[metric].Better == measure.Higher {
		h.factor = 1 / ratio
	}
	switch {
	case h.concern == missingRun:
		h.severity = doubled
	case h.concern == detail || !(h.factor >= 1.05):
	case h.concern == costPerCommit:
		h.severity = costlier
	case h.factor >= 2 && h.concern != failedCommands: // doubling a small count harms only a few commands
		h.severity = doubled
	default:
		h.severity = noticeable
	}
	return h
}

// rowHarm rates the change in a row of a gate.
func rowHarm(r *result.GateRow) Harm {
	value, ratio := 0.0, 1.0
	if r.New != nil {
		value = *r.New
	}
	switch {
	case r.Redefined || r.New == nil:
	case r.NewAtLeast && !r.OldAtLeast: // something that used to finish no longer does
		ratio = math.Inf(1)
	case r.Change != nil:
		ratio = 1 + *r.Change
	case r.Old != nil && value > *r.Old:
		ratio = value / *r.Old
	}
	h := HarmOf(r.Metric, value, ratio)
	switch {
	case r.Redrawn && h.severity == doubled:
		h.severity = noticeable
	case r.Redrawn && h.severity == noticeable:
		h.severity = minor
	case !r.Redrawn && h.concern == detail && h.factor >= 1.25 && hasDirection(r.Metric):
		h.severity = minor
	}
	return h
}

// hasDirection reports whether a metric is better when it is higher or when it is lower.
func hasDirection(metric string) bool {
	metric, _ = measure.SplitRegion(metric)
	return metricsByName[metric].Better != measure.Neither
}

// longerOutage reports whether r shows an outage or a failover that is noticeably longer. A run has only a few
// of those, so other seeds cannot show that the change is harmless.
func longerOutage(r *result.GateRow) bool {
	h := rowHarm(r)
	return (h.concern == outage || h.concern == failover) && h.severity != slight
}

// CompareGateRows orders rows by their outcome, worst first, and then by their harm.
func CompareGateRows(a, b *result.GateRow) int {
	rank := func(r *result.GateRow) int {
		switch {
		case moved(r):
			return 0
		case r.Outcome != "pass":
			return 1
		}
		return 2
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), rowHarm(a).Compare(rowHarm(b)))
}

// byHarm sorts rows as CompareGateRows does. One change moves many related metrics, so a row goes to the back
// if a more harmful row of its run has the same concern. leading is the number of rows in front of those.
func byHarm(rows []*result.GateRow) (sorted []*result.GateRow, leading int) {
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, CompareGateRows)
	type group struct {
		run     GateRun
		metric  string
		concern concern
	}
	seen := map[group]bool{}
	var related []*result.GateRow
	for _, r := range rows {
		g := group{RunOf(r), "", rowHarm(r).concern}
		if g.concern == costPerCommit {
			g.metric = r.Metric
		}
		if seen[g] {
			related = append(related, r)
			continue
		}
		seen[g] = true
		seen[group{RunOf(r), "", detail}] = true
		sorted = append(sorted, r)
	}
	return append(sorted, related...), len(sorted)
}
