package runreport

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	listed = 12 // above this many faults, show distributions instead of a list
	few    = 3  // above this many skipped faults, omit their times
)

// applied returns the number of faults that were not skipped.
func applied(r *result.Run) int { return lists.Count(r.Faults, wasApplied) }

func wasApplied(f result.Fault) bool { return f.Skipped == "" }

// faults describes the injected faults and how the cluster recovered.
func faults(r namedRun) []doc.Block { return append(faultTable(r), faultNotes(r.Run)...) }

// failures returns the table of faults of each run, which a page draws in one chart.
func failures(runs []namedRun) (out []doc.Block) {
	for _, r := range lists.Filter(runs, func(r namedRun) bool { return r.Error == "" }) {
		for _, t := range doc.Only[*doc.Table](faultTable(r)) {
			t.Title, t.Folded = r.name, true
			out = append(out, t)
		}
	}
	return out
}

// availability returns the longest wait, the downtime and the time at risk. The default report has the downtime unless
// that is only the outage of one fault.
func availability(named namedRun) doc.Facts {
	c, r := &named.file.config, named.Run
	hasOtherOutages := r.Downtime != nil && (r.Downtime.Outages > 1 || !named.has(result.FindingOutage))
	details := atRisk(r)
	if wait := longestWait(r); wait != "" {
		details.Add("Worst wait", wait+": the longest response time; the clients of a failed replica can wait while others are served")
	}
	return slices.Concat(
		doc.Verbose.Facts(unavailable(c, r)),
		verboseUnless(hasOtherOutages).Facts(downtime(c, r)),
		doc.Verbose.Facts(append(details, livelocks(r)...)),
	)
}

// faultTable lists the faults and elections, or summarizes them if there are many.
func faultTable(named namedRun) []doc.Block {
	r, injected := named.Run, applied(named.Run)
	var blocks []doc.Block
	switch {
	case r.Groups != nil && injected > 0:
		blocks = groupFaults(r)
	case injected > listed && r.Distributions != nil:
		blocks = distributions(r, injected)
	default:
		blocks = list(r)
	}
	for _, t := range doc.Only[*doc.Table](blocks) {
		named.linkRows(t)
	}
	return blocks
}

// faultNotes names the faults that were skipped and the replicas that a fault stopped, and says how long
// replicas took to catch up.
func faultNotes(r *result.Run) (out []doc.Block) {
	for _, text := range skipsOf(r) {
		out = append(out, doc.Note(text))
	}
	for _, f := range r.Faults {
		for _, s := range f.Stopped {
			what := "stopped"
			if s.Gone {
				what = "stopped permanently"
			}
			out = append(out, doc.Note(fmt.Sprintf("n%d %s at %s because of the injected fault \"%s\": %s", s.Node, what, doc.Seconds(s.At), f.Action, s.Why)))
		}
	}
	if text := heldSyncs(r.Faults); text != "" {
		out = append(out, doc.Note(text))
	}
	if f, known := values.Of(r, "quorum.recovery"); known {
		returned := "a quorum"
		if r.QuorumRule == result.QuorumUnstated {
			returned = "a majority of the nodes"
		}
		out = append(out, doc.Note("clients waited for up to "+wording.Time(f)+" after "+returned+" had returned"))
	}
	return append(out, recoveryNotes(r)...)
}

// skipsOf describes the faults that were skipped.
func skipsOf(r *result.Run) (texts []string) {
	injected := applied(r)
	var skipped lists.Groups[string, result.Fault] // by their description
	for _, f := range r.Faults {
		if f.Skipped == "" {
			continue
		}
		text := f.Action + " " + f.Role
		if len(r.Faults)-injected <= few {
			text += " at " + doc.Seconds(f.Intended)
		}
		skipped.Add(text+" skipped: "+f.Skipped, f)
	}
	for _, g := range skipped {
		text := g.Key
		if n := len(g.Values); n > 1 {
			text += " (" + strconv.Itoa(n) + " times)"
		}
		texts = append(texts, text)
	}
	return texts
}

