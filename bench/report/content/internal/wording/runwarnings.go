package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// CountedText returns a warning with its code, and with the number of runs that had it.
func CountedText(w result.CountedWarning) string {
	text := result.Warning{Code: w.Code, Text: w.Text}.WithCode()
	where := fmt.Sprintf("in %d of %s", w.Runs, doc.Plural(w.Of, "run"))
	switch {
	case len(w.Sources) == w.Of: // Each source had one run.
		where = FirstFew(w.Sources)
	case len(w.Sources) > 0:
		where += " of " + FirstFew(w.Sources)
	case w.Of == 1:
		return text
	}
	if w.Varies {
		where += ", for example"
	}
	return where + ": " + text
}

// SeriousWarnings returns the warnings that invalidate a conclusion, and then those that qualify it.
func SeriousWarnings(all []result.CountedWarning) (facts doc.Facts) {
	var qualifying doc.Facts
	for _, w := range all {
		if invalidates(w) {
			facts = append(facts, doc.Bad.Fact("Invalid", CountedText(w)))
		} else if w.Serious() {
			qualifying = append(qualifying, Warning("Warning", CountedText(w)))
		}
	}
	return append(facts, qualifying...)
}

// MinorWarnings returns the warnings that [SeriousWarnings] leaves out.
func MinorWarnings(all []result.CountedWarning) doc.Facts {
	minor := slices.DeleteFunc(slices.Clone(all), result.CountedWarning.Serious)
	return LabeledLines("Minor", doc.Plain, lists.Map(minor, CountedText))
}

// NotesBesides returns the notes that do not repeat one of the warnings.
func NotesBesides(notes []string, warnings []result.CountedWarning) []string {
	return lists.Filter(notes, func(note string) bool {
		note = strings.TrimSuffix(note, ".")
		return !slices.ContainsFunc(warnings, func(w result.CountedWarning) bool { return w.Text == note })
	})
}

func invalidates(w result.CountedWarning) bool { return w.Severity == result.SeverityInvalidates }

// invalidRuns returns the warnings that invalidate runs of a comparison, and their effect on its verdicts.
func invalidRuns(f *finding.Comparison) doc.Facts {
	facts := SeriousWarnings(lists.Filter(f.Warnings, invalidates))
	if len(facts) > 0 {
		facts.Add("", fmt.Sprintf("Verdicts leave out the pairs with such a run, and need %d other pairs.", stat.MinPairs))
	}
	return facts
}

// Qualifications returns the serious warnings of a comparison that [Limits] does not state.
func Qualifications(f *finding.Comparison) doc.Facts {
	noConflicts := f.HasCaveat(finding.NoConflicts)
	warnings := SeriousWarnings(lists.Filter(f.Warnings, func(w result.CountedWarning) bool {
		stated := invalidates(w) || noConflicts && w.Code == result.WarnNoConflicts
		return !stated
	}))
	return slices.Concat(understatedDowntimes(f), warnings)
}
