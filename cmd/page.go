//go:build !js

package cmd

import (
	"io"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/result"
)

// resultFile is a loaded result with the command and settings that produced it.
type resultFile struct {
	export.Document
	Settings []content.Setting
	Play     func(*result.Run) string // see runreport.RunFile
}

// newResultFile adds to d its rerun command and, for the result of a run, its settings.
func newResultFile(d export.Document) *resultFile {
	if d.Comparison != nil { // Reports show the verdicts of the current rules, even if an older version saved the file.
		d.Judged = compare.Current(d.Comparison)
	}
	d.Rerun = withoutLostFiles(&d, withPins(&d, rerunOf(&d)))
	if a := d.Advice; a != nil && a.Outages != nil && a.Outages.Rerun != nil {
		a.Outages.Rerun = withTrialPins(a.Outages, a.Outages.Rerun)
	}
	f := &resultFile{Document: d}
	if f.Result == nil {
		return f
	}
	cfg := f.Result.Config.Value()
	changed := config.RerunFlags(cfg)
	for i := range config.RunSettings {
		s := &config.RunSettings[i]
		f.Settings = append(f.Settings, content.Setting{
			Name: "--" + s.Name, Value: s.Value(&cfg).String(), Implied: s.Implied(&cfg),
			Default: !slices.ContainsFunc(changed, func(a config.Flag) bool { return a.Setting == s && !(s.Name == "seed" && a.Value == s.Default) }),
		})
	}
	return f
}

// writePage writes one HTML page for files.
func writePage(w io.Writer, files []*resultFile) error {
	return web.Write(w, pageDocuments(files)...)
}

// pageDocuments returns the documents of a page. All runs share one, and every other result gets its own.
func pageDocuments(files []*resultFile) []*doc.Document {
	var all []*doc.Document
	var runs []runreport.RunFile
	for _, f := range files {
		if f.Result != nil {
			runs = append(runs, runreport.RunFile{Name: f.Name, File: f.Result, Rerun: f.Rerun, Settings: f.Settings, Play: f.Play})
		}
	}
	if len(runs) > 0 {
		all = append(all, runreport.Runs(runs))
	}
	for _, f := range files {
		if f.Result != nil {
			continue
		}
		d := f.Tell(f.Rerun)
		started, environment := f.Origin()
		d.Sections = append(d.Sections, content.Origin(f.Name, started, environment, f.Settings))
		all = append(all, d)
	}
	return all
}

// writePage writes the page that "consbench report --html" would write for the saved outcome. For an
// outcome that report cannot read, such as a cost model, the page shows the text report.
func (o *outcome) writePage(w io.Writer, out *output) error {
	if f := o.resultFile(out); f != nil {
		return writePage(w, []*resultFile{f})
	}
	return web.Write(w, o.document)
}

// resultFile returns the outcome as report would read it from its file, or nil if report cannot read it.
func (o *outcome) resultFile(out *output) *resultFile {
	f := export.Document{Name: "this result"}
	if out.path != "" && out.path != "-" {
		f.Name = out.path
	}
	switch file := o.file.(type) {
	case *result.File:
		f.Result = file
	case *result.Comparison:
		f.Comparison = file
	case *result.Elections:
		f.Elections = file
	case *result.Sweep:
		f.Sweep = file
	case *result.Gate:
		f.Gate = file
	case *result.Advice:
		f.Advice = file
	default:
		return nil
	}
	return newResultFile(f)
}
