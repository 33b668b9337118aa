package web

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/figure"
	"github.com/consbench/consbench/bench/support/lists"
)

// Chart is a chart of a document as an SVG file that can be used on its own.
type Chart struct {
	Name string // the words from which the name of its file is made
	SVG  []byte
}

// Charts returns the charts of d in the order of its page, so that the main chart is the first. Each has its
// title, its key, and the alarms, problems, warnings and conditions of d. Advice is only in its description.
func Charts(d *doc.Document) (charts []Chart) {
	d.Clean()
	a := new(maker).article(d)
	blocks := a.Blocks
	for _, s := range a.Sections {
		blocks = append(blocks, s.Blocks...)
	}
	texts := figure.Texts{
		Alarms:     slices.Concat(a.Alarms, lists.Map(d.Problems, firstStatement)),
		Warnings:   lists.Map(d.Warnings, firstStatement),
		Conditions: d.Conditions,
	}
	for _, b := range blocks {
		if f := b.Figure; f != nil {
			texts.Key = cmp.Or(f.key, f.Caption)
			texts.Description = slices.Concat([]string{f.Caption}, a.Alarms, d.Problems, d.Warnings, d.Conditions, d.Remarks)
			charts = append(charts, Chart{cmp.Or(f.file, f.Title), svgFile(f.Standalone(texts))})
		}
	}
	return charts
}

// elaboration matches the start of a second sentence, or of a clause that gives advice.
var elaboration = regexp.MustCompile(`\. [A-Z]|[;:] (add|use|set|see|try|pass|raise|lower) `)

// firstStatement returns a warning without the explanation and the advice that follow it.
func firstStatement(text string) string { return elaboration.Split(text, 2)[0] }
