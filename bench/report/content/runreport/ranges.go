package runreport

import (
	"cmp"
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
	if areDrills(runs) { // Their outages open the report.
		return text
	}
	return wording.Sentences(text, outagesOfRuns(runs))
}

// outagesOfRuns gives the range of the downtimes of several runs. It returns "" if none had an outage.
func outagesOfRuns(runs []namedRun) string {
	switch {
	case slices.ContainsFunc(runs, func(r namedRun) bool { return r.Downtime != nil && r.Downtime.Outages > 0 }):
		if rangeOf(runs, "downtime", wording.Time) != "" {
			return "The downtime of the worst-served clients was " + downtimesByFamily(runs) + " per run."
		}
	case !slices.ContainsFunc(runs, namedRun.hadOutage):
		return ""
	}
	return "The longest wait for any acknowledgement was " + cmp.Or(rangeOf(runs, "unavailable", wording.Time), "unknown") + "."
}

// downtimesByFamily keeps a few protocols apart, because one range would look like the variation between runs.
func downtimesByFamily(runs []namedRun) string {
	families := groupByFamily(runs)
	if len(families) == 1 || len(families) > wording.MaxNamed {
		return rangeOf(runs, "downtime", wording.Time)
	}
	return doc.And(lists.Map(families, func(own []namedRun) string {
		return rangeOf(own, "downtime", wording.Time) + " with " + cmp.Or(own[0].family, own[0].name)
	}))
}

func limitedByLoad(runs []namedRun) string {
	return wording.NotCapacity(lists.Map(runs, func(r namedRun) *result.Bottleneck { return r.KnownLimit() }))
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
