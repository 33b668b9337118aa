package gatereport

import (
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// command returns the fact with a stored command line. It returns none unless that runs one of the subcommands, because
// a file must not make the report recommend any other.
func command(label string, words []string, subcommands ...string) doc.Facts {
	if len(words) < 2 || !slices.Contains(subcommands, words[1]) {
		return nil
	}
	return doc.Command(label, words)
}

// commands returns the commands that repeat two files with enough runs, or that make this build the baseline.
func (g *report) commands() doc.Facts {
	facts := command("To repeat", g.RepeatOld, "run")
	if facts != nil && g.comparesFiles() {
		facts.Add("", "Save "+g.Files[0]+" with the old code.")
	}
	facts = slices.Concat(facts, command("To repeat", g.Repeat, "run"), doc.Doubt.Labeled("Warning", Outdated(g.Gate)))
	missesOnlyLimits := g.Failed > 0 && g.missedLimits() == g.Failed // No new baseline can meet those.
	switch {
	case g.Exit == 0, len(g.OtherVersions) > 0:
		return append(facts, command("To renew", g.Renew, "gate")...)
	case missesOnlyLimits:
		return facts
	}
	return append(facts, command("To accept", g.Renew, "gate")...)
}

// missedLimits counts the missed expectations and absolute thresholds.
func (g *report) missedLimits() int {
	return lists.Count(g.Rows, func(r result.GateRow) bool { return r.Outcome == "fail" && limitsValue(&r) })
}

// advice says what changes the exit status of an inconclusive gate, or of a failure although nothing is worse.
func (g *report) advice() doc.Block {
	switch {
	case g.Verdict == result.GateFail && g.found.NotWorse && !g.comparesFiles():
		return doc.Note("with " + doc.Keep("--changes fail") + ", any change fails the gate, even if it is not worse")
	case len(g.Renew) > 0 && g.missedLimits() > 0:
		return doc.Note("--update does not accept a missed threshold of a scenario or an absolute --threshold; fix the cause, or change the threshold")
	case g.Verdict != result.GateInconclusive || g.Exit == 0:
		return nil
	case g.Expired:
		return doc.Note("a gate that exceeds its --deadline never passes; raise it, or gate fewer protocols in one job")
	case len(g.Unmeasured) > 0:
		return doc.Note(doc.Keep("--inconclusive warn") + " does not excuse a protocol without live runs")
	case g.comparesFiles() && g.HasUndecidedChange():
		return nil
	case g.HasUndecidedChange():
		return doc.Note("to accept the change without a verdict, renew the baselines with --update")
	}
	return doc.Note(doc.Keep("--inconclusive warn") + " makes an inconclusive gate exit with status 0")
}

// Outdated says that a gate passed although its baselines differ from this build. It returns "" if that is not so.
func Outdated(g *result.Gate) string {
	if len(g.Outdated) == 0 || g.Exit != 0 || len(g.OtherVersions) > 0 { // The last has a message of its own.
		return ""
	}
	return "The baselines are out of date, so a revert may pass unnoticed."
}
