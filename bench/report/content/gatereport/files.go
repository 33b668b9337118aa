package gatereport

import (
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file has the words that are particular to a gate of two files.

func (g *report) comparesFiles() bool { return len(g.Files) == 2 }

// filesTitle says what the rows of a source compare. first is the first of them.
func (g *report) filesTitle(first *result.GateRow) string {
	title := g.Files[1] + " against " + g.Files[0]
	switch {
	case first.Layer == result.LayerExact:
		return title + ": saved simulations"
	case first.Pairs == 0:
		return title + ": saved live runs"
	}
	return title + ": " + doc.Plural(first.Pairs, "pair") + " of saved live runs, which were not interleaved"
}

// withoutStatistics returns a clause about the runs that were too few for a statistical test, or "" if there are none.
func (g *report) withoutStatistics() string {
	skipped := lists.Filter(g.Skipped, func(s result.GateSkip) bool { return s.Reason == result.SkipFewRuns })
	if len(skipped) == 0 {
		return ""
	}
	const text = "there were too few runs to test the default thresholds"
	runs := lists.Distinct(skipped, func(s result.GateSkip) string { return s.Run })
	if slices.ContainsFunc(g.Rows, func(r result.GateRow) bool { return !slices.Contains(runs, r.Run) }) {
		return text + " for " + doc.And(runs)
	}
	return text
}

// skippedIn says where a metric was skipped, given the name of each such run. One name can stand for many seeds or
// pairs of live runs. In a gate of two files, the names are few and distinct.
func (g *report) skippedIn(runs []string) string {
	if g.comparesFiles() {
		return "(" + doc.And(lists.Unique(runs)) + ")"
	}
	return "in " + doc.Plural(len(runs), "comparison")
}

// higherRepeat returns the flag with which two files would decide more.
func (g *report) higherRepeat() string {
	if g.AdvisedRepeat == 0 { // An older gate did not store it.
		return "a higher --repeat"
	}
	return doc.Keep("--repeat " + strconv.Itoa(g.AdvisedRepeat))
}

// weakerGuarantees returns the opening of a gate that failed because the new file or an edited scenario promises less.
func (g *report) weakerGuarantees() string {
	rows := lists.Filter(g.found.Decisive, (*result.GateRow).IsGuarantee)
	changes := lists.Distinct(rows, func(r *result.GateRow) string { return r.Note })
	if !g.comparesFiles() {
		return "The edited scenario promises less: " + doc.And(changes) + ". If you intended that, add --update."
	}
	flags := lists.Distinct(rows, func(r *result.GateRow) string { return doc.Keep("--allow " + r.Metric) })
	return "The new result promises less: " + doc.And(changes) + ". If you intended that, add " + strings.Join(flags, " ") + "."
}