// heldSyncs says how much the power losses of programs discarded, or returns "" if there were none.
func heldSyncs(faults []result.Fault) string {
	held := lists.Map(faults, func(f result.Fault) float64 { return float64(f.SyncsHeld) })
	held = lists.Filter(held, func(ns float64) bool { return ns > 0 })
	if len(held) == 0 {
		return ""
	}
	text := "syncs were held for " + timeRange(held) + " before a power loss"
	counted := lists.Filter(faults, func(f result.Fault) bool { return f.Discarded != nil })
	if len(counted) == 0 { // The result is from a release that did not track files.
		return text + ", and only the writes of that time were lost"
	}
	var discarded int64
	for _, f := range counted {
		discarded += *f.Discarded
	}
	return text + ", and " + doc.Count(discarded) + " B of unsynced data were discarded in all"
}

// unavailable returns the longest outage, or nil if there was neither an outage nor a reason for one.
func unavailable(c *config.Config, r *result.Run) doc.Facts {
	f, known := values.Of(r, "unavailable")
	if !known || f.Value == 0 && len(values.Changes(r)) == 0 {
		return nil
	}
	text := wording.Time(f) + ": the longest wait" + whoseWait(r) + " for any acknowledgement" + inOneGroup(r)
	d := r.Downtime
	switch {
	case f.AtLeast:
		text += "; a gap was still open at the end"
	case hadNoOutage(r):
		text = wording.Time(f) + inOneGroup(r) + " (no outage" + outageLimit(r) + ")"
	case d != nil && d.Outages == 0 && d.Limit > 0:
		text += "; downtime counts " + gapsAbove(c, d)
	}
	if !f.AtLeast && d != nil && d.Outages == 0 && hasLostAvailability(r) {
		text += answeredInTime(c, r)
	}
	facts := doc.Labeled("Unavailable", text)
	if writes, longer := longerWriteOutage(r); longer {
		facts.Add("No writes", wording.Time(writes)+": the longest wait for any acknowledged write"+inOneGroup(r))
	}
	return facts
}

// whoseWait returns a phrase that names the clients with the longest gap, or "" if the others waited about as long.
func whoseWait(r *result.Run) string {
	outages := outage.Of(r)
	if len(outages) == 0 {
		return ""
	}
	longest := outage.Longest(outages)
	isLeftOut := longest.Length() > r.Unavailable // An older file has the longest gap of all clients together.
	if isLeftOut || longest.Clients() == (result.Clients{}) {
		return ""
	}
	return " of " + longest.Clients().String()
}

// hadNoOutage reports whether all gaps of a run were ordinary waits. A failover is none, even if it is shorter than the limit.
func hadNoOutage(r *result.Run) bool {
	return r.Downtime != nil && r.Downtime.Outages == 0 && !endsInOpenGap(r) && len(r.Failovers()) == 0
}

// endsInOpenGap reports whether some clients were still waiting for the end of a fault when the run ended.
func endsInOpenGap(r *result.Run) bool {
	return r.UnavailableAtLeast || r.Downtime != nil && r.Downtime.AtLeast
}

// outageLimit returns a further clause with the length above which a gap is an outage, or "" if that is not known.
func outageLimit(r *result.Run) string {
	d := r.Downtime
	if d.Limit == 0 {
		return ""
	}
	text := "; the limit is " + timeRange([]float64{float64(d.Limit), float64(max(d.Limit, d.HighestLimit))})
	exceededInCoolDown := func(g result.Gap) bool { return g.Until > r.Measured && g.Length() > max(d.Limit, d.HighestLimit) }
	if slices.ContainsFunc(r.Gaps, exceededInCoolDown) {
		text += ", and was exceeded only after the load had ended"
	}
	return text
}

// downtime returns the sum of the outages with their limit, or nil if there was none.
func downtime(c *config.Config, r *result.Run) doc.Facts {
	total, known := values.Of(r, "downtime")
	if !known || r.Downtime.Outages == 0 {
		return nil
	}
	d := r.Downtime
	text := wording.Time(total) + " in " + doc.Plural(d.Outages, "outage") + worstServed(d)
	if d.Total > r.Measured && !d.AtLeast {
		text += ", including the wait after the end of the run"
	}
	if d.Limit > 0 {
		text += ", counting " + gapsAbove(c, d)
	}
	return doc.Labeled("Downtime", text+answeredInTime(c, r))
}

// answeredInTime returns a further clause with the availability of r, or "" if it has none.
func answeredInTime(c *config.Config, r *result.Run) string {
	share, known := values.Of(r, "availability")
	if !known {
		return ""
	}
	return "; " + doc.Bound(doc.Fraction.Format(share.Value), share.AtLeast) + " of all commands were answered within " + doc.Short(c.Timeout)
}

