package advicereport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Advice returns the report of "consbench advise": the recommendation, one table that compares it with
// the other options, and the settings to paste. If verbose is set, the measurements and the commands that
// reproduce them follow.
func Advice(a *result.Advice, verbose bool) *doc.Document {
	t := report{Advice: a, f: finding.Advise(a)}
	facts := slices.Concat(t.alsoBetter(), t.deployment(), t.estimates(), wording.Remarks(t.notes()))
	var details []doc.Section
	if verbose {
		details = t.details()
	} else {
		facts = append(facts, doc.Fact{Label: "Rerun", Items: a.Rerun, Command: true})
	}
	answer := doc.Section{Name: "Answer"}
	answer.Add(doc.Finding(t.conclusion()), t.table(), doc.Note(t.legend()), facts)
	return &doc.Document{Kind: "Advice", Title: "Replica placement and settings", Sections: append([]doc.Section{answer}, details...)}
}

// report builds the report and collects the commands that it refers to by number.
type report struct {
	*result.Advice
	f        *finding.Advice
	commands doc.Facts
}

// conclusion returns the recommendation, and a sentence that says where it loses.
func (t *report) conclusion() string {
	best := &t.f.Options[0]
	text := fmt.Sprintf("Run %s on %d replicas", best.Protocol, best.Nodes)
	if leader := best.Leader(); leader != "" {
		text += " with the leader in " + leader
	}
	var metrics, regions, crash []string
	for _, l := range t.f.Losses {
		switch {
		case l.Crash:
			crash = []string{"the runs with a crash"}
		case l.Region != "":
			regions = append(regions, l.Region)
		default:
			metrics = append(metrics, l.Metric)
		}
	}
	if t.f.Failovers != nil && t.f.Main == 0 {
		crash = []string{"the runs with a crash"}
	}
	where := lists.Unique(slices.Sorted(slices.Values(metrics)))
	if where = slices.Concat(where, wording.FewOrCount(regions, 2, "region"), crash); len(where) == 0 {
		return text + "."
	}
	return text + ". Other options are faster in " + doc.And(where) + "."
}

// optionName returns a name such as "raft ×3, us-west-1", with the number of replicas and the leader's region.
func optionName(o *finding.Option) string {
	return strings.TrimSuffix(fmt.Sprintf("%s ×%d, %s", o.Protocol, o.Nodes, o.Leader()), ", ")
}

// aspectName names an aspect without its region.
func aspectName(a finding.Aspect) string {
	switch {
	case !a.Crash:
		return a.Metric
	case a.Metric == "unavailable":
		return "crash outage"
	case a.Metric == "write.unavailable":
		return "write outage"
	}
	return "crash " + strings.TrimPrefix(a.Metric, "response.")
}

// table returns the table with a column for each option that is shown.
func (t *report) table() *doc.Table {
	table := &doc.Table{ByRow: true, Columns: []doc.Column{{}}}
	heartbeats := []doc.Cell{doc.Words("heartbeat")}
	for i, o := range t.f.Options[:t.f.Shown] {
		table.Columns = append(table.Columns, doc.Column{Name: optionName(&o), Style: doc.Style(i + 1), Annotated: true})
		if heartbeats = append(heartbeats, doc.Cell{}); o.Heartbeat > 0 {
			heartbeats[i+1] = doc.Time(&o.Heartbeat)
		}
	}
	for _, r := range t.f.Rows {
		row := []doc.Cell{doc.Words(aspectName(r.Aspect))}
		if r.Region != "" {
			row[0] = doc.Cell{Text: r.Region, Nested: true}
		}
		for i, c := range r.Cells {
			row = append(row, optionCell(c, r.Cells[0], i == 0))
		}
		table.Rows = append(table.Rows, row)
	}
	table.Rows = append(table.Rows, heartbeats)
	return table
}

