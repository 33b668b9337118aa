package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// occurrence is a finding of one run.
type occurrence struct {
	finding.Finding
	run namedRun
}

// mostVariants is the number of sentences that one kind of finding may get. It lets two protocols have their own
// figures, and keeps the opening of many runs short.
const mostVariants = 2

// sentences states the selected findings of runs in the order of their harm. Runs with the same finding share
// a sentence.
func sentences(runs []namedRun, selected func(finding.Finding) bool) (out []string) {
	var all []occurrence
	for _, r := range runs {
		for _, f := range lists.Filter(r.findings, selected) {
			all = append(all, occurrence{f, r})
		}
	}
	slices.SortStableFunc(all, func(a, b occurrence) int { return cmp.Compare(a.Rank(), b.Rank()) })
	for _, kind := range lists.GroupBy(all, func(o occurrence) string { return fmt.Sprint(o.Code, o.Metric) }) {
		variants := lists.GroupBy(kind.Values, func(o occurrence) string { return cmp.Or(o.run.family, o.Text()) })
		if len(runs) > 1 && len(variants) > mostVariants {
			out = append(out, sharedSentence(kind.Values, runs))
			continue
		}
		for _, variant := range variants {
			out = append(out, sharedSentence(variant.Values, runs))
		}
	}
	return out
}

// sharedSentence states the worst of several findings of one kind, and names the runs that have any of them.
// If all of them are improvements, it states the largest one.
func sharedSentence(found []occurrence, runs []namedRun) string {
	byExtent := func(a, b occurrence) int { return cmp.Compare(a.Extent(), b.Extent()) }
	stated, superlative := slices.MaxFunc(found, byExtent), "the worst was "
	if allImproved := stated.Code == result.FindingLastingChange && stated.Extent() < 1; allImproved {
		stated, superlative = slices.MinFunc(found, byExtent), "the largest improvement was in "
	}
	text := stated.Text()
	if len(runs) == 1 {
		return strings.ToUpper(text[:1]) + text[1:] + "."
	}
	affected := lists.Filter(runs, func(r namedRun) bool {
		return slices.ContainsFunc(found, func(o occurrence) bool { return o.run.Run == r.Run })
	})
	which := someOf(affected, runs)
	subject := "With " + which
	if len(groupByFamily(runs)) == 1 {
		which = fmt.Sprintf("%d of %d", len(affected), len(runs))
		subject = "In " + which + " runs"
	}
	if slices.ContainsFunc(found, func(o occurrence) bool { return o.Text() != text }) {
		return "Of the affected runs (" + which + "), " + superlative + stated.run.name + ": " + text + "."
	}
	return subject + ", " + text + "."
}

// has reports whether r has a finding with the given code.
func (r namedRun) has(code result.WarningCode) bool {
	return slices.ContainsFunc(r.findings, func(f finding.Finding) bool { return f.Code == code })
}
