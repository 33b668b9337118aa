//go:build !js

package cmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/lists"
)

// reporting holds the flags of the report command.
type reporting struct {
	*invocation
	html    string // the file to write; - = stdout, "" = tables
	store   string // directory where results go by their IDs; "" = CONSBENCH_STORE, or results
	metrics []string
	open    bool
	play    bool
	out     output // how tables look
}

func (p program) reportCommand() command {
	k := &reporting{out: output{hasCharts: true}}
	return command{
		use: "report FILE... [flags]", short: "show saved results as tables or as an HTML page with charts",
		about: reportAbout, examples: reportExamples, ending: reportEnding,
		completeArgs: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return []string{"json"}, cobra.ShellCompDirectiveFilterFileExt
		},
		settings: config.Settings{
			fileSetting(&k.html, "html", "report.html", "write an HTML report to this file (- for standard output)"),
			k.out.svgSetting(),
			{
				Name: "metrics", FlagOnly: true,
				Help: "metrics to show in the tables and charts of a sweep",
				Kind: "names", Example: "commit.p99,messages/commit",
				Var: &k.metrics,
			},
			{
				Name: "store", FlagOnly: true,
				Help: "directory in which to look up result IDs",
				Kind: "dir", Example: "results", DefaultHelp: defaultStore,
				Var: &k.store,
			},
			switchSetting(&k.open, "open", "open the HTML report in a browser"),
			switchSetting(&k.play, "play",
				"also write an HTML page that replays the run step by step (such as report.play.html). In the report, each outage, slow response and failed check then has a link to that page"),
			verboseSetting(&k.out.detailed, "show the details that the command which wrote the file shows with --verbose"),
			k.out.textFormatSetting(),
			k.out.colorSetting(),
			k.out.plotSetting(),
			switchSetting(&k.out.quiet, "quiet", "do not print the names of written files"),
		},
		run: func(c *invocation) error {
			k.invocation = c
			if err := k.check(c.args); err != nil {
				return err
			}
			return k.run()
		},
	}
}

const reportAbout = `Show results that were saved with -o by run, advise, compare, elections, sweep
or gate. By default, report prints the same tables as the original command. With
--html it writes one self-contained page with charts, in which runs from several
files are overlaid. With --svg it writes the main chart of that page.

FILE is a result file, - for standard input, or the ID or path of a result in
the store (see consbench history).`

const reportExamples = `  consbench report result.json
  consbench report result.json --html report.html --open
  consbench report result.json --html report.html --play --open
  consbench report sweep.json --metrics commit.p99 --svg chart.svg
  consbench report before.json after.json --html both.html
  consbench report 3fa9c1d2 --store results --html report.html
  consbench run -p raft,paxos -o - | consbench report - --html - >report.html`

const reportEnding = `
The HTML report loads nothing from the network. --html overwrites an existing
file only if it is an HTML page.
Exit status: 0 success, 1 a file cannot be read or written, 2 usage error.
`

// check reports all that is wrong with the command line.
func (k *reporting) check(args []string) error {
	var errs flagErrors
	errs.addIf(k.IsSet("html") && k.html == "", "html", "needs a file name, such as report.html")
	errs.addIf(k.open && (k.html == "" || k.html == "-"), "open", "needs an HTML report to open; add --html report.html")
	errs.addIf(k.play && (k.html == "" || k.html == "-"), "play", "needs an HTML report to link from; add --html report.html")
	errs.addIf(k.IsSet("format") && (k.html != "" || k.out.svg != ""), "format",
		"applies to the printed report, which --html and --svg replace; use a separate command")
	errs.addIf(k.IsSet("metrics") && k.out.exports(), "metrics", "does not apply to --format %s, which has all metrics", k.out.format)
	errs.addIf(k.IsSet("store") && k.store == "", "store", "needs a directory, such as results")
	errs = append(errs, k.out.checkSVG(k.Input))
	for _, name := range k.metrics {
		_, err := measure.Find(name)
		errs.addIf(err != nil, "metrics", "%v", err)
	}
	errs = append(errs, readable("report", args)...)
	for _, a := range args {
		if strings.HasSuffix(a, ".html") && k.html == "" {
			errs = append(errs, fmt.Errorf("report: %s is an HTML page; pass a result file as the argument, and name the page with --html", a))
		}
	}
	return k.Check(errs...)
}

// run reads all files, then writes all of the report or nothing.
func (k *reporting) run() error {
	target, err := openOutput("html", k.html, "report.html")
	if err != nil {
		return err
	}
	charts, err := openCharts(k.out.svg)
	if err != nil {
		return err
	}
	paths, errs := k.paths(k.args)
	docs, err := readDocuments(paths, k.stdin)
	if err := errors.Join(append(errs, err)...); err != nil {
		return failed(err)
	}
	if k.out.exports() {
		return k.writeExport(nil, k.out.format, docs, export.Options{})
	}
	files := lists.Map(docs, newResultFile)
	if err := errors.Join(lists.Map(files, k.selectMetrics)...); err != nil {
		return err
	}
	if charts != nil {
		if err := charts.write(files, k.stderr, k.out.quiet); err != nil || k.html == "" {
			return err
		}
	}
	if k.play {
		if err := k.writePlayed(files); err != nil {
			return err
		}
	}
	var out bytes.Buffer
	if k.html == "" {
		for i, f := range files {
			if i > 0 {
				fmt.Fprintln(&out)
			}
			if k.out.format == "markdown" {
				if err := f.WriteMarkdown(&out, f.Name, k.out.detailed); err != nil {
					return failed(err)
				}
				continue
			}
			if len(files) > 1 {
				fmt.Fprintf(&out, "== %s\n\n", doc.Clean(f.Name))
			}
			d := f.Tell(f.Rerun)
			if err := term.Write(&out, d, k.out.terminal(k.stdout)); err != nil {
				return failed(err)
			}
		}
	} else if err := writePage(&out, files); err != nil {
		return failed(err)
	}
	if err := deliver(target, k.stdout, contentOf(out.Bytes())); err != nil || target == nil {
		return err
	}
	if !k.out.quiet {
		say(k.stderr, fmt.Sprintf("wrote %s (%d KiB)", k.html, (out.Len()+1023)/1024))
	}
	if k.open {
		return browse(target.path, k.stderr)
	}
	return nil
}