// optionCell returns the figure of an option, with its verdict against the figure of the recommended one.
// The verdict has at most four characters, so that five options fit in 80 columns.
func optionCell(c, best finding.Cell, isBest bool) doc.Cell {
	l := c.Line
	if l != nil && l.Lacks == result.LacksSamples {
		return doc.Cell{Note: "few"}
	}
	if !c.Known {
		return doc.Cell{}
	}
	cell := doc.Cell{Text: doc.Bound(doc.Duration(c.Value), c.AtLeast), Value: c.Value, Unit: doc.Nanoseconds}
	switch {
	case l == nil || isBest || l.Verdict == stat.Same.String():
	case l.Verdict == stat.Better.String():
		cell.Tone, cell.Note = doc.Good, "less"
	case l.Verdict == stat.Worse.String():
		cell.Tone, cell.Note = doc.Bad, "more"
	default:
		cell.Note = "?"
	}
	if cell.Tone != doc.Plain && best.Value > 0 && c.Value > best.Value/200 && !best.AtLeast && !c.AtLeast {
		switch ratio := c.Value / best.Value; {
		case ratio < 1.995:
			cell.Note = fmt.Sprintf("%+.0f%%", 100*(ratio-1))
		case ratio < 9.95:
			cell.Note = fmt.Sprintf("%.1f×", ratio)
		default:
			cell.Note = fmt.Sprintf("%.0f×", ratio)
		}
	}
	return cell
}

// legend says what the figures of the table are.
func (t *report) legend() string {
	best := &t.f.Options[0]
	seeds := best.Usual.Values["response.p50"].Count
	if !t.f.Tested {
		return fmt.Sprintf("medians of %s; rerun this older result for regions and verdicts", doc.Plural(seeds, "seed"))
	}
	text := "geometric means of " + doc.Plural(seeds, "seed")
	if t.f.Shown > 1 {
		text += "; a significant difference from the first column follows the value, and ? means no verdict"
	}
	if slices.ContainsFunc(t.f.Rows, func(r finding.AdviceRow) bool {
		return slices.ContainsFunc(r.Cells, func(c finding.Cell) bool { return c.Line != nil && c.Line.Lacks == result.LacksSamples })
	}) {
		text += "; few means too few samples"
	}
	return text
}

// alsoBetter names the losses of the recommended option that the table does not show.
func (t *report) alsoBetter() doc.Facts {
	var items []string
	for i := range t.f.Options {
		var aspects []string
		for _, l := range t.f.Losses {
			if l.Hidden && l.Option == i {
				aspects = append(aspects, strings.TrimSuffix(aspectName(l.Aspect)+" in "+l.Region, " in "))
			}
		}
		if aspects != nil {
			items = append(items, optionName(&t.f.Options[i])+": "+strings.Join(aspects, ", "))
		}
	}
	return doc.Labeled("Also faster", items...)
}

func timeoutRange(low, high int64) string {
	return workload.FormatRange(time.Duration(low), time.Duration(high))
}

// maxMultiplier is the largest raft_multiplier that Consul accepts. Its election timeout is the
// multiplier times one second.
const maxMultiplier = 10

// deployment returns the regions of the recommended option, and its timers in the syntax of each program.
func (t *report) deployment() (out doc.Facts) {
	best, timers := &t.f.Options[0], t.Timers[t.Timer]
	out.Add("Replicas", strings.Join(best.Regions, ", "))
	if alt := best.Alternative; alt != nil {
		timers = result.AdvisedTimers{Heartbeat: alt.Heartbeat, ElectionMin: alt.ElectionMin, ElectionMax: alt.ElectionMax}
	}
	out = append(out, doc.Fact{Label: "Timers", Items: []string{
		"--heartbeat " + workload.FormatDuration(time.Duration(timers.Heartbeat)) + " --election-timeout " + timeoutRange(timers.ElectionMin, timers.ElectionMax),
	}})
	if best.Protocol == "raft" {
		out = append(out, raftSettings(&timers)...)
	}
	return out
}

// raftSettings returns timers in the syntax of etcd and Consul.
func raftSettings(timers *result.AdvisedTimers) doc.Facts {
	multiplier := (timers.ElectionMin + 1e9 - 1) / 1e9
	consul := fmt.Sprintf("performance { raft_multiplier = %d }", multiplier)
	if multiplier > maxMultiplier {
		consul = fmt.Sprintf("does not support timeouts this long: the maximum raft_multiplier is %d", maxMultiplier)
	}
	return doc.Facts{
		{Label: "etcd", Items: []string{fmt.Sprintf("--heartbeat-interval=%d --election-timeout=%d", timers.Heartbeat/1e6, timers.ElectionMin/1e6)}},
		{Label: "Consul", Items: []string{consul}},
	}
}

