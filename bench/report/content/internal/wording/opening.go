package wording

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// Opening returns the first section of a report: the finding, followed by the caveat that limits it.
// Either may be empty.
func Opening(finding, caveat string) (s doc.Section) {
	s.Add(doc.Finding(finding), doc.Text(caveat))
	return s
}

// AfterOpening moves the findings of d to its start, each with the caveats and facts that follow it, and inserts s
// below them.
func AfterOpening(d *doc.Document, s doc.Section) *doc.Document {
	var top doc.Section
	for i := range d.Sections {
		var rest []doc.Block
		moving := false
		for _, b := range d.Sections[i].Blocks {
			_, isFinding := b.(doc.Finding)
			_, isText := b.(doc.Text)
			_, isFacts := b.(doc.Facts)
			moving = isFinding || (moving && (isText || isFacts))
			if moving {
				top.Add(b)
			} else {
				rest = append(rest, b)
			}
		}
		d.Sections[i].Blocks = rest
	}
	d.Sections = slices.Insert(d.Sections, 0, top, s)
	return d
}

// Sentences joins the texts that are not empty into a paragraph.
func Sentences(texts ...string) string {
	return strings.Join(lists.Filter(texts, func(s string) bool { return s != "" }), " ")
}
