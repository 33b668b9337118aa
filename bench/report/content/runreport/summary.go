package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
)

// Summary returns the [content.Summary] of the runs in a file.
func Summary(file RunFile) (*doc.Document, error) {
	files := []RunFile{file}
	d, err := Runs(files)
	if err != nil {
		return nil, err
	}
	f, runs := &files[0], nameRuns(files)
	setup := conditions(f, false)
	top := d.Sections[0]
	top.Blocks = slices.DeleteFunc(top.Blocks, func(b doc.Block) bool { return b == doc.Note(setup) })
	top.Add(sideBySide(runs)) // Too many runs have no key figures.
	if slices.ContainsFunc(runs, namedRun.isDrill) {
		top.Add(drillTable(runs), warningsOfRuns(runs, affectsFigures))
	}
	top.Add(omissions(runs))
	top.Add(briefExpectations(f.File)...)
	if f.config.Network != config.NetworkSim { // The machine does not affect a simulation.
		top.Add(wording.Machine(&f.Environment))
	}
	top.Add(doc.Command("Rerun", f.Rerun))
	d.Sections = []doc.Section{top}
	return content.Summary(d, wording.Conditions(setup, &f.config)), nil
}
