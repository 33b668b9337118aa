package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// peaks returns a peak for each family that has valid runs with --clients max.
func peaks(runs []namedRun) (all wording.Peaks) {
	searched := lists.Filter(runs, func(r namedRun) bool { return r.valid() && r.Capacity.Chosen() != nil })
	for _, family := range groupByFamily(searched) {
		first := family[0]
		limited := wording.Limited{Name: runsName(family), Config: &first.file.config, Limit: first.KnownLimit()}
		p := wording.Peak{Limited: limited, Search: first.Capacity, Style: first.style}
		for _, r := range family {
			if mean := r.Latency.Response.Mean; mean != nil {
				p.Responses = append(p.Responses, *mean)
				p.Throughputs = append(p.Throughputs, r.Throughput)
			}
		}
		all = append(all, p)
	}
	return all
}

// isPeak reports whether the throughput of r is the peak that a search found. Faults and a cold start lower it.
func (r namedRun) isPeak() bool {
	return r.Capacity.Chosen() != nil && len(r.file.config.Faults) == 0 && !r.file.config.Cold
}

// peakSentence states the peak throughput of each family of valid runs. It returns "" unless all runs are peaks.
func peakSentence(runs []namedRun) string {
	if slices.ContainsFunc(runs, func(r namedRun) bool { return !r.isPeak() }) {
		return ""
	}
	families := groupByFamily(runs)
	var parts []string
	for i, family := range families {
		text := rangeOf(family, "throughput", func(f values.Figure) string { return rate(family[0].Run, f.Value) })
		if family[0].Capacity.IsLowerBound() {
			text = "at least " + text
		}
		if i == 0 {
			text += " commands per second"
		}
		if len(families) > 1 {
			text += " for " + runsName(family)
		}
		if family[0].Capacity.Need.IsUnmet(family[0].file.config.Duration) {
			text += " (uncertain)"
		}
		parts = append(parts, text)
	}
	return "Peak throughput was " + doc.And(parts) + "."
}

func hadSearch(r result.Run) bool { return r.Capacity != nil }
