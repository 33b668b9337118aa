package content

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// detailLabels are the labels of the facts that only repeat or explain the figures, or that a summary gets separately.
// It keeps all others, so that it cannot lose a new caveat.
var detailLabels = []string{"Gain", "Loss", "Added cost", "Saved cost", "Time", "Details", "Floors", " never", "Conditions"}

// Summary reduces a report to what belongs in a pull request: its answer, one table, its caveats and conditions, and
// its commands. The table is that of the key figures, or else the first one. conditions are those that d lacks.
func Summary(d *doc.Document, conditions doc.Facts) *doc.Document {
	var s doc.Section
	var facts doc.Facts
	hasTable := d.Keys != nil
	if hasTable {
		s.Add(doc.Note(d.Keys.Title))
	}
	keepsNotes := true // A note is about the block before it.
	for _, block := range d.Blocks() {
		switch b := block.(type) {
		case *doc.Table:
			if keepsNotes = !hasTable; keepsNotes {
				s.Add(b)
			}
			hasTable = true
		case *doc.Figure:
			keepsNotes = false
		case doc.Note:
			if keepsNotes {
				s.Add(b)
			}
		case doc.Facts:
			isAlarm := func(f doc.Fact) bool { return f.Alarm }
			s.Add(doc.Facts(lists.Filter(b, isAlarm)))
			facts = append(facts, slices.DeleteFunc(withoutDetails(b), isAlarm)...)
			keepsNotes = true
		default:
			s.Add(b)
		}
	}
	commands := lists.Filter(facts, func(f doc.Fact) bool { return f.Command })
	s.Add(slices.Concat(conditions, slices.DeleteFunc(facts, func(f doc.Fact) bool { return f.Command }), commands))
	return &doc.Document{Kind: d.Kind, Title: d.Title, Keys: d.Keys, Sections: []doc.Section{s}}
}

// withoutDetails removes the facts with one of the [detailLabels], and those without a label that continue them.
func withoutDetails(facts doc.Facts) doc.Facts {
	label := ""
	return lists.Filter(facts, func(f doc.Fact) bool {
		label = cmp.Or(f.Label, label)
		return !slices.Contains(detailLabels, label)
	})
}
