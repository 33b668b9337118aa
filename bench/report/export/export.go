package export

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Options of an export.
type Options struct {
	// At most one of these is set. Each selects data to export instead of the metrics.
	Series     bool // the time series of runs
	Histograms bool // the buckets of the histograms of runs, or of the sides of a comparison
	Samples    bool // the trials of elections
}

// data returns the name of the data that o selects and the kinds of files that have it, or "" for metrics.
func (o Options) data() (name string, kinds []Kind) {
	switch {
	case o.Series:
		return "time series", []Kind{Result}
	case o.Histograms:
		return "histogram buckets", []Kind{Result, Comparison}
	case o.Samples:
		return "election trials", []Kind{Elections}
	}
	return "", nil
}

// format is one row of the table of formats.
type format struct {
	name   string
	about  string // the description in the help text
	kinds  []Kind // the kinds of files that it supports
	series bool   // can show time series, buckets and trials
	mixed  bool   // takes files of several kinds at once
	write  func(*output, []Document, Options) error
}

var formats = []format{
	{"csv", "one row for each metric. There are separate rows for each run, for each pair of compared sides, for each point of a sweep, and for each configuration in an election result",
		[]Kind{Result, Comparison, Elections, Sweep}, true, false, writeCSV},
	{"jsonl", "the same rows as csv, written as JSON lines. For a result of consbench gate, there is one line for each row of its report",
		[]Kind{Result, Comparison, Verdict, Elections, Sweep}, true, false, writeJSONL},
	{"hlog", "HdrHistogram log of latencies in ns. Each histogram has a tag, such as raft.response. If settings differ from the defaults, they are appended, as in raft.response/network=tcp/nodes=3/batch=8. To read the log, run HistogramLogProcessor with -listtags, then with -tag TAG -i FILE",
		[]Kind{Result}, false, false, writeHlog},
	{"hgrm", "HdrHistogram's table of percentiles for the response time in ms, as wrk2 prints it and HdrHistogram's plotter reads it. Repeated runs are pooled, and each configuration has its own table",
		[]Kind{Result}, false, false, writeHgrm},
	{"gobench", "Go benchmark format for benchstat; for a comparison, use benchstat -col /side",
		[]Kind{Result, Comparison, Elections}, false, false, writeGobench},
	{"junit", "JUnit XML with the checks and thresholds of each run, or the metrics of a gate",
		[]Kind{Result, Verdict}, false, true, writeJUnit},
	{"markdown", "a summary in GitHub-flavored Markdown, with the details folded",
		[]Kind{Result, Comparison, Verdict, Elections, Sweep, Advice}, false, true, writeMarkdown},
}

// Formats returns the names of the formats.
func Formats() []string { return namesOf(formats) }

// FormatsOf returns the names of the formats that support a kind of file.
func FormatsOf(kind Kind) []string {
	return namesOf(lists.Filter(formats, func(f format) bool { return slices.Contains(f.kinds, kind) }))
}

func namesOf(some []format) []string { return lists.Map(some, func(f format) string { return f.name }) }

// About returns the help text of the named format.
func About(name string) string {
	f, _ := find(name)
	return f.about
}

func find(name string) (format, error) {
	if f := lists.Find(formats, func(f format) bool { return f.name == name }); f != nil {
		return *f, nil
	}
	return format{}, fmt.Errorf("%q is not one of %s", name, strings.Join(Formats(), ", "))
}

// Check returns an error if the named format does not support the documents or options, or cannot
// combine the kinds of documents.
func Check(name string, docs []Document, o Options) error {
	f, err := find(name)
	if err != nil {
		return err
	}
	data, kindsWithData := o.data()
	if data != "" && !f.series {
		return fmt.Errorf("the %s format does not support %s; use one of: %s", name, data, list(func(f format) bool { return f.series }))
	}
	var errs []error
	for _, d := range lists.Pointers(docs) {
		switch kind := d.Kind(); {
		case !slices.Contains(f.kinds, kind):
			errs = append(errs, fmt.Errorf("%s is %s, which the %s format does not support; use one of: %s",
				d.Name, kind, name, strings.Join(FormatsOf(kind), ", ")))
		case o.Histograms && kind == Elections:
			errs = append(errs, fmt.Errorf("%s is %s, which has no %s; use --samples to export its trials", d.Name, kind, data))
		case data != "" && !slices.Contains(kindsWithData, kind):
			errs = append(errs, fmt.Errorf("%s is %s, which has no %s", d.Name, kind, data))
		case o.Samples && slices.ContainsFunc(d.Elections.Settings, lacksSamples):
			errs = append(errs, fmt.Errorf("%s has no %s; run consbench elections again with --samples", d.Name, data))
		case !f.mixed && kind != docs[0].Kind():
			errs = append(errs, fmt.Errorf("%s is %s and %s is %s; the %s format cannot mix them, so export them separately",
				docs[0].Name, docs[0].Kind(), d.Name, kind, name))
		}
	}
	return errors.Join(errs...)
}

// list names the formats for which does returns true.
func list(does func(format) bool) string {
	return strings.Join(namesOf(lists.Filter(formats, does)), ", ")
}

// Write writes docs in the named format. The notes explain what was omitted and why. It returns the
// same errors as [Check].
func Write(w io.Writer, name string, docs []Document, o Options) (notes []string, err error) {
	if err := Check(name, docs, o); err != nil {
		return nil, err
	}
	f, _ := find(name)
	var out output
	for i := range docs {
		out.noteUnmeasured(&docs[i])
	}
	if err := f.write(&out, docs, o); err != nil {
		return nil, err
	}
	_, err = out.WriteTo(w)
	return out.notes, err
}

// output buffers an export and its notes, so that a failed export writes nothing.
type output struct {
	bytes.Buffer
	notes []string
}

func (o *output) note(format string, args ...any) {
	o.notes = append(o.notes, fmt.Sprintf(format, args...))
}

func (o *output) print(format string, args ...any) { fmt.Fprintf(o, format, args...) }

// The statuses of a run that some formats treat specially.
const (
	correct     = "correct"
	interrupted = "interrupted" // the run is shorter than requested
	undecided   = "undecided"   // no check found a violation, but not all could finish
	unchecked   = "unchecked"
)

// status returns the outcome of a run as a word in lower case, such as "correct".
func status(r *result.Run) string { return strings.ToLower(r.OutcomeWord()) }

// comparable reports whether a run is correct and complete. If not, it adds a note that the run was
// omitted.
func (o *output) comparable(file string, r *result.Run) bool {
	s := status(r)
	if s != correct {
		o.note("%s: omitted %s because its status is %s", file, identity(r), s)
	}
	return s == correct
}

// identity returns a name that is unique among the runs of a file.
func identity(r *result.Run) string { return r.Name() + repetition(r) }

// repetition returns the suffix that distinguishes the runs of one configuration.
func repetition(r *result.Run) string {
	s := fmt.Sprintf(" seed %d", r.Seed)
	if r.Rep > 0 {
		s += fmt.Sprintf(" rep %d", r.Rep)
	}
	return s
}

// number is a value in full, without an exponent.
func number(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// orNull returns a pointer to v, or nil if v is not known.
func orNull[T any](v T, known bool) *T {
	if !known {
		return nil
	}
	return &v
}
