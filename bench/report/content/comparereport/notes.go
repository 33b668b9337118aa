package comparereport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// storedNotes returns the notes of the file, except those that repeat a warning or that come from the first rules.
func storedNotes(c *result.Comparison, f *finding.Comparison) []string {
	if f.HasCaveat(finding.Rejudged) && c.Rules == 0 {
		return nil
	}
	return wording.NotesBesides(c.Notes, f.Warnings)
}

// notesOnMethod explains the method and the columns of the detailed tables.
func notesOnMethod(c *result.Comparison, f *finding.Comparison) (notes []string) {
	switch {
	case len(f.Rows) == 0:
		return notes
	case f.Rows[0].Setting != "":
	case c.Exact:
		notes = append(notes, "Each side ran once for each seed, and the same seeds always give the same results. Allocations are compared only with --all or --pairs, and CPU time only in live runs.")
	case slices.ContainsFunc(lists.Pointers(c.Sides), (*result.Side).Clustered):
		notes = append(notes, "A pair is one run of each side. The values are means, because a fault hit the leader in only some of the runs.")
	default:
		notes = append(notes, "A pair is one run of each side. The ratios are estimated within the pairs, which removes drift in the machine's speed. The values are the medians of the sides, so their quotient can differ from that ratio.")
	}
	return append(notes,
		fmt.Sprintf("\"same\" means that the ratio is within %[1]s of 1, and that each end of its confidence interval is within %[1]s of the ratio or of 1. \"better\" and \"worse\" mean that the ratio is more than %[1]s from 1 and that the difference is significant. The test allows for the number of sides, metrics and regions (Holm's method).", wording.Share(c.Tolerance)),
		fmt.Sprintf("MDE is the minimum detectable effect, the smallest change that this comparison would detect %s of the time. \"needs\" estimates how many pairs, or failovers per side, would give a verdict.", wording.Share(c.Power)))
}

// droppedSettings names the settings of a saved side that other sides lack, and returns the command that gives all
// sides those settings.
func droppedSettings(c *result.Comparison) (text string, command doc.Facts) {
	saved := slices.IndexFunc(c.Sides, func(s result.Side) bool { return s.File != "" })
	var sides lists.Groups[string, string] // their names, by the flags that they lack
	for i, s := range c.Sides {
		if len(s.Dropped) > 0 {
			sides.Add(doc.And(s.Dropped), c.SideName(i))
		}
	}
	compares := len(c.Matched) > 1 && c.Matched[1] == "compare" // A file must not recommend another command.
	if saved < 0 || len(sides) == 0 || !compares {
		return "", nil
	}
	sentences := lists.Map(sides, func(g lists.Group[string, string]) string {
		return fmt.Sprintf("%s ran with %s, but %s did not.", c.SideName(saved), g.Key, doc.And(g.Values))
	})
	return wording.Sentences(sentences...), doc.Facts{{Label: "To match", Tone: doc.Doubt, Items: c.Matched, Command: true}}
}