// selectMetrics makes the reports of a sweep show the metrics of --metrics, with their verdicts.
func (k *reporting) selectMetrics(f *resultFile) error {
	if len(k.metrics) == 0 {
		return nil
	}
	if f.Sweep == nil {
		return fmt.Errorf("--metrics: applies only to sweeps, and %s is %s", f.Name, f.Kind())
	}
	if err := sweep.Select(f.Sweep, finding.MetricsNamed(k.metrics...)); err != nil {
		return fmt.Errorf("--metrics: %s: %w", f.Name, err)
	}
	return nil
}

// writePlayed writes the replay page next to the report and links files to it.
func (k *reporting) writePlayed(files []*resultFile) error {
	p := &playing{invocation: k.invocation, html: strings.TrimSuffix(k.html, filepath.Ext(k.html)) + ".play.html", out: k.out}
	first, err := link(files, filepath.Base(p.html))
	if err != nil {
		return failed(fmt.Errorf("--play: %w", err))
	}
	return p.show(first)
}

// link makes the simulated runs in files link to the replay page, and returns the first of them.
// It returns an error if there is no simulated run.
func link(files []*resultFile, to string) (first played, err error) {
	address := (&url.URL{Path: to}).String() + "#"
	var all []played
	var errs []error
	for _, f := range files {
		w, cfg, err := f.played()
		if err != nil {
			errs = append(errs, err)
			continue
		}
		all = append(all, w)
		f.Play = func(r *result.Run) string {
			own := cfg.Without(r.SkippedSettings)
			own.Protocols, own.Seed = []string{r.Protocol}, r.Seed
			return address + page.Link(config.Arguments(own), 0) + "&around="
		}
	}
	if len(all) == 0 {
		return first, errors.Join(errs...)
	}
	return all[0], nil
}

// paths resolves each argument to a file, either directly or through the store.
func (k *reporting) paths(args []string) (paths []string, errs []error) {
	dir := storeDirectory(k.store)
	var s *store.Store
	var all []store.Entry
	var skipped []store.Skipped
	for _, a := range args {
		_, err := os.Stat(a)
		if a == "-" || err == nil {
			paths = append(paths, a)
			continue
		}
		if s == nil {
			var failure error
			if s, failure = store.Open(dir); failure == nil {
				all, skipped, failure = s.List()
			}
			switch {
			case failure != nil && k.store != "":
				return nil, append(errs, fmt.Errorf("--store: %w", failure))
			case failure != nil: // no store was named, so report the missing file
				s = nil
				errs = append(errs, fmt.Errorf("%s: %w", a, fserr.Cause(err)))
				continue
			}
		}
		e, failure := s.Find(all, a)
		if failure != nil {
			why := failure.Error()
			for _, d := range skipped {
				if d.Path == filepath.ToSlash(a) || d.Path == filepath.ToSlash(a)+".json" {
					why = filepath.Join(dir, d.Path) + " " + d.Why
				}
			}
			errs = append(errs, fmt.Errorf("%s: no such file, and %s", a, why))
			continue
		}
		path := s.Where(e)
		if slices.ContainsFunc(paths, func(p string) bool { return p != "-" && sameFile(p, path) }) {
			errs = append(errs, fmt.Errorf("%s is %s, which was already given", a, path))
			continue
		}
		paths = append(paths, path)
	}
	return paths, errs
}

func readReport(name string, stdin io.Reader) (*resultFile, error) {
	d, err := readDocument(name, stdin)
	if err != nil {
		return nil, err
	}
	return newResultFile(d), nil
}

// openers are the commands that show a file in a browser, by system.
var openers = map[string][]string{
	"darwin": {"open"}, "windows": {"rundll32", "url.dll,FileProtocolHandler"},
}

// browse opens a page in a browser, and says so where there is none.
func browse(path string, stderr io.Writer) error {
	command, ok := openers[runtime.GOOS]
	if !ok {
		command = []string{"xdg-open"}
	}
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	program, err := exec.LookPath(command[0])
	if err != nil {
		return failed(fmt.Errorf("--open: %s is not installed: open %s in a browser yourself", command[0], path))
	}
	c := exec.Command(program, append(command[1:], path)...)
	c.Stderr = stderr
	if err := c.Run(); err != nil {
		return failed(fmt.Errorf("--open: %s: %w: open %s in a browser yourself", command[0], err, path))
	}
	return nil
}