func hasLostAvailability(r *result.Run) bool { return r.Availability != nil && *r.Availability < 1 }

// worstServed returns a phrase that names the clients of a downtime, or "" if they are not known.
func worstServed(d *result.Downtime) string {
	switch {
	case d.Clients == nil:
		return ""
	case *d.Clients == result.Clients{}:
		return " of " + d.Clients.String()
	}
	return " of " + d.Clients.String() + ", who were served worst"
}

// gapsAbove says which gaps count as downtime.
func gapsAbove(c *config.Config, d *result.Downtime) string {
	lowest, highest := doc.Duration(d.Limit), doc.Duration(d.HighestLimit)
	text := "gaps above " + lowest
	switch {
	case c.OutageLimit > 0:
		text += " (--outage-limit)"
	case lowest != highest:
		text = "gaps above a limit of " + lowest + " to " + highest + " that follows the response time of the slowest clients"
	}
	if d.Omitted > 0 {
		text += ", except " + doc.Duration(d.Omitted) + " of gaps below 1s without a failed request"
	}
	if d.BelowLimit > 0 {
		text += ", and shorter ones without a leader or a quorum"
	}
	return text
}

// longerWriteOutage returns the outage of the writes, and whether answered reads hide it in the overall figure. They
// do so only in files with metric definitions before version 13.
func longerWriteOutage(r *result.Run) (writes values.Figure, longer bool) {
	writes, known := values.Of(r, "write.unavailable")
	return writes, known && outage.Outlasts(int64(writes.Value), r.Unavailable, r.OrdinaryGap)
}

func livelocks(r *result.Run) (facts doc.Facts) {
	for _, l := range finding.Livelocks(r) {
		facts = append(facts, doc.Bad.Fact("Livelock", livelock(&l)))
	}
	return facts
}

func livelock(l *result.Livelock) string {
	text := "no leader was elected"
	if l.Elected > 0 {
		text = "no leader lasted longer than " + doc.Duration(l.Longest)
	}
	text += fmt.Sprintf(" in the %s starting at %s, although n%d could reach a quorum: ", doc.Duration(l.Until-l.From), doc.Seconds(l.From), l.Hub)
	if l.Campaigns == 0 {
		return text + doc.Plural(l.Timeouts, "timeout") + ", but no replica won a pre-vote"
	}
	return text + doc.Plural(l.Timeouts, "timeout") + ", " + doc.Plural(l.Campaigns, "campaign") + ", " + doc.Plural(l.Elected, "election")
}

// list returns a table with a row for each of the first faults and elections. Phase times are measured
// from the fault.
func list(r *result.Run) []doc.Block {
	const limit = 2 * listed // Each fault can have the row of an election.
	elected := "elected"
	if slices.ContainsFunc(r.Faults, func(f result.Fault) bool { return followsCommand(r, &f) }) {
		elected = "took over"
	}
	t := &doc.Table{Title: "Faults", Columns: []doc.Column{{}, {Name: "at"}, {Name: "detected", Stage: true}, {Name: elected, Stage: true},
		{Name: "announced", Optional: 1, Stage: true}, {Name: "first commit", Stage: true}, {Name: "longest gap"},
		{Name: "rounds", Optional: 2}, {Name: "leader", Optional: doc.WideOnly}},
		Chart: doc.Chart{Kind: doc.Stages, Title: "Failover by phase", Caption: "Each bar starts at the fault that removed the leader."}}
	rows, unfinished := values.Changes(r), false
	if !r.Covers(result.AspectCommits) { // the verdict of an external cluster explains the faults that were skipped
		rows = slices.DeleteFunc(rows, func(c values.Change) bool { return c.Fault != nil && c.Fault.Skipped != "" })
	}
	if len(rows) == 0 {
		return nil
	}
	more := max(0, len(rows)-limit)
	for _, c := range rows[:len(rows)-more] {
		row := make([]doc.Cell, len(t.Columns))
		row[0].Text = "election"
		row[1] = doc.Instant.Cell(c.At())
		if f := c.Fault; f != nil {
			row[0].Text = faultName(f)
			if f.Skipped == "" && r.Commands.Offered > 0 {
				row[6] = wording.FigureCell(values.Outage(f), true)
			}
			if l := f.NewLeader; l != nil {
				row[3] = doc.Time(new(l.Seen - f.At))
				row[8].Text = smr.NodeID(l.Node).String()
			}
		}
		if e := c.Election; e != nil {
			for i, f := range values.Phases(r, e, c.At()) {
				if f != nil {
					row[2+i], unfinished = wording.FigureCell(*f, true), unfinished || f.AtLeast
				}
			}
			row[7] = doc.Cell{Value: float64(e.Rounds), Unit: doc.Whole, AtLeast: row[3].AtLeast}
			if e.Leader != 0 {
				row[8].Text = "n" + strconv.FormatUint(uint64(e.Leader), 10)
			}
		}
		t.Rows = append(t.Rows, row)
	}
	t.Compact()
	out := []doc.Block{t}
	if slices.ContainsFunc(t.Columns, func(c doc.Column) bool { return c.Name == "announced" }) {
		out = append(out, doc.Note(wording.Announced))
	}
	if slices.ContainsFunc(r.Faults, func(f result.Fault) bool { return f.NewLeader != nil }) {
		out = append(out, doc.Note(elected+": a poll of the status first showed the new leader"))
	}
	if unfinished {
		out = append(out, unfinishedNote)
	}
	out = append(out, notShown(more))
	if values.HasSimultaneousFaults(r) {
		out = append(out, doc.Note("faults that began together share their longest gap, and any failover is listed once"))
	}
	if r.Routing() == smr.ToAny {
		out = append(out, doc.Note("this protocol has no leader to elect; any replica can propose"))
	}
	return out
}

