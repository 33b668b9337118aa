//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/lists"
)

// pictureExtensions are those of formats that users may expect a chart in.
var pictureExtensions = []string{".png", ".pdf", ".jpg", ".jpeg", ".eps"}

func (o *output) svgSetting() config.Setting {
	return config.Setting{
		Name: "svg", FlagOnly: true,
		Help: "write the main chart to this SVG file. A directory, such as charts/, gets all charts. An existing file is overwritten only if it is an SVG file",
		Kind: "file", Example: "chart.svg", Var: &o.svg,
	}
}

// checkSVG reports what is wrong with the value of --svg.
func (o *output) checkSVG(in *config.Input) error {
	if !o.hasCharts || !in.IsSet("svg") {
		return nil
	}
	var errs flagErrors
	errs.addIf(o.svg == "" || o.svg == "-", "svg", "needs a file name, such as chart.svg, or a directory, such as charts/")
	if extension := filepath.Ext(o.svg); slices.Contains(pictureExtensions, strings.ToLower(extension)) {
		errs.addIf(true, "svg", "writes only SVG; use --svg %s, and convert the file with a program such as rsvg-convert",
			config.Quote(strings.TrimSuffix(o.svg, extension)+".svg"))
	}
	return errors.Join(append(errs, checkOwnFile(in, "svg", o.svg))...)
}

// chartTarget is the destination of --svg: a file for the main chart, or a directory for all charts.
type chartTarget struct {
	path string
	file *target // nil for a directory
}

// openCharts checks that charts can be written to path, and creates it if it ends in a separator. It returns nil
// if path is empty.
func openCharts(path string) (*chartTarget, error) {
	if path == "" {
		return nil, nil
	}
	if os.IsPathSeparator(path[len(path)-1]) {
		if err := os.MkdirAll(path, 0o777); err != nil {
			return nil, failedFlag("svg", fmt.Errorf("%s: %w", path, fserr.Cause(err)))
		}
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		_, err := openTarget(filepath.Join(path, "chart.svg"))
		return &chartTarget{path: path}, failedFlag("svg", err)
	}
	file, err := openOutput("svg", path, "chart.svg")
	return &chartTarget{path, file}, err
}

// write writes the charts of files, and names what it wrote unless quiet is set.
func (t *chartTarget) write(files []*resultFile, stderr io.Writer, quiet bool) error {
	documents := pageDocuments(files)
	var err error
	charts := lists.FlatMap(documents, chartsOf)
	written := t.path
	switch {
	case len(charts) == 0:
		return failedFlag("svg", errors.New("the result has no chart, because it has too few values"))
	case t.file != nil && len(documents) > 1:
		return failedFlag("svg", errors.New("only runs can share a chart; name a directory, such as charts/"))
	case t.file != nil:
		err = deliver(t.file, nil, contentOf(charts[0].SVG))
	default:
		written = doc.Plural(len(charts), "chart") + " to " + t.path
		err = t.writeAll(charts)
	}
	if err == nil && !quiet {
		say(stderr, "wrote "+written)
	}
	return err
}

// The labels of facts that matter to charts, in lower case.
var (
	invalidLabels = []string{"invalid", "incorrect", "undecided", "failed", "aborted", "interrupted"}
	remarkLabels  = []string{"model", "partial", "scaled"} // caveats that are not findings about the runs
)

// chartsOf returns the charts of d. They are shown without their report, so they repeat its machine, its invalid
// runs and the caveats of its answer.
func chartsOf(d *doc.Document) []web.Chart {
	var invalid, caveats []string
	for i, s := range d.Sections {
		isAnswer := i == 0 || s.Name == "" && s.Title == ""
		var first doc.Fact // A fact without a label continues the last one with a label.
		for _, f := range factsOfPage(&s) {
			if f.Label != "" {
				first = f
			}
			text := strings.TrimPrefix(f.Label+": "+f.Text(), ": ")
			switch label := strings.ToLower(f.Label); {
			case f.Alarm:
			case label == "machine":
				d.Conditions = append(d.Conditions, text)
			case slices.Contains(invalidLabels, label):
				invalid = append(invalid, text)
			case !isAnswer || first.Tone != doc.Doubt && f.Tone != doc.Doubt:
			case slices.Contains(remarkLabels, strings.ToLower(first.Label)):
				d.Remarks = append(d.Remarks, text)
			default:
				caveats = append(caveats, text)
			}
		}
	}
	d.Conditions = lists.Unique(d.Conditions)
	d.Warnings = lists.Unique(slices.Concat(invalid, caveats))
	return web.Charts(d)
}

// factsOfPage returns the facts that a page has in a section, without the longer forms that it folds.
func factsOfPage(s *doc.Section) doc.Facts {
	main, verbose := s.Split(doc.Page)
	facts := slices.Concat(doc.Only[doc.Facts](main)...)
	labels := lists.Map(facts, func(f doc.Fact) string { return f.Label })
	folded := slices.Concat(doc.Only[doc.Facts](verbose)...)
	return append(facts, lists.Filter(folded, func(f doc.Fact) bool { return !slices.Contains(labels, f.Label) })...)
}

// longestStem keeps the names of charts within the limits of file systems.
const longestStem = 100

var notInFileName = regexp.MustCompile(`[^a-z0-9]+`)

// writeAll writes each chart to a file in the directory that is named after its title.
func (t *chartTarget) writeAll(charts []web.Chart) error {
	var errs []error
	taken := map[string]bool{}
	for _, chart := range charts {
		stem := strings.Trim(notInFileName.ReplaceAllString(strings.ToLower(chart.Name), "-"), "-")
		stem = stem[:min(len(stem), longestStem)]
		name := stem
		for n := 2; taken[name]; n++ {
			name = stem + "-" + strconv.Itoa(n)
		}
		taken[name] = true
		file := targetAt("svg", filepath.Join(t.path, name+".svg"))
		errs = append(errs, deliver(file, nil, contentOf(chart.SVG)))
	}
	return errors.Join(errs...)
}

// saveCharts writes the charts of an outcome to the destination of --svg.
func (ex *execution) saveCharts(o *outcome, out *output) error {
	if ex.charts == nil {
		return nil
	}
	return ex.charts.write([]*resultFile{o.resultFile(out)}, ex.stderr, out.quiet)
}
