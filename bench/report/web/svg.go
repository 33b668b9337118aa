package web

import (
	"html/template"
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
	const frame = "svg { box-sizing: border-box; padding: 1%; overflow: visible; background: var(--paper); font-family: var(--plain); }\n"
	_, err := io.WriteString(w, svgFile(d.Wide, Colors+frame+drawingRules()))
	return err
}

// drawingRules returns the lines of the page's style sheet that apply to the elements of a drawing.
func drawingRules() string {
	var css strings.Builder
	for line := range strings.Lines(rules) {
		if strings.HasPrefix(line, "svg .") || strings.HasPrefix(line, "svg text") {
			css.WriteString(line)
		}
	}
	return css.String()
}

// svgFile adds the namespace and a style sheet to a drawing.
func svgFile(drawing template.HTML, css string) string {
	start, rest, _ := strings.Cut(string(drawing), ">")
	return start + ` xmlns="http://www.w3.org/2000/svg"><style>` + css + "</style>" + rest + "\n"
}
