package sweepreport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Diff returns a report that compares two sweeps point by point.
func Diff(d *result.SweepDiff) *doc.Document {
	f := finding.OfSweepDiff(d)
	text := whyUnranked(f)
	if !d.Exact {
		text = "These live sweeps ran at different times, so nothing is ranked. To test a difference, give consbench compare two configurations."
	}
	var notes []string
	facts := doc.Facts(lists.Map(d.Options, wording.Different))
	for i := range d.Curves {
		facts = append(facts, curveRemarks(&d.Curves[i])...)
	}
	for k, names := range d.OnlyCurve {
		facts.Add("Only in "+result.Letter(k), doc.List(names...))
	}
	if d.Redefined {
		notes = append(notes, "The sweeps were recorded with different versions of the metric definitions, so their knees, overloads and search results may differ for that reason alone. Run the older sweep again.")
	}
	r := ranking(f, text)
	r.Before, r.Facts, r.Notes = notCompared(d), facts, sweepNotes(f, notes...)
	r.Table = []doc.Block{diffTable(d, f), sweepLegend(f, d.Exact)}
	return &doc.Document{Title: "Sweeps over " + d.Setting, Sections: []doc.Section{r.Section()}}
}

// notCompared returns a sentence that names the curves and points that only one sweep has, or "" if there are none.
func notCompared(d *result.SweepDiff) string {
	omitted := slices.Concat(d.OnlyCurve[0], d.OnlyCurve[1])
	for _, c := range d.Curves {
		for _, value := range slices.Concat(c.Only[0], c.Only[1]) {
			omitted = append(omitted, c.Curve+" at "+d.Setting+" "+value)
		}
	}
	switch len(omitted) {
	case 0:
		return ""
	case 1:
		return omitted[0] + " was not compared, because only one sweep has results for it."
	}
	return wording.FirstFew(omitted) + " were not compared, because only one sweep has results for them."
}

// diffTable returns the table of both sweeps. A figure without a verdict shows its change.
func diffTable(d *result.SweepDiff, f *finding.Sweep) *doc.Table {
	redefined := map[string]string{}
	for _, c := range d.Curves {
		for _, p := range c.Points {
			redefined[c.Curve+" "+p.Value] = p.Redefined
		}
	}
	layout := sweepLayout(f, d.Setting, !d.Exact)
	layout.Amend = func(r finding.Row, side int, cell *doc.Cell) {
		switch a, b := r.Cells[0], r.Cells[1]; {
		case side == 0 || b.Line != nil:
		case slices.Contains(strings.Split(redefined[r.Setting], ","), r.Metric.Name):
			cell.Note = result.Redefined
		case !a.Known || !b.Known:
			cell.Note = result.LacksSamples
		case a.Value > 0 && !a.AtLeast && !b.AtLeast:
			cell.Note = doc.Change.Format(b.Value/a.Value - 1)
		}
	}
	return layout.Table(f.Sides, f.Rows)
}

// DiffOfFiles is like [Diff], and also names the files of the two sweeps.
func DiffOfFiles(d *result.SweepDiff, paths [2]string) *doc.Document {
	var files doc.Section
	files.Add(doc.Facts{{Label: "A", Items: paths[:1], Path: true}, {Label: "B", Items: paths[1:], Path: true}})
	report := Diff(d)
	report.Sections = append(report.Sections, files)
	return report
}

// curveRemarks gives the knee or search result of a curve in both sweeps, and the values that only one
// sweep has.
func curveRemarks(c *result.SweepCurveDiff) (out doc.Facts) {
	pair := func(label string, v [2]string) {
		out.Add(label, c.Curve+": A "+cmp.Or(v[0], "none")+", B "+cmp.Or(v[1], "none"))
	}
	if c.Found != nil {
		pair("Found", *c.Found)
	} else if c.Knee != [2]string{} {
		pair("Knee", c.Knee)
	}
	if c.Overload != [2]string{} {
		pair("Overload", c.Overload)
	}
	for k, values := range c.Only {
		if len(values) > 0 {
			out.Add("Only in "+result.Letter(k), c.Curve+": "+doc.List(values...))
		}
	}
	return out
}
