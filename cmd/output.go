//go:build !js

package cmd

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// output is where and how the result of a command is shown.
type output struct {
	path   string // -o; "-" = stdout, "" = nowhere
	html   string // --html; "-" = stdout, "" = no page
	svg    string // --svg; "" = no charts
	store  string // directory of results; "" = as the environment says, or none
	format string
	color  string
	plot   string
	quiet  bool

	detailed bool // --verbose or --all

	exportFiles []*exportFile

	cpuProfile, memProfile string

	// Properties of the command.
	saves     string // in the help of --output; "" = the result
	hasPlots  bool   // tables have plots
	hasCharts bool   // the command has --svg
	isModel   bool   // the output is a cost model, which the store does not accept
	isText    bool   // the output is streamed text, with no result file or table
}

var (
	formats    = []string{"table", "json", "markdown"}
	colorModes = []string{"auto", "always", "never"}
	plotModes  = []string{"auto", "unicode", "ascii", "none"}
)

// settings are the flags of output.
func (o *output) settings() (all config.Settings) {
	if !o.isText {
		all = append(all,
			config.Setting{
				Name: "output", Short: "o", Help: "save " + cmp.Or(o.saves, "the result") + " to this file (- for standard output)",
				Kind: "file", Example: "result.json", Writes: true, Var: &o.path,
			},
			config.Setting{
				Name: "html", Help: "also write an HTML report to this file (- for standard output, instead of the text report). An existing file is overwritten only if it is an HTML page",
				Kind: "file", Example: "report.html", Writes: true, Var: &o.html,
			},
			config.Setting{
				Name: "store", Help: "add the result to this directory for consbench history",
				Kind: "dir", Example: "results", Hidden: o.isModel, Var: &o.store,
			},
			o.formatSetting(), o.colorSetting(),
		)
	}
	all = append(all,
		config.Setting{Name: "quiet", Help: "do not print progress", Var: &o.quiet},
		config.Setting{Name: "cpuprofile", Example: "cpuprofile.out", Hidden: true, Writes: true, Var: &o.cpuProfile},
		config.Setting{Name: "memprofile", Example: "memprofile.out", Hidden: true, Writes: true, Var: &o.memProfile},
	)
	if o.hasCharts {
		all = append(all, o.svgSetting())
	}
	if o.hasPlots {
		all = append(all, o.plotSetting())
	}
	return all.With(func(s *config.Setting) { s.Group, s.FlagOnly, s.Aside = "Output", true, true })
}

// The following settings control the appearance of a report. Commands that print stored results
// use them too.

func (o *output) formatSetting() config.Setting {
	o.format = "table"
	return config.Setting{
		Name: "format", FlagOnly: true, Help: "format of standard output; markdown is a summary for a pull request",
		Kind: "table|json|markdown", Example: "json", Default: "table", Choices: formats, Var: &o.format,
	}
}

// exportFormats lists the formats of export that --format also accepts, by command. Those of a command that shows
// saved results depend on the file.
var exportFormats = map[string][]string{
	"run":       export.FormatsOf(export.Result),
	"compare":   export.FormatsOf(export.Comparison),
	"elections": export.FormatsOf(export.Elections),
	"sweep":     export.FormatsOf(export.Sweep),
	"gate":      export.FormatsOf(export.Verdict),
	"report":    export.Formats(),
	"show":      export.Formats(),
}

// withExportFormats returns a copy of the settings of a command in which --format accepts its [exportFormats].
func withExportFormats(settings config.Settings, command string) config.Settings {
	added := lists.Filter(exportFormats[command], isExportFormat)
	return settings.With(func(s *config.Setting) {
		if s.Name == "format" && len(added) > 0 {
			s.Choices = slices.Concat(s.Choices, added)
			s.Help += ". These formats of consbench export also work: " + strings.Join(added, ", ")
		}
	})
}

// isExportFormat reports whether a format is one that only export defines.
func isExportFormat(format string) bool {
	return slices.Contains(export.Formats(), format) && !slices.Contains(formats, format)
}

// exports reports whether --format asks for the output of export.
func (o *output) exports() bool { return isExportFormat(o.format) }

// textFormatSetting is --format for a command that has no JSON output.
func (o *output) textFormatSetting() config.Setting {
	s := o.formatSetting()
	s.Kind, s.Example, s.Choices = "table|markdown", "markdown", []string{"table", "markdown"}
	s.Group, s.Aside = "Output", true
	return s
}

