package runreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// visibleEffect is the relative change from which a figure of one seed is worth a row.
	visibleEffect = 0.05
	// sideEffect is the loss in another figure that a recommendation must mention.
	sideEffect = 0.25
	// changeLabelWidth is the widest label that leaves room for the figures in 80 columns.
	changeLabelWidth = 28
)

// diagnosedMetrics names the metrics of a diagnosis in a column heading and in a sentence.
var diagnosedMetrics = map[string]struct{ heading, phrase string }{
	"throughput":        {"throughput", "the throughput"},
	"response.p50":      {"p50", "the median response time"},
	"response.p99":      {"p99", "the p99 response time"},
	"response.mean":     {"mean", "the mean response time"},
	"unavailable":       {"longest gap", "the longest outage"},
	"write.unavailable": {"write gap", "the longest outage of writes"},
}

// diagnoses returns the answers of --diagnose for the runs that have one.
func diagnoses(runs []namedRun) (blocks []doc.Block) {
	for _, r := range runs {
		d := r.Diagnosis
		if d == nil {
			continue
		}
		metrics := shownMetrics(r)
		answer := diagnosisAnswer(d, metrics)
		if len(runs) > 1 {
			answer = "For " + r.name + ", " + strings.ToLower(answer[:1]) + answer[1:]
		}
		shown := lists.Filter(d.Changes, func(c result.Intervention) bool { return hasEffect(d, &c, metrics) })
		blocks = append(blocks, doc.Finding(answer))
		if len(shown) > 0 {
			note := fmt.Sprintf("seed %d, with each limit relieved by a factor of up to %d", r.Seed, d.Factor)
			if base := d.Base.Config.Value(); base.Pipeline > 0 || base.BatchWait > 0 || base.Forward == config.ForwardAlways {
				note += ", or removed"
			}
			if d.Best() != nil {
				note += "; the last column is the change in " + diagnosedMetrics[d.Goal].phrase
			}
			blocks = append(blocks, changeTable(d, shown, metrics), doc.Note(note))
		}
		blocks = append(blocks, diagnosisFacts(r, metrics))
	}
	return blocks
}

// shownMetrics returns the columns of the table of changes.
func shownMetrics(r namedRun) []string {
	d := r.Diagnosis
	metrics := []string{"throughput", "response.p50", "response.p99", d.Goal}
	gap := "unavailable"
	if _, known := d.Base.Sample.Values["write.unavailable"]; known {
		gap = "write.unavailable"
	}
	hasOutage := func(c result.Intervention) bool { return c.Sample.Limit.Is(result.ResourceOutage) }
	if r.has(result.FindingOutage) || r.has(result.FindingUnscheduledOutage) || slices.ContainsFunc(d.Changes, hasOutage) {
		metrics = append(metrics, gap)
	}
	return lists.Unique(metrics)
}

// diagnosisAnswer names the best change, with what it does not solve and what it makes worse.
func diagnosisAnswer(d *result.Diagnosis, metrics []string) string {
	best, goal := d.Best(), diagnosedMetrics[d.Goal].phrase
	switch {
	case len(d.Incorrect()) > 0:
		return "A run of the diagnosis was INCORRECT, so no change is recommended."
	case d.Interrupted:
		return "The diagnosis was interrupted, so no change is recommended."
	case best == nil || best.Fresh == nil:
		return fmt.Sprintf("No change was shown to improve %s by %.0f%% or more.", goal, 100*d.LeastGain)
	}
	start := "The best change is "
	if len(best.Limits) > 1 {
		start = "No single change is enough. The best pair is "
	}
	a, b := finding.Values(best.Fresh)
	before, after := values.Figure{Value: a.Value, AtLeast: a.AtLeast}, values.Figure{Value: b.Value}
	text := fmt.Sprintf("%s%s, which %s (means of %d fresh seeds).",
		start, strings.Join(best.Flags, " "), movement(d.Goal, before, after), best.Fresh.B.Count)
	return text + consequences(d, best, metrics)
}

// consequences returns further sentences about the best change, each after a space.
func consequences(d *result.Diagnosis, best *result.Intervention, metrics []string) (text string) {
	const tail = "response.p99"
	if d.Base.Sample.IsOverloaded() && best.Sample.State == result.StateSteady {
		text += " That ends the overload"
		if d.Goal != tail && gainIn(d, best, tail) > sideEffect {
			text += ", and " + movement(tail, figureIn(&d.Base, tail), figureIn(best, tail))
		}
		text += "."
	}
	if d.Base.Sample.Faults > 0 && (d.Goal == tail || d.Goal == "response.mean") {
		text += " If the slow commands come from one incident, a longer run shows less of that gain, or none."
	}
	for _, metric := range metrics {
		if gainIn(d, best, metric) < -sideEffect {
			text += " It also " + movement(metric, figureIn(&d.Base, metric), figureIn(best, metric)) + "."
		}
	}
	base := d.Base.Config.Value()
	if changed := best.Config.Value(); changed.ElectionMin < base.ElectionMin {
		text += " Real machines pause at times, so shorter timers risk needless elections."
	}
	if best.Sample.IsOverloaded() {
		text += " The cluster is then still overloaded."
	}
	for _, f := range best.Sample.Findings {
		if !slices.ContainsFunc(d.Base.Sample.Findings, func(old result.Finding) bool { return old.Code == f.Code }) {
			text += " With that change, " + f.Text + "."
		}
	}
	return text
}

