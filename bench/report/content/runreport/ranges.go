package runreport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// rangesOfRuns gives the range of the main figures of several runs. It names no winner, because single runs
// cannot show one. It returns "" unless all runs are valid and complete, and have acknowledged a command.
func rangesOfRuns(runs []namedRun) string {
	if slices.ContainsFunc(runs, func(r namedRun) bool { return r.needsSection() || r.Commands.Acknowledged == 0 }) {
		return ""
	}
	if text := peakSentence(runs); text != "" {
		return wording.Sentences(text, mostlyLate(runs))
	}
	perSecond := func(f values.Figure) string { return rate(runs[0].Run, f.Value) }
	noun := "run"
	if !slices.ContainsFunc(runs, func(r namedRun) bool { return r.Network != config.NetworkSim }) {
		noun = "simulated run"
	}
	text := "In these " + doc.Plural(len(runs), noun) + ", throughput was " + rangeOf(runs, "throughput", perSecond) +
		" commands per second"
	if median := rangeOf(runs, "response.p50", wording.Time); median != "" {
		text += ", and the median response time was " + median
	}
	text = wording.Sentences(text+".", mostlyLate(runs), limitedByLoad(runs))
	allHadFaults := !slices.ContainsFunc(runs, func(r namedRun) bool { return applied(r.Run) == 0 })
	someHadOutage := slices.ContainsFunc(runs, namedRun.hadOutage)
	if !allHadFaults || !someHadOutage {
		return wording.Sentences(text, downtimeWithOperations(runs))
	}
	reads, writes := rangeOf(runs, "read.unavailable", wording.Time), rangeOf(runs, "write.unavailable", wording.Time)
	gap := rangeByProtocol(runs, "unavailable")
	if reads != "" && writes != "" { // Either kind can stop while the other is served.
		gap = reads + " for reads and " + writes + " for writes"
	}
	exceedsLongestGap := func(r namedRun) bool { return r.Downtime != nil && r.Downtime.Outages > 1 || hadRegionalOutage(r) }
	if slices.ContainsFunc(runs, exceedsLongestGap) {
		return text + " With injected faults, the downtime of the worst-served clients was " + rangeByProtocol(runs, "downtime") + "."
	}
	if gap != "" {
		text += " With injected faults, the longest time without an acknowledgement was " + gap + inOneGroup(runs[0].Run) + "."
	}
	return text
}

// downtimeWithOperations gives the downtime of runs that all had operations. It returns "" if none had an outage.
func downtimeWithOperations(runs []namedRun) string {
	allHadOperations := !slices.ContainsFunc(runs, func(r namedRun) bool { return len(r.Operations) == 0 })
	someHadDowntime := slices.ContainsFunc(runs, func(r namedRun) bool { return r.Downtime != nil && r.Downtime.Outages > 0 })
	downtime := rangeByProtocol(runs, "downtime")
	if !allHadOperations || !someHadDowntime || downtime == "" {
		return ""
	}
	return "With the scheduled operations, the downtime of the worst-served clients was " + downtime + "."
}

// limitedByLoad keeps a reader from taking a throughput for capacity. It returns "" if the load limited no run.
func limitedByLoad(runs []namedRun) string {
	limited := lists.Count(runs, func(r namedRun) bool {
		limit := r.KnownLimit()
		if limit.Is(result.ResourceOutage) && 10*outageLength(r.Run) < r.Measured { // It hardly changed the throughput.
			limit = limit.WhileServing()
		}
		return limit != nil && limit.Resource.IsLoad() && !limit.NearlyFull()
	})
	switch limited {
	case 0:
		return ""
	case len(runs):
		return "The load set this throughput, so it is not the cluster's capacity."
	}
	return fmt.Sprintf("In %d of them, the load set the throughput, so it is not the cluster's capacity.", limited)
}

// outageLength returns the nanoseconds for which outages limited the periods of r.
func outageLength(r *result.Run) (sum int64) {
	for _, p := range r.Periods {
		if p.Limit.Is(result.ResourceOutage) {
			sum += p.Limit.Length
		}
	}
	return sum
}

// rangeByProtocol is like [rangeOf] for a time. If a few protocols ran repeatedly, it gives one range for each, because a
// common range would not show whether the protocol or the seed made the difference.
func rangeByProtocol(runs []namedRun, metric string) string {
	common := rangeOf(runs, metric, wording.Time)
	protocols := lists.GroupBy(runs, func(r namedRun) string { return r.Protocol })
	isRepeated := len(runs) > len(protocols)
	if common == "" || !isRepeated || len(protocols) == 1 || len(protocols) > wording.MaxNamed {
		return common
	}
	var ranges []string
	for _, p := range protocols {
		ranges = append(ranges, rangeOf(p.Values, metric, wording.Time)+" with "+p.Key)
	}
	return doc.And(ranges)
}

// rangeOf returns the lowest and the highest figure for a metric, or "" if a run has none.
func rangeOf(runs []namedRun, metric string, format func(values.Figure) string) string {
	var figures []values.Figure
	for _, r := range runs {
		f, known := values.Of(r.Run, metric)
		if !known {
			return ""
		}
		figures = append(figures, f)
	}
	slices.SortFunc(figures, func(a, b values.Figure) int { return cmp.Compare(a.Value, b.Value) })
	lowest, highest := format(figures[0]), format(figures[len(figures)-1])
	if lowest == highest {
		return lowest
	}
	return lowest + " to " + highest
}