func (o *output) colorSetting() config.Setting {
	o.color = "auto"
	return config.Setting{
		Name: "color", FlagOnly: true, Help: "when to use color; auto respects NO_COLOR, CLICOLOR and CLICOLOR_FORCE",
		Kind: "auto|always|never", Example: "never", Default: "auto", Choices: colorModes, Var: &o.color,
	}
}

func (o *output) plotSetting() config.Setting {
	o.plot = "auto"
	return config.Setting{
		Name: "plot", FlagOnly: true, Help: "which plots to draw. \"auto\" omits the plots that repeat a table. \"unicode\" and \"ascii\" draw them too, with that character set. --verbose has further plots",
		Kind: "auto|unicode|ascii|none", Example: "ascii", Default: "auto", Choices: plotModes, Var: &o.plot,
	}
}

// check reports what is wrong with the flags of output.
func (o *output) check(in *config.Input) error {
	o.detailed = in.Text("verbose") == "true" || in.Text("all") == "true"
	switch {
	case in.IsSet("output") && o.path == "":
		return wrongFlag("output", "needs a file name, such as result.json")
	case strings.HasPrefix(o.path, "csv="):
		return wrongFlag("output", "always saves JSON; for CSV, redirect the output of --format csv to your file")
	case in.IsSet("store") && o.isModel:
		return wrongFlag("store", "accepts only benchmark results; use -o to save this output")
	case in.IsSet("store") && o.store == "":
		return wrongFlag("store", "needs a directory, such as results")
	case in.IsSet("html") && o.html == "":
		return wrongFlag("html", "needs a file name, such as report.html")
	case o.html == "-" && (o.path == "-" || in.IsSet("format")):
		return wrongFlag("html", "the HTML report cannot share standard output with --format or --output -; name a file, such as report.html")
	case o.path == "-" && in.IsSet("format") && o.format != "json":
		return wrongFlag("output", "the JSON result and --format %s cannot both go to standard output; name a file, such as result.json", o.format)
	case o.path == "-":
		o.format = "json"
	}
	return cmp.Or(checkOwnFile(in, "html", o.html), o.checkExportFiles(in), o.checkSVG(in))
}

// checkOwnFile returns an error if another flag writes to path too, which is the value of flag. path may be empty.
func checkOwnFile(in *config.Input, flag, path string) error {
	for _, a := range in.Written() {
		if a.Name != flag && path != "" && samePath(a.Value, path) {
			return wrongFlag(flag, "is the same file as --%s; choose another name, such as %s",
				a.Name, in.Settings.Find(flag).Example)
		}
	}
	return nil
}

// samePath reports whether two paths name the same file, which need not exist yet.
func samePath(a, b string) bool {
	return sameFile(a, b) || filepath.Base(a) == filepath.Base(b) && sameFile(filepath.Dir(a), filepath.Dir(b))
}

// terminal returns the options for rendering a document on w.
func (o *output) terminal(w io.Writer) term.Options {
	t := term.Options{Width: width(w), Color: colored(o.color, w, os.Getenv), Verbose: o.detailed}
	t.Plots, t.Unicode = plots(o.plot, w, os.Getenv)
	return t
}

// print writes a result to standard output, as JSON or as its report.
func (o *output) print(stdout io.Writer, file any, report *doc.Document) error {
	if o.format == "json" {
		return wrote(result.Write(stdout, file))
	}
	if o.format == "markdown" {
		var details []doc.Section
		if o.detailed {
			details = report.Details()
		}
		return wrote(web.Markdown(stdout, markdownName, report, details...))
	}
	return wrote(term.Write(stdout, report, o.terminal(stdout)))
}

// markdownName starts the heading of a report in Markdown that does not come from a file.
const markdownName = "consbench"

// write prints a document with the default appearance.
func write(w io.Writer, d *doc.Document) error { return new(output).print(w, nil, d) }

// wrote wraps an error from writing to standard output.
func wrote(err error) error {
	if isClosedPipe(err) {
		return errClosedPipe
	}
	if err != nil {
		return failed(fmt.Errorf("standard output: %w", err))
	}
	return nil
}

// printText writes text to standard output.
func printText(stdout io.Writer, text string) error {
	_, err := io.WriteString(stdout, text)
	return wrote(err)
}
