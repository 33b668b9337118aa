package sweepreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// swept are the metrics that a sweep shows by default.
var swept = []string{"throughput", "response.mean", "response.p50", "response.p99", "response.p99.9"}

// fewSamplesMark stands for a percentile with too few samples in the table of a curve.
const fewSamplesMark = "n/a"

// sweptWithReads replaces swept if any point has reads.
var sweptWithReads = []string{"throughput", "response.mean", "read.p50", "read.p99", "write.p50", "write.p99"}

// Sweep returns the report of a sweep: its conclusion, a table and the conditions. The verbose parts are the plots, a
// table for each curve and the machine. metrics selects the figures; nil selects those that the sweep saved, or else
// the default ones.
func Sweep(s *result.Sweep, metrics []measure.Metric, rerun []string) *doc.Document {
	if metrics == nil {
		metrics = finding.MetricsNamed(s.Metrics...)
	}
	f, peaks := finding.OfSweep(s, metrics), peaksOf(s)
	charts, bars := plotter{s, f}.charts(metrics)
	conditions, notes := sweepConditions(s, f), sweepNotes(f, storedNotes(s, f)...)
	r := ranking(f, sweepConclusion(s, f, len(metrics) > 0), uncertainBounds(s), overloads(s, f), stalls(s), peaks.Caveats())
	r.Live, r.After, r.Notes, r.Rerun = !s.Exact, lostWrites(s), notes, rerun
	r.Facts = append(sweepFindings(s), conditions...)
	if len(s.Objective) == 0 { // The conclusion of a search says how far it came.
		r.Asked, r.AskedIn = metrics, &f.Comparison
		if s.Interrupted {
			r.Before = "The sweep was interrupted."
		}
	}
	if len(metrics) == 0 {
		metrics = curveMetrics(s)
	}
	details := doc.Section{Name: "Curves", Level: doc.Verbose}
	for _, c := range lists.Pointers(s.Curves) {
		details.Add(sweepCurve(s, c, metrics)...)
	}
	switch {
	case isAlone(f):
		r.Table, details.Blocks = details.Blocks, nil
		f.Omitted = nil
	case len(s.Objective) > 0:
		r.Table = []doc.Block{searchTable(s, f)}
	default:
		r.Table = []doc.Block{sweepTable(s, f)}
	}
	r.Table = append(r.Table, sweepLegend(f, s.Exact), peaks.Table())
	details.Add(curvesNote(s), hiddenLosses(f, s.Over[0].Setting), otherWarnings(s, f))
	for i, chart := range charts {
		if i > 0 {
			details.Add(chart)
			continue
		}
		onRequest := *chart // --plot draws it in the default report too.
		onRequest.Extra = true
		r.Table = append(r.Table, wording.Plotted(chart), doc.Brief.Of(&onRequest))
	}
	r.Table = append(r.Table, wording.Plotted(bars...))
	return &doc.Document{
		Kind: "Sweep", Title: sweepTitle(s),
		Conditions: lists.Map(conditions, labeled), Remarks: lists.Map(notes, func(f doc.Fact) string { return f.Text() }),
		Sections: []doc.Section{r.Section(), details, content.MeasuredOn(&s.Environment, rerun).At(doc.Verbose)},
	}
}

// isAlone reports whether a sweep has one curve and no verdicts. Its table then has room for a column per metric.
func isAlone(f *finding.Sweep) bool { return f.Along && f.Judged == 0 }

// storedNotes returns the notes of the file that repeat neither a warning nor a caveat.
func storedNotes(s *result.Sweep, f *finding.Sweep) []string {
	notes := wording.NotesBesides(s.Notes, s.CountWarnings(false))
	if f.HasCaveat(finding.FreeWork, finding.FreeGroupWork) {
		notes = slices.DeleteFunc(notes, func(note string) bool { return note == result.NoteNoCostModel })
	}
	if i := slices.Index(notes, result.NoteNoCostModel); i >= 0 {
		notes[i] = "CPU time is not simulated, so real servers may not reach these loads. Use --cost or a live network."
	}
	return notes
}

// otherWarnings returns the minor warnings of all runs, and the serious ones if some are of runs that the answer does
// not rest on.
func otherWarnings(s *result.Sweep, f *finding.Sweep) doc.Facts {
	all := s.CountWarnings(false)
	stated := lists.Map(f.Warnings, wording.CountedText)
	unstated := lists.Filter(all, func(w result.CountedWarning) bool { return !slices.Contains(stated, wording.CountedText(w)) })
	return append(wording.SeriousWarnings(unstated), wording.MinorWarnings(all)...)
}

// labeled returns the text of a fact after its label, if it has one.
func labeled(f doc.Fact) string { return strings.TrimPrefix(f.Label+": "+f.Text(), ": ") }