// notShown returns the note that n rows of a table are left out, which is empty if none is.
func notShown(n int) doc.Note {
	if n == 0 {
		return ""
	}
	return doc.Note(doc.Count(n) + " more not shown; use --output to save them all")
}

// faultName describes a fault in a row of a table.
func faultName(f *result.Fault) string {
	name := wording.Sentences(f.Action, f.Amount, f.Target)
	if f.Until != nil && !f.Instant() {
		name += " for " + doc.Short(round2(*f.Until-f.At))
	}
	return name
}

// unfinishedNote explains the lower bounds in a table of failovers.
const unfinishedNote = doc.Note("> marks a lower bound: an unfinished failover counts with the time for which it was observed")

// round2 rounds ns to two significant digits.
func round2(ns int64) int64 {
	scale := int64(1)
	for ns/scale >= 100 {
		scale *= 10
	}
	return (ns + scale/2) / scale * scale
}

// distributions summarizes the election phases over many faults.
func distributions(r *result.Run, injected int) []doc.Block {
	d := r.Distributions
	t := &doc.Table{Title: doc.Plural(injected, "fault"), Columns: []doc.Column{{}, {Name: "count"}, {Name: "never"}, {Name: "min"}, {Name: "p50"}, {Name: "p90"}, {Name: "max"}, {Name: "mean"}}}
	rows := []struct {
		name string
		s    *result.Spread
	}{{"detected", &d.Detected}, {"elected", &d.Elected}, {"announced", &d.Announced}, {"first commit", &d.FirstCommit}, {"unavailable", &d.Unavailable}}
	if !r.Routing().HasLeader() {
		rows = rows[4:]
	}
	unfinished := false
	for _, row := range rows {
		n, bounded := row.s.Count, row.s.ShortestWait != nil
		if bounded { // the statistics include the unfinished cases
			n, unfinished = n+row.s.Never, true
		}
		cells := []doc.Cell{doc.Words(row.name), doc.Whole.Cell(row.s.Count), doc.Whole.Cell(row.s.Never)}
		for i, v := range []*int64{&row.s.Min, &row.s.P50, &row.s.P90, &row.s.Max, wording.Rounded(&row.s.Mean)} {
			known := n > 0 && (i != 2 || measure.Enough(n, .9))
			cells = append(cells, wording.FigureCell(values.Figure{Value: float64(*v), AtLeast: row.s.AtLeast(*v) || i == 4 && bounded}, known))
		}
		t.Rows = append(t.Rows, cells)
	}
	out := []doc.Block{t}
	if unfinished {
		out = append(out, unfinishedNote)
	}
	if !measure.Enough(injected, .9) {
		out = append(out, doc.Note("p90 is blank because it needs at least 100 samples"))
	}
	return out
}
