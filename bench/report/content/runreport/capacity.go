package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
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

// peakSentence states the peak throughput of each family of valid runs, which must all be peaks.
func peakSentence(runs []namedRun) string {
	families := groupByFamily(runs)
	doubt := doubtAboutPeaks(runs)
	var parts []string
	for i, family := range families {
		text := throughputRange(family)
		if own := peaks(family); doubt != "" && len(own) > 0 {
			low, high := own[0].Range()
			text = doc.FromTo(rate(family[0].Run, low), rate(family[0].Run, high))
		}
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
	figures := "Peak throughput was " + doc.And(parts)
	if doubt == "" {
		return figures + "."
	}
	warning := "The peak has no single value"
	if len(families) > 1 {
		warning = "The peaks of " + doc.And(lists.Map(families, runsName)) + " cannot be ranked"
	}
	return warning + ", because " + doubt + ". " + figures + ", in the final run and the best runs of the search."
}

// doubtAboutPeaks returns the reason why the final runs alone do not show the peaks, or "" if there is none.
func doubtAboutPeaks(runs []namedRun) string {
	someWarn := func(code result.WarningCode) bool {
		return slices.ContainsFunc(runs, func(r namedRun) bool { return r.Warned(code) })
	}
	switch {
	case someWarn(result.WarnDisturbed):
		return "other programs kept the processors busy"
	case someWarn(result.WarnThrottled):
		return "the program used up its CPU quota"
	case slices.ContainsFunc(peaks(runs), wording.Peak.Varies):
		return "the throughput varied from run to run"
	}
	return ""
}

func hadSearch(r result.Run) bool { return r.Capacity != nil }