// movement returns a phrase such as "lowers the median response time from 382ms to 10.1ms".
func movement(metric string, before, after values.Figure) string {
	verb := "lowers"
	if after.Value > before.Value {
		verb = "raises"
	}
	return fmt.Sprintf("%s %s from %s to %s",
		verb, diagnosedMetrics[metric].phrase, figureText(metric, before), figureText(metric, after))
}

func figureText(metric string, f values.Figure) string {
	return doc.Bound(doc.Unit(measure.Lookup(metric).Unit).Format(f.Value), f.AtLeast)
}

// figureIn returns a figure of the first seed. Its value is 0 if it is unknown.
func figureIn(c *result.Intervention, metric string) values.Figure {
	return values.Figure{Value: c.Sample.Values[metric], AtLeast: slices.Contains(c.Sample.AtLeast, metric)}
}

// gainIn returns the gain of a change with the first seed, or 0 if it is unknown.
func gainIn(d *result.Diagnosis, c *result.Intervention, metric string) float64 {
	before, knownBefore := d.Base.Sample.Values[metric]
	after, knownAfter := c.Sample.Values[metric]
	if !knownBefore || !knownAfter {
		return 0
	}
	return values.Gain(metric, before, after)
}

// hasEffect reports whether a change gets a row. A pair needs to be promising, or it would repeat the row of one half.
func hasEffect(d *result.Diagnosis, c *result.Intervention, metrics []string) bool {
	moved := func(metric string) bool { return math.Abs(gainIn(d, c, metric)) >= visibleEffect }
	return c.Sample.Status == result.Good && (c.Fresh != nil || len(c.Limits) == 1 && slices.ContainsFunc(metrics, moved))
}

// changeTable returns a row for the base and for each of the shown changes.
func changeTable(d *result.Diagnosis, shown []result.Intervention, metrics []string) *doc.Table {
	t := &doc.Table{Title: "Change", Columns: []doc.Column{{}}}
	for _, metric := range metrics {
		t.Columns = append(t.Columns, doc.Column{Name: diagnosedMetrics[metric].heading})
	}
	t.Columns = append(t.Columns, doc.Column{Name: "fresh seeds"})
	for _, c := range append([]result.Intervention{d.Base}, shown...) {
		label, note := strings.Join(c.Flags, " "), ""
		if c.Limits == nil {
			label = "none"
		} else if len(label) > changeLabelWidth {
			label, note = doc.And(c.Limits), label
		}
		row := []doc.Cell{doc.Words(label)}
		for _, metric := range metrics {
			var cell doc.Cell
			if _, known := c.Sample.Values[metric]; known {
				cell = doc.Words(figureText(metric, figureIn(&c, metric)))
			}
			row = append(row, cell)
		}
		t.Rows, t.Notes = append(t.Rows, append(row, freshCell(&c))), append(t.Notes, note)
	}
	t.Compact()
	return t
}

// freshCell shows what the fresh seeds said about a change.
func freshCell(c *result.Intervention) doc.Cell {
	switch {
	case c.Fresh == nil:
		return doc.Cell{}
	case !c.Confirmed:
		return doc.Words("unconfirmed")
	}
	before, after := finding.Values(c.Fresh)
	if before.Value == 0 {
		return doc.Cell{Text: "confirmed", Tone: doc.Good}
	}
	return doc.Cell{Text: doc.Change.Format(after.Value/before.Value - 1), Tone: doc.Good}
}

func isPartOfBest(d *result.Diagnosis, limit string) bool {
	best := d.Best()
	return best != nil && slices.Contains(best.Limits, limit)
}

// diagnosisFacts accounts for the changes that have no row, and gives the command of the best one.
func diagnosisFacts(r namedRun, metrics []string) (facts doc.Facts) {
	d := r.Diagnosis
	var idle, failed []string
	for _, c := range append([]result.Intervention{d.Base}, d.Changes...) {
		problem := cmp.Or(strings.Join(c.Flags, " "), "no change") + ": " + wording.OneLine(c.Sample.Detail)
		switch c.Sample.Status {
		case result.Good:
			if len(c.Limits) == 1 && !hasEffect(d, &c, metrics) && !isPartOfBest(d, c.Limits[0]) {
				idle = append(idle, c.Limits[0])
			}
		case result.Incorrect:
			facts = slices.Concat(facts, doc.Bad.Labeled("Incorrect", problem), doc.Command("Replay", c.Rerun))
		case result.Failed, result.Undecided:
			failed = append(failed, problem)
		}
	}
	pairs := lists.Count(d.Changes, func(c result.Intervention) bool { return len(c.Limits) > 1 })
	if len(idle) > 0 {
		singles := doc.Plural(len(d.Changes)-pairs, "single change")
		facts.Add("No effect", fmt.Sprintf("%d of %s: %s", len(idle), singles, doc.And(idle)))
	}
	if pairs > 0 {
		facts.Add("Pairs", fmt.Sprintf("%d tried; only the promising ones are shown", pairs))
	}
	facts = append(facts, wording.LabeledLines("No result", doc.Doubt, failed)...)
	if r.file.config.Topology != "" {
		facts.Add("Not tried", "other regions or another leader; consbench advise searches for those")
	}
	if len(d.Base.Flags) > 0 {
		facts.Add("Load", "the diagnosis used "+d.Base.Flags[0]+", twice as many as at the peak; more may gain more")
	}
	if best := d.Best(); best != nil && !d.Interrupted && len(d.Incorrect()) == 0 {
		facts = append(facts, doc.Command("Try", best.Rerun)...)
	}
	return facts
}
