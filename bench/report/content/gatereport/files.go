package gatereport

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/measure/stat"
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

// onlyThresholds returns a clause about the runs that were too few for the default limits, or "" if there are none.
func (g *report) onlyThresholds() string {
	skipped := lists.Filter(g.Skipped, func(s result.GateSkip) bool { return s.Reason == result.SkipFewRuns })
	if len(skipped) == 0 {
		return ""
	}
	const text = "only your thresholds were checked"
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

// undecidedFiles returns the opening of an inconclusive gate of two files. r is its first undecided row.
func (g *report) undecidedFiles(r *result.GateRow) string {
	if g.Repeat != nil {
		return "Undecided: fewer than " + strconv.Itoa(stat.MinPairs) + " such runs vary too much for the default limits. " +
			"Save both results with --repeat, or set your own limit with --threshold."
	}
	question := "Undecided: the gate cannot tell whether " + r.Metric + " of " + RunName(r) + " is within its limit"
	switch {
	case r.Redefined:
		return question + ", because the files define it differently. Save both with one version of consbench."
	case r.Old == nil || r.New == nil:
		return question + ", because " + cmp.Or(r.Note, "a file has no value") + "."
	case r.OldAtLeast || r.NewAtLeast:
		return question + ", because a figure is only a lower bound. Results with a longer --duration may decide it."
	case r.Low != nil && r.High != nil:
		question += ". " + changeBetween(r)
	default:
		question += "."
	}
	return question + " Results with a higher --repeat may decide it."
}

// filesAdvice returns the command that saves enough runs, or says what changes the status of an inconclusive gate.
func (g *report) filesAdvice() doc.Block {
	canRepeat := len(g.Repeat) > 1 && g.Repeat[1] == "run" // A stored file must not recommend another command.
	switch {
	case canRepeat:
		return doc.Facts{{Label: "To repeat", Items: lists.Map(g.Repeat, doc.Clean), Command: true}}
	case g.Verdict == result.GateInconclusive && g.Exit != 0 && !g.HasUndecidedChange():
		return doc.Note(doc.Keep("--inconclusive warn") + " makes an inconclusive gate exit with status 0")
	}
	return nil
}