// estimates returns the failover time and the maximum load of the main option, and the workload.
func (t *report) estimates() (out doc.Facts) {
	whose := ""
	if t.f.Main != 0 {
		whose = t.f.Options[t.f.Main].Protocol + ": "
	}
	if t.Outages != nil {
		s := &t.Outages.Settings[t.Timer]
		if o := &s.Phases.FirstCommit; o.P50 != nil && o.P99 != nil {
			items := []string{fmt.Sprintf("%sp50 %s, p99 %s in %s trials", whose, doc.Duration(float64(*o.P50)), doc.Duration(float64(*o.P99)), doc.Count(uint64(s.Trials)))}
			var faster []string
			for _, f := range t.f.Failovers {
				faster = append(faster, fmt.Sprintf("p%d %s", f.Percent, wording.Time(f.Rival)))
			}
			if faster != nil {
				items = append(items, t.Rival.Names[1]+" is faster: "+strings.Join(faster, ", "))
			}
			out = append(out, doc.Fact{Label: "Failover", Items: items})
		}
	}
	if l := t.Load; l != nil {
		rate := doc.PerSecond.Format(l.Rate)
		if !l.Found {
			rate = "at least " + rate
		} else if l.Rate == 0 {
			rate = "no rate"
		}
		items := []string{fmt.Sprintf("%s%s with p99 under %s (--cost %s, one seed)", whose, rate, doc.Duration(float64(l.Limit)), l.Cost)}
		if b := l.Bottleneck; b != nil {
			items = append(items, wording.Limit(b))
		}
		out = append(out, doc.Fact{Label: "Max load", Items: items})
	}
	var load []string
	if t.Rate > 0 {
		load = append(load, "open loop "+doc.PerSecond.Format(t.Rate))
	} else if t.f.Tested {
		load = append(load, "closed loop")
	}
	if t.Clients > 0 {
		load = append(load, doc.Plural(t.Clients, "region"))
	}
	if r := t.Reads; r != nil {
		load = append(load, wording.Share(r.Share)+" reads in "+r.Mode+" mode")
	}
	if stale, known := t.f.Options[0].Usual.Values["stale_reads"]; known {
		load = append(load, wording.Share(stale.Median)+" of them stale")
	}
	if t.Conflicts > 0 {
		load = append(load, assumedConflicts(t.Conflicts))
	}
	out.Add("Load", strings.Join(load, ", "))
	return out
}

func assumedConflicts(rate float64) string {
	return strconv.FormatFloat(100*rate, 'g', 3, 64) + "% conflicts assumed"
}

// objections says why an alternative with each verdict is not recommended.
var objections = map[result.AdvisedVerdict]string{
	result.HigherMedian:     "has a higher median",
	result.HigherTail:       "has a higher p99",
	result.Similar:          "is not clearly 10% faster",
	result.LongerOutage:     "has a longer outage",
	result.SlowerAfterCrash: "is slower after a crash",
	result.BetterIfAssumed:  "is faster only if conflicts are rare (set --conflicts or --mix)",
	result.Better:           "has a higher median",
}

// notes says why the alternatives are not recommended, and what else can change the reader's conclusion.
func (t *report) notes() (notes []string) {
	var reasons, inLog []string
	for _, alt := range t.Alternatives {
		if reason, rejected := objections[alt.Verdict]; rejected {
			reasons = append(reasons, alt.Protocol+" "+reason)
		}
		if alt.ReadsInLog {
			inLog = append(inLog, alt.Protocol)
		}
		if alt.Verdict == result.Recommended && alt.WaitsFor == alt.Nodes {
			notes = append(notes, "With "+alt.Protocol+", a crash of any replica stops all clients.")
		}
	}
	if reasons != nil {
		notes = append(notes, strings.Join(reasons, "; ")+".")
	}
	if inLog != nil {
		notes = append(notes, "The reads of "+doc.And(inLog)+" go through the log.")
	}
	return append(notes, t.Notes...)
}
