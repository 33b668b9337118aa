package gatereport

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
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
	const text = "there were too few runs to test the default limits"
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

// tooFewRuns returns the opening of a gate whose files have too few runs. r is the row that looks worst.
func (g *report) tooFewRuns(r *result.GateRow) string {
	text := "Undecided: the default limits need at least " + strconv.Itoa(stat.MinPairs) + " runs in each file, because runs vary."
	if r.Old != nil && r.New != nil && harm.OfRow(r).Severity != harm.Slight {
		before, now := Values(r)
		text += " In these runs, " + subjectOf(r) + " is " + now + " instead of " + before + "."
	}
	files := "both results"
	if g.RepeatOld == nil && g.AdvisedRepeat > 0 {
		files = g.Files[1]
	} else if g.Repeat == nil {
		files = g.Files[0]
	}
	return text + " Save " + files + " with " + g.higherRepeat() + ", or set your own limit on " + r.Metric + " with --threshold."
}

// undecidedFiles returns the opening of an inconclusive gate of two files. r is its first undecided row.
func (g *report) undecidedFiles(r *result.GateRow) string {
	question := "Undecided: the gate cannot tell whether " + r.Metric + " of " + RunName(r) + " is within its limit"
	switch {
	case strings.HasPrefix(r.Note, finding.NoTakeover):
		return question + ", because " + r.Note + "."
	case r.Note == result.NoteLossMayBeChance && r.Old != nil && r.New != nil:
		return "Undecided: " + risenLoss(r) + ", but the runs do not show whether that is chance. Results with " +
			g.higherRepeat() + " may decide it."
	case g.Repeat != nil || g.RepeatOld != nil:
		return g.tooFewRuns(r)
	case r.Redefined:
		return question + ", because the files define it differently. Save both with one version of consbench."
	case r.Old == nil || r.New == nil:
		return question + ", because " + cmp.Or(r.Note, "a file has no value") + "."
	case r.OldAtLeast || r.NewAtLeast:
		return question + ", because a figure is only a lower bound. Results with a longer --duration may decide it."
	case r.Disturbed:
		question += ", because the runs lost processor time"
	}
	question += "."
	if r.Low != nil && r.High != nil {
		question += " " + changeBetween(r)
	}
	if r.Disturbed {
		return question + " Results from a quieter machine may decide it."
	}
	return question + " Results with " + g.higherRepeat() + " may decide it."
}

// risenLoss returns a clause about a row that has the mean numbers of lost writes.
func risenLoss(r *result.GateRow) string {
	return "the lost writes per run of " + r.Protocol + " rose from " + wording.LostCount(*r.Old, r.OldAtLeast) + " to " +
		wording.LostCount(*r.New, r.NewAtLeast)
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

// filesAdvice returns the commands that save enough runs, or says what changes the status of an inconclusive gate.
func (g *report) filesAdvice() doc.Block {
	var commands doc.Facts
	for _, command := range [][]string{g.RepeatOld, g.Repeat} {
		if len(command) > 1 && command[1] == "run" { // A stored file must not recommend another command.
			commands = append(commands, doc.Fact{Label: "To repeat", Items: lists.Map(command, doc.Clean), Command: true})
		}
	}
	if g.RepeatOld != nil && commands != nil {
		commands = append(commands, doc.Fact{Items: []string{"Save " + g.Files[0] + " with the old code."}})
	}
	switch {
	case commands != nil:
		return commands
	case g.Verdict == result.GateInconclusive && g.Exit != 0 && !g.HasUndecidedChange():
		return doc.Note(doc.Keep("--inconclusive warn") + " makes an inconclusive gate exit with status 0")
	}
	return nil
}
