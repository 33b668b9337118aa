//go:build !js

package cmd

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/lists"
)

// exporting holds the flags of the export command.
type exporting struct {
	*invocation
	format string
	data   export.Options
	path   string // -o; "" and "-" = stdout
}

func (p program) exportCommand() command {
	k := &exporting{}
	return command{
		use: "export --to FORMAT FILE... [flags]", short: "convert results to CSV, JUnit, benchstat and other formats",
		about: exportAbout, examples: exportExamples, ending: exportEnding,
		intro:        listFormats,
		completeArgs: completeFiles,
		settings: config.Settings{
			{
				Name: "to", FlagOnly: true,
				Help: "output format: " + strings.Join(export.Formats(), ", "),
				Kind: "format", Example: "csv", Choices: export.Formats(),
				Var: &k.format,
			},
			switchSetting(&k.data.Series, "series", "export the time series of each run instead of its metrics (csv and jsonl only)"),
			switchSetting(&k.data.Histograms, "histograms",
				"export the buckets of each latency histogram, with their cumulative share (csv and jsonl only)"),
			switchSetting(&k.data.Samples, "samples", "export each trial that elections --samples saved (csv and jsonl only)"),
			{
				Name: "output", Short: "o", FlagOnly: true,
				Help: "write to this file (- for standard output)",
				Kind: "file", Example: "result.csv", Writes: true,
				Var: &k.path,
			},
		},
		run: func(c *invocation) error {
			k.invocation = c
			if err := k.check(); err != nil {
				return err
			}
			return k.run()
		},
	}
}

func completeFiles(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return nil, cobra.ShellCompDirectiveDefault
}

const exportAbout = `Convert result files to formats that other programs read. The input files are
those saved with -o by run, compare, gate, elections and sweep. Use - as FILE to
read standard input.`

const exportExamples = `  consbench export --to csv result.json -o result.csv
  consbench export --to csv --series result.json | head
  consbench export --to csv --histograms result.json -o buckets.csv
  consbench export --to gobench old.json >old.txt   # for benchstat
  consbench export --to junit gate.json -o junit.xml
  consbench export --to markdown results/*.json >>"$GITHUB_STEP_SUMMARY"`

func listFormats(width int) string {
	formats := lists.Map(export.Formats(), func(name string) [2]string { return [2]string{name, export.About(name)} })
	return nameList("Formats", formats, width)
}

const exportEnding = `
The csv, jsonl, junit and markdown formats include the verdict of each run. The
hlog, hgrm and gobench formats omit runs that are not CORRECT, with a warning.
Exit status: 0 success, 1 a file cannot be read or written, 2 usage error.
`

// check reports all that is wrong with the command line.
func (k *exporting) check() error {
	var errs flagErrors
	errs.addIf(k.format == "", "to", "needs a format: %s", strings.Join(export.Formats(), ", "))
	errs.addIf(k.IsSet("output") && k.path == "", "output", "needs a file name, such as result.csv")
	errs.addIf(k.data.Histograms && k.data.Series, "histograms", "cannot be combined with --series; export them separately")
	errs.addIf(k.data.Samples && (k.data.Series || k.data.Histograms), "samples",
		"cannot be combined with --series or --histograms; export them separately")
	errs = append(errs, readable("export", k.args)...)
	return k.Check(errs...)
}

// readable reports what is wrong with the names of the files that a command reads.
func readable(command string, args []string) (errs []error) {
	if len(args) == 0 {
		errs = append(errs, fmt.Errorf("%s: needs a result file; create one with consbench run -o result.json", command))
	}
	for i, a := range args {
		switch {
		case a == "":
			errs = append(errs, fmt.Errorf("%s: a file name is empty", command))
		case slices.Contains(args[:i], a):
			errs = append(errs, fmt.Errorf("%s: %s is given twice", command, a))
		}
	}
	return errs
}

func sameFile(a, b string) bool {
	x, err := os.Stat(a)
	if err != nil {
		return false
	}
	y, err := os.Stat(b)
	return err == nil && os.SameFile(x, y)
}

// extensions has the usual file name extension of each format that is not named after it.
var extensions = map[string]string{"gobench": "txt", "junit": "xml", "markdown": "md"}

// run reads all files, then writes all of the export or nothing.
func (k *exporting) run() error {
	target, err := openOutput("output", k.path, "result."+cmp.Or(extensions[k.format], k.format))
	if err != nil {
		return err
	}
	docs, err := readDocuments(k.args, k.stdin)
	if err != nil {
		return failed(err)
	}
	return k.writeExport(target, k.format, docs, k.data)
}

// writeExport converts docs, and writes all of the export or nothing. A nil target stands for standard output.
func (p program) writeExport(t *target, format string, docs []export.Document, data export.Options) error {
	docs = lists.Map(docs, func(d export.Document) export.Document { return newResultFile(d).Document })
	if err := export.Check(format, docs, data); err != nil {
		return err
	}
	var out bytes.Buffer
	notes, err := export.Write(&out, format, docs, data)
	if err != nil {
		return failed(err)
	}
	for _, n := range notes {
		say(p.stderr, n)
	}
	return deliver(t, p.stdout, contentOf(out.Bytes()))
}

// exportOutcome prints what export would print for the saved outcome.
func (p program) exportOutcome(o *outcome, out *output) error {
	f := o.resultFile(out)
	if f == nil {
		return wrongFlag("format", "this result cannot be shown as %s; use json", out.format)
	}
	var saved bytes.Buffer // Saving and reading remove secrets and derive some figures.
	if err := result.Write(&saved, o.file); err != nil {
		return failed(err)
	}
	d, err := export.Read(f.Name, &saved)
	if err != nil {
		return failed(err)
	}
	return p.writeExport(nil, out.format, []export.Document{d}, export.Options{})
}

// readDocuments calls [readDocument] for each name, and reports the errors of all of them.
func readDocuments(names []string, stdin io.Reader) ([]export.Document, error) {
	docs, errs := make([]export.Document, len(names)), make([]error, len(names))
	for i, name := range names {
		docs[i], errs[i] = readDocument(name, stdin)
	}
	return docs, errors.Join(errs...)
}

// readDocument reads a file, or standard input if its name is -.
func readDocument(name string, stdin io.Reader) (export.Document, error) {
	if name == "-" {
		return export.Read("standard input", stdin)
	}
	f, err := os.Open(name)
	if err != nil {
		return export.Document{}, fmt.Errorf("%s: %w", name, fserr.Cause(err))
	}
	defer f.Close()
	return export.Read(name, f)
}
