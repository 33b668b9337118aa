package export

import (
	"cmp"
	"io"
	"strings"

	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/advicereport"
	"github.com/consbench/consbench/bench/report/content/comparereport"
	"github.com/consbench/consbench/bench/report/content/electionreport"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/report/content/sweepreport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/result"
)

// Tell returns the report that the command which wrote the file printed. rerun is the command that
// repeats it, or nil. If verbose is set, it is the report of that command with --verbose.
func (d *Document) Tell(rerun []string, verbose bool) (*doc.Document, error) {
	switch d.Kind() {
	case Comparison:
		return comparereport.Comparison(cmp.Or(d.Judged, d.Comparison), comparereport.DetailOf(verbose, false), rerun), nil
	case Elections:
		return electionreport.Elections(d.Elections, rerun), nil
	case Sweep:
		return sweepreport.Sweep(d.Sweep, nil, verbose, rerun)
	case Verdict:
		return gatereport.Gate(d.Gate, verbose), nil
	case Advice:
		advice := *d.Advice
		if rerun != nil {
			advice.Rerun = rerun
		}
		return advicereport.Advice(&advice, verbose), nil
	}
	if verbose {
		return runreport.Run(d.Result, rerun)
	}
	return runreport.Brief(d.Result, rerun)
}

// TellInFull is like [Document.Tell], but adds folded sections with the details that terminal reports
// omit, and shows runs side by side.
func (d *Document) TellInFull(rerun []string) (*doc.Document, error) {
	switch d.Kind() {
	case Comparison:
		if len(d.Comparison.Scenarios) > 0 {
			break // its verbose report has a folded section for each scenario
		}
		return comparereport.Page(cmp.Or(d.Judged, d.Comparison), rerun), nil
	case Result:
		return runreport.Runs([]runreport.RunFile{{Name: d.Name, File: d.Result, Rerun: rerun}})
	case Verdict:
		return gateInFull(d.Gate, rerun, true), nil
	}
	return d.Tell(rerun, true)
}

// gateInFull returns the report of a gate with its folded sections; see [gatereport.InFull].
func gateInFull(g *result.Gate, rerun []string, everyRow bool) *doc.Document {
	report := gatereport.Gate(g, false)
	report.Sections = append(report.Sections, gatereport.InFull(g, everyRow)...)
	report.Sections = append(report.Sections, content.MeasuredOn(&g.Environment, rerun))
	return report
}

// tellInMarkdown is like [Document.TellInFull], but only counts the rows of a gate that passed.
func (d *Document) tellInMarkdown() (*doc.Document, error) {
	if d.Kind() == Verdict {
		return gateInFull(d.Gate, nil, false), nil
	}
	return d.TellInFull(nil)
}

// writeMarkdown writes documents that GitHub renders.
func writeMarkdown(o *output, docs []Document, _ Options) error {
	for i := range docs {
		if i > 0 {
			o.print("\n")
		}
		if err := markdown(o, &docs[i]); err != nil {
			return err
		}
	}
	return nil
}

func markdown(w io.Writer, d *Document) error {
	report, err := d.tellInMarkdown()
	if err != nil {
		return err
	}
	if names := nameSection(d); len(names.Blocks) > 0 {
		report.Sections = append(report.Sections, names)
	}
	return web.Markdown(w, d.Name, report)
}

// Markdown shows the verdict of a gate for a job summary or a pull request.
func Markdown(g *result.Gate) string {
	var b strings.Builder
	if err := markdown(&b, &Document{Name: "consbench", Gate: g}); err != nil {
		panic("export: " + err.Error()) // gates have no configuration that could be wrong, and writes go to memory
	}
	return b.String()
}