// curveMetrics returns the default columns of the table of a curve.
func curveMetrics(s *result.Sweep) []measure.Metric {
	names := swept
	if slices.ContainsFunc(allPoints(s), (*result.SweepPoint).HasReads) {
		names = sweptWithReads
	}
	ifKnown := []string{"fast_path", "lost.writes", "lost.window"} // A curve without such figures has no columns for them.
	return finding.MetricsNamed(slices.Concat(names, ifKnown, s.ObjectiveMetrics())...)
}

// allPoints returns the points of all curves.
func allPoints(s *result.Sweep) []*result.SweepPoint {
	return lists.FlatMap(s.Curves, func(c result.SweepCurve) []*result.SweepPoint { return lists.Pointers(c.Points) })
}

// sweepConditions describes the swept settings, the settings that all points share, the leaders, and what
// differs between the points although it is not swept.
func sweepConditions(s *result.Sweep, f *finding.Sweep) doc.Facts {
	var parts []string
	for i, a := range s.Over {
		text := a.Setting + " "
		switch {
		case a.From != "":
			text += a.From + " to " + a.To
		case len(a.Values) > 4:
			text += fmt.Sprintf("%s to %s (%d values)", a.Values[0], a.Values[len(a.Values)-1], len(a.Values))
		default:
			text += strings.Join(a.Values, ", ")
		}
		if i > 0 {
			text = "for each " + text
		}
		parts = append(parts, text)
	}
	what := doc.List(parts...)
	if len(s.Objective) > 0 { // the objective can be long, so allow line breaks at any space
		parts[0] = "the " + directionOf(s).end + " " + parts[0] + " with " + strings.Join(s.Objective, " and ")
		what = strings.Join(parts, ", ")
	}
	base := s.Config.Value()
	omit := []wording.Topic{wording.AboutProtocol}
	if slices.ContainsFunc(s.Over, func(a result.SweepAxis) bool { return isLoad(a.Setting) }) {
		omit = append(omit, wording.AboutLoad) // even if only one load was measured
	}
	common := wording.Texts(sharedHeadline(s), omit...)
	if d := f.Durations; d[1] > 0 {
		common = append(common, doc.FromTo(doc.Short(d[0]), doc.Short(d[1]))+" per run")
	}
	out := doc.Facts{{Label: "Sweep", Items: []string{what}}, {Items: []string{doc.List(common...)}}}
	out.Add("Schedule", wording.Schedule(&base)...)
	if text := doc.And(f.Leaders); text != "" {
		if f.DefaultLeader {
			text += " (the default; another --leader can change the answer)"
		}
		out.Add("Leader", text)
	}
	var derived []string
	for _, d := range f.Derived {
		text := strings.Join(d.Values, " vs ")
		if n := len(d.Values); n > 3 {
			text = "from " + d.Values[0] + " to " + d.Values[n-1]
		}
		derived = append(derived, "--"+d.Option+" "+text)
	}
	return append(out, wording.DerivedSettings(derived)...)
}

// sweepCurve returns the table of one curve, and its note. The backlog and the power are verbose.
func sweepCurve(s *result.Sweep, c *result.SweepCurve, metrics []measure.Metric) []doc.Block {
	axis := s.Over[0].Setting
	t := &doc.Table{Columns: []doc.Column{{Name: doc.Keep(finding.CurveName(s, c))}, {Words: true}}}
	column := func(name string, spare int) {
		t.Columns = append(t.Columns, doc.Column{Name: doc.Keep(name), Optional: spare})
	}
	column("offered", 0)
	spare := map[string]int{"response.p50": 5, "response.p99.9": 3, "write.p99": 1}
	for _, m := range metrics {
		column(strings.TrimPrefix(m.Name, "response."), spare[m.Name])
	}
	noisy := spreadMetric(s, metrics)
	column(strings.TrimPrefix(noisy, "response.")+" ±", 4)
	t.Columns = append(t.Columns, doc.Column{Name: "backlog", Optional: 6, Level: doc.Verbose},
		doc.Column{Name: "busy", Optional: 2}, doc.Column{Name: "power", Level: doc.Verbose})
	var note doc.Note
	best := 0.0
	for i := range c.Points {
		if p := c.Points[i].Power; p != nil && isLoad(axis) && len(s.Objective) == 0 {
			best = max(best, *p)
		}
	}
	for i := range c.Points {
		p := &c.Points[i]
		row := []doc.Cell{doc.Words(p.Value), doc.Words(sweepMark(c, i))}
		add := func(is bool, cell func() doc.Cell) {
			if is {
				row = append(row, cell())
			} else {
				row = append(row, doc.Cell{})
			}
		}
		add(p.Offered != nil && axis != "rate", func() doc.Cell { return doc.PerSecond.Cell(doc.FourDigits(*p.Offered)) })
		for _, m := range metrics {
			if finding.LacksSamples(p, m.Name) {
				row = append(row, doc.Words(fewSamplesMark))
				note = fewSamplesMark + ": too few samples for this percentile; raise --duration"
				continue
			}
			row = append(row, wording.FigureOf(m, finding.CellOf(p.Average(m.Name)), !s.Exact))
		}
		v := p.Values[noisy]
		add(v.Count > 1 && v.Median != 0 && !s.Exact, func() doc.Cell { return doc.Words(wording.Share((v.Q3 - v.Q1) / 2 / v.Median)) })
		add(p.Backlog != nil && p.Offered != nil, func() doc.Cell { return doc.Whole.Cell(*p.Backlog) })
		add(p.Busy > 0, func() doc.Cell { return doc.Words(wording.Share(p.Busy)) }) // 0 without a cost model
		add(p.Power != nil && best > 0, func() doc.Cell { return doc.Words(wording.Share(*p.Power / best)) })
		t.Rows = append(t.Rows, row)
	}
	t.Compact()
	return []doc.Block{t, note}
}

