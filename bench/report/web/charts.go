package web

import (
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// Chart is a chart of a document as an SVG file that can be used on its own.
type Chart struct {
	Title string
	SVG   []byte
}

// Charts returns the charts of d in the order of its page, so that the main chart is the first. Each has its
// title, its caption, and the alarms, problems and conditions of d.
func Charts(d *doc.Document) (charts []Chart) {
	d.Clean()
	a := new(maker).article(d)
	blocks := a.Blocks
	for _, s := range a.Sections {
		blocks = append(blocks, s.Blocks...)
	}
	style := printStyle()
	alarms := slices.Concat(a.Alarms, lists.Map(d.Problems, doc.Clean))
	for _, b := range blocks {
		if f := b.Figure; f != nil {
			drawing := f.Standalone(alarms, slices.Concat([]string{f.Caption}, d.Conditions))
			charts = append(charts, Chart{f.Title, []byte(svgFile(drawing, style))})
		}
	}
	return charts
}

// standaloneRules style the parts of a chart that a page shows as HTML.
const standaloneRules = `svg text { font-family: Helvetica, Arial, sans-serif; }
svg .paper { fill: var(--paper); } svg .heading { font-size: 16px; font-weight: 600; fill: var(--ink); }
svg .alarm { font-weight: 600; fill: var(--bad); }
`

var customProperty = regexp.MustCompile(`(--\w+): ([^;]+);`)

// printStyle returns the style sheet of a chart on white paper. It has the colors of the light theme as plain
// values, because programs other than browsers often lack custom properties.
func printStyle() string {
	light, _, _ := strings.Cut(Colors, "@media")
	values := []string{"var(--paper)", "#fff"}
	for _, property := range customProperty.FindAllStringSubmatch(light, -1) {
		values = append(values, "var("+property[1]+")", property[2])
	}
	return strings.NewReplacer(values...).Replace(drawingRules() + standaloneRules)
}
