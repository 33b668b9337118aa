package runreport

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// listedOutages is the most rows of the table of a running cluster's outages. It leaves out the shortest.
const listedOutages = 20

// interruptionOfService is an outage of a running cluster, a change of its server, or both.
type interruptionOfService struct {
	gap    *result.Gap
	change *result.LeaderChange
	lost   uint64 // acknowledged writes
}

func (i interruptionOfService) at() int64 {
	if i.gap != nil {
		return i.gap.From
	}
	return i.change.Seen
}

// rank orders the rows by their importance.
func (i interruptionOfService) rank() int64 {
	if i.change != nil {
		return int64(smr.Never)
	}
	return i.gap.Length()
}

// distanceTo returns how far a time is from the row.
func (i interruptionOfService) distanceTo(at int64) int64 {
	if i.gap != nil {
		return max(i.gap.From-at, at-i.gap.Until, 0)
	}
	return max(i.change.Earliest-at, at-i.change.Latest(), 0)
}

// interruptionsOfService returns a row for each change of server in a running cluster, and for each other outage. A span of
// lost writes ends when its server fails, so it belongs to the row that is nearest to its end.
func interruptionsOfService(r *result.Run) (all []interruptionOfService) {
	outages := lists.Filter(outage.Of(r), func(g result.Gap) bool { return !outage.IsBetweenReads(r, g) })
	for _, c := range lists.Pointers(r.Running.LeaderChanges) {
		all = append(all, interruptionOfService{gap: finding.OutageOf(*c, outages), change: c})
	}
	for _, g := range lists.Pointers(outages) {
		if !slices.ContainsFunc(all, func(i interruptionOfService) bool { return i.gap != nil && *i.gap == *g }) {
			all = append(all, interruptionOfService{gap: g})
		}
	}
	if len(all) == 0 || !knowsLossByRow(r) {
		return all
	}
	for _, span := range r.LostWrites.Worst().BySpan {
		nearest := slices.MinFunc(lists.Pointers(all), func(a, b *interruptionOfService) int {
			return cmp.Compare(a.distanceTo(span.Until), b.distanceTo(span.Until))
		})
		nearest.lost += span.Lost
	}
	return all
}

// knowsLossByRow reports whether all lost writes were counted, and the result says when they were acknowledged.
func knowsLossByRow(r *result.Run) bool {
	return r.LostWrites.Complete() && len(r.LostWrites.Worst().BySpan) == r.LostWrites.Worst().Spans
}

// The columns of the table of outages.
const (
	timeOfDayColumn = iota
	atColumn
	lengthColumn
	onlyColumn
	lostColumn
	seenColumn
	serverColumn
	outageColumns
)

// cells returns the row of the table.
func (i interruptionOfService) cells(r *result.Run) []doc.Cell {
	row := make([]doc.Cell, outageColumns)
	row[timeOfDayColumn] = doc.Words(finding.TimeOfDay(r, i.at()))
	row[atColumn] = doc.Instant.Cell(i.at())
	switch g := i.gap; {
	case g != nil:
		row[lengthColumn] = wording.FigureCell(finding.GapLength(*g), true)
		row[onlyColumn].Text = g.Of
	case i.change.InWarmup:
		row[atColumn], row[lengthColumn] = doc.Words("warm-up"), doc.Words("unknown")
	default:
		row[lengthColumn] = doc.Words("none")
	}
	if knowsLossByRow(r) {
		row[lostColumn] = doc.Words(doc.Count(i.lost))
	}
	if i.wasPolled(r) {
		row[seenColumn] = doc.Time(new(i.change.Seen - i.gap.From))
	}
	if c := i.change; c != nil {
		row[serverColumn].Text = cmp.Or(c.Former, smr.NodeID(c.From).String()) + " to " + cmp.Or(c.Successor, smr.NodeID(c.Node).String())
	} else if r.Running.Identified {
		row[serverColumn].Text = "no change seen"
	}
	return row
}

// wasPolled reports whether the row has an outage in which a poll of the nodes has shown a new leader.
func (i interruptionOfService) wasPolled(r *result.Run) bool {
	return i.gap != nil && i.change != nil && i.change.Seen >= i.gap.From && !r.Running.Identified
}

// outagesByTimeOfDay lists the outages of a running cluster, so that they can be found in the logs of its servers.
func outagesByTimeOfDay(r *result.Run) []doc.Block {
	if r.Running == nil {
		return nil
	}
	all := interruptionsOfService(r)
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b interruptionOfService) int { return cmp.Compare(b.rank(), a.rank()) })
	shown := all[:min(len(all), listedOutages)]
	slices.SortStableFunc(shown, func(a, b interruptionOfService) int { return cmp.Compare(a.at(), b.at()) })
	t := &doc.Table{Title: "Outages (UTC)", Columns: []doc.Column{
		timeOfDayColumn: {}, atColumn: {Name: "at"}, lengthColumn: {Name: "length"}, onlyColumn: {Name: "only", Words: true},
		lostColumn: {Name: "lost"}, seenColumn: {Name: "seen after"}, serverColumn: {Name: "server", Words: true},
	}}
	t.Rows = lists.Map(shown, func(i interruptionOfService) []doc.Cell { return i.cells(r) })
	t.Compact()
	out := []doc.Block{t, notShown(len(all) - len(shown))}
	if slices.ContainsFunc(shown, func(i interruptionOfService) bool { return i.wasPolled(r) }) {
		out = append(out, doc.Note("seen after: from the start of the outage until a poll showed the new leader"))
	}
	return append(out, doc.Note("the measured period began at "+r.MeasuredFrom+" by the clock of this machine"))
}