// spreadMetric returns the metric whose spread between the runs the table of a curve shows. That is the metric of a
// search, or else the p99 if it is among the metrics of the table, or else the first of those.
func spreadMetric(s *result.Sweep, metrics []measure.Metric) string {
	const tail = "response.p99"
	if len(s.Objective) > 0 {
		return s.ObjectiveMetrics()[0]
	}
	if slices.ContainsFunc(metrics, func(m measure.Metric) bool { return m.Name == tail }) {
		return tail
	}
	return metrics[0].Name
}

// curvesNote explains the tables of the curves.
func curvesNote(s *result.Sweep) doc.Block {
	text := "the table of a curve shows the " + statistic(s) + " of each point's runs"
	if isLoad(s.Over[0].Setting) && len(s.Objective) == 0 {
		text += "; power is throughput divided by mean response time, as a percentage of the highest value in its table"
	}
	return doc.Note(text)
}

// statistic names the average that summarizes the runs of a point.
func statistic(s *result.Sweep) string {
	if s.HasMeans() {
		return "mean"
	}
	return "median"
}

func isLoad(setting string) bool {
	return setting == "rate" || setting == "rate-scale" || setting == "clients" || setting == "inflight"
}

// pointProblems returns the words for what is wrong with a point, such as "failed" or "OVERLOAD".
func pointProblems(pt *result.SweepPoint) (words []string) {
	switch {
	case pt.Incorrect > 0:
		words = append(words, "INCORRECT")
	case pt.Undecided > 0:
		words = append(words, "UNDECIDED")
	case pt.Good == 0 && len(pt.Samples) > 0:
		words = append(words, "failed")
	case pt.Failed > 0:
		words = append(words, fmt.Sprintf("%d of %d failed", pt.Failed, len(pt.Samples)))
	case pt.Good == 0:
		words = append(words, "not run")
	}
	if pt.State.Unsteady() {
		words = append(words, strings.ToUpper(pt.Unsteadiness()))
	}
	return words
}

// sweepMark returns the annotations of a point, such as "knee" or "OVERLOAD".
func sweepMark(c *result.SweepCurve, i int) string {
	pt := &c.Points[i]
	words := pointProblems(pt)
	mayHaveRoom := pt.Limit() != nil && pt.Limit().Batches
	if !pt.State.Unsteady() && pt.Busy >= result.Saturation && !mayHaveRoom {
		words = append(words, "saturated")
	}
	if pt.Met != nil {
		word := "misses"
		if *pt.Met {
			word = "meets"
		}
		words = append(words, word)
	}
	if pt.Short {
		words = append(words, "short run")
	}
	if k := c.Knee; k != nil && k.Point == i && k.Edge == "" {
		words = append(words, "knee")
	}
	return strings.Join(words, ", ")
}

// sharedHeadline returns the conditions that all points share.
func sharedHeadline(s *result.Sweep) []wording.Condition {
	var headlines [][]wording.Condition
	for _, curve := range s.Curves {
		for _, p := range curve.Points {
			c := p.Config.Value()
			if c.Nodes == 0 { // unknown
				continue
			}
			run := &result.Run{Protocol: curve.Protocol, Network: c.Network, Nodes: c.Nodes, Seed: c.Seed}
			headlines = append(headlines, wording.Headline(&c, run))
		}
	}
	return wording.SharedConditions(headlines)
}

func sweepTitle(s *result.Sweep) string {
	base := s.Config.Value()
	protocols := lists.Distinct(s.Curves, func(c result.SweepCurve) string { return base.NameOf(c.Protocol) })
	settings := lists.Map(s.Over, func(a result.SweepAxis) string { return a.Setting })
	return doc.And(protocols) + " over " + doc.And(settings)
}
