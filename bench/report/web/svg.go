package web

import (
	"io"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/figure"
)

// FigureSVG writes f as an SVG file that looks like the figure on a page. A Markdown document can
// show it as an image.
func FigureSVG(w io.Writer, f *doc.Figure) error { return writeSVG(w, figure.Draw(f, "figure")) }

// ChartSVG is like [FigureSVG] for the chart of a table.
func ChartSVG(w io.Writer, t *doc.Table) error {
	return writeSVG(w, figure.Chart([]*doc.Table{t}, "chart"))
}

// writeSVG adds the namespace and the styles that the drawing would otherwise get from its page.
func writeSVG(w io.Writer, d figure.Drawing) error {
	var css strings.Builder
	css.WriteString(Colors + "svg { box-sizing: border-box; padding: 1%; overflow: visible; background: var(--paper); font-family: var(--plain); }\n")
	for line := range strings.Lines(rules) {
		if strings.HasPrefix(line, "svg .") || strings.HasPrefix(line, "svg text") {
			css.WriteString(line)
		}
	}
	start, rest, _ := strings.Cut(string(d.Wide), ">")
	_, err := io.WriteString(w, start+` xmlns="http://www.w3.org/2000/svg"><style>`+css.String()+"</style>"+rest+"\n")
	return err
}
