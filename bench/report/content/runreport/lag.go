package runreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	mostCurves = 7 // the replicas that a chart of lag can tell apart
	mostPanels = 3 // the runs in that chart; each has a curve per replica, so more would make a page heavy
)

// lagIsNotable reports whether a run was at risk for a reason that its reader should know.
func lagIsNotable(r *result.Run) bool {
	l := r.Lag
	if l == nil {
		return false
	}
	disturbed := applied(r)+len(r.Operations) > 0
	farBehind := l.Max != nil && *l.Max >= finding.NotableLag
	return l.AtRisk > 0 && (disturbed || farBehind) || len(l.FallingBehind()) > 0
}

// atRisk returns the time at risk, or nil if it is not notable.
func atRisk(r *result.Run) doc.Facts {
	if !lagIsNotable(r) || r.Lag.AtRisk == 0 {
		return nil
	}
	text := timeAtRisk(r.Lag) + ": the time in which one more failure would have left no quorum of up-to-date "
	switch {
	case r.Groups != nil:
		text += "nodes; a node that is behind in some groups can be up to date in others"
	case r.QuorumRule == result.QuorumNone:
		text = timeAtRisk(r.Lag) + ": the time in which one more failure would have left no up-to-date replica"
	case r.QuorumRule == result.QuorumWitnesses:
		text = timeAtRisk(r.Lag) + ": the time in which one more failure would have left no up-to-date replica, " +
			"or no majority of the witnesses"
	case r.Protocol == smr.ExecName && r.QuorumRule != result.QuorumMajority:
		text += "replicas, if a quorum is a majority"
	default:
		text += "replicas"
	}
	return doc.Labeled("At risk", text)
}

func timeAtRisk(l *result.Lag) string {
	return doc.Bound(doc.Duration(l.AtRisk), l.AtRiskAtLeast)
}

// emptySnapshots says so if a replica of some run caught up by a snapshot without values.
func emptySnapshots(runs []namedRun) doc.Facts {
	if !slices.ContainsFunc(runs, func(r namedRun) bool { return finding.HadEmptySnapshot(r.Run) }) {
		return nil
	}
	return doc.Doubt.Labeled("Model", wording.EmptySnapshot)
}

// recoveryEvents names the causes of recoveries.
var recoveryEvents = map[result.RecoveryCause]string{
	result.AfterRestart: "its restart", result.AfterHealing: "the healing", result.AfterJoining: "it joined",
}

// recoveryNotes says how long replicas took to catch up and to be current. Of many recoveries, it has the longest.
func recoveryNotes(r *result.Run) (notes []doc.Block) {
	var all []result.LagRecovery
	if r.Lag != nil {
		all = r.Lag.Recoveries
	}
	if f, known := values.Of(r, "restart.catch_up"); known {
		notes = append(notes, doc.Note("the longest catch-up of a restarted replica took "+wording.Time(f)))
	}
	shown, among := all, ""
	if len(all) > few {
		byLength := func(a, b result.LagRecovery) int { return cmp.Compare(a.Took, b.Took) }
		shown = []result.LagRecovery{slices.MaxFunc(all, byLength)}
		among = fmt.Sprintf(" (the longest of %d recoveries)", len(all))
	}
	for _, recovery := range shown {
		notes = append(notes, doc.Note(describeRecovery(r, recovery)+among))
	}
	return notes
}

// describeRecovery says how long a replica took to be current. One that lost its log never counts as current, however
// soon it has caught up.
func describeRecovery(r *result.Run, recovery result.LagRecovery) string {
	node := smr.NodeID(recovery.Node)
	event := "after " + recoveryEvents[recovery.Cause] + " at " + doc.Seconds(recovery.At)
	lostLog := slices.ContainsFunc(r.Totals.Recoveries, func(restart result.Recovery) bool {
		return restart.Node == recovery.Node && restart.At <= recovery.At && restart.Lost
	})
	switch {
	case !recovery.AtLeast:
		return fmt.Sprintf("%v was up to date %s %s", node, timeToRecover(r, recovery), event)
	case !lostLog:
		return fmt.Sprintf("%v was still behind %s %s", node, timeToRecover(r, recovery), event)
	}
	return fmt.Sprintf("%v ran %s, but may not vote, because it lost its log", node, event)
}

// timeToRecover formats the length of a recovery, which is known only to within one sample.
func timeToRecover(r *result.Run, recovery result.LagRecovery) string {
	if !recovery.AtLeast && recovery.Took <= r.Lag.Resolution {
		return "at most " + doc.Short(round2(r.Lag.Resolution))
	}
	return doc.Duration(recovery.Took)
}

// lagTables returns a table with a row for each replica, and one of the recoveries if the notes do not list them all.
func lagTables(r *result.Run) []doc.Block {
	l := r.Lag
	if l == nil {
		return nil
	}
	t := &doc.Table{Title: "Lag", Columns: []doc.Column{
		{}, {Name: "max"}, {Name: "end"}, {Name: "growth per second"}, {Name: "not current"},
	}}
	for _, replica := range l.Replicas {
		name := smr.NodeID(replica.Node).String()
		if replica.Learner {
			name += " (learner)"
		}
		highest := doc.Time(replica.Max)
		highest.AtLeast = replica.MaxAtLeast
		var growth doc.Cell
		if g := replica.Growth; g != nil {
			growth = doc.Time(new(int64(g.Rate * float64(time.Second))))
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(name), highest, doc.Time(replica.End), growth, doc.Time(&replica.NotCurrent)})
	}
	t.Compact()
	blocks := []doc.Block{t, doc.Note(fmt.Sprintf("lag has a resolution of %s; a current replica trails the quorum by at most %s",
		doc.Duration(l.Resolution), doc.Duration(l.Allowance)))}
	if len(l.Recoveries) <= few {
		return blocks
	}
	recoveries := &doc.Table{Title: "Recoveries", Columns: []doc.Column{{}, {Name: "at"}, {Name: "current after"}}}
	for _, recovery := range l.Recoveries[:min(len(l.Recoveries), listed)] {
		took := doc.Time(&recovery.Took)
		took.AtLeast = recovery.AtLeast
		name := fmt.Sprintf("%v, %s", smr.NodeID(recovery.Node), recovery.Cause)
		recoveries.Rows = append(recoveries.Rows, []doc.Cell{doc.Words(name), doc.Instant.Cell(recovery.At), took})
	}
	return append(blocks, recoveries, notShown(len(l.Recoveries)-len(recoveries.Rows)))
}

// lagChart plots the lag of each replica over time, with one panel per run. It returns nil if no run has enough samples.
func lagChart(runs ...namedRun) *doc.Figure {
	f := &doc.Figure{
		Title: "Lag over time", Extra: true,
		X: doc.Axis{Title: "time since the start of the measured period", Unit: doc.Instant},
	}
	for _, r := range runs {
		events := timeline(r.Run)
		if r.Lag == nil || events == nil {
			continue
		}
		p := doc.Panel{Y: doc.Axis{Title: "lag", Unit: doc.Nanoseconds}, Curves: lagCurves(r.Lag)}
		if len(runs) > 1 {
			p.Title = r.name
		}
		p.Lanes = lists.Filter(events.Lanes, func(l doc.Lane) bool {
			isFault := func(f result.Fault) bool { return f.Action == l.Name }
			return l.Name == "operation" || slices.ContainsFunc(r.Faults, isFault)
		})
		if len(r.Lag.Risks) > 0 {
			p.Lanes = append(p.Lanes, doc.Lane{Name: "risk", Bar: true, Spans: lists.Map(r.Lag.Risks, riskSpan)})
		}
		f.Panels = append(f.Panels, p)
		f.X.To = max(f.X.To, float64(r.Measured))
		f.Extra = f.Extra && !lagIsNotable(r.Run)
	}
	if slices.ContainsFunc(f.Panels, func(p doc.Panel) bool { return len(p.Lanes) > 0 }) {
		f.Key = "A line is interrupted while its replica is not running. Shaded areas are faults or operations, and a bar is time at risk."
	}
	f.Caption = wording.Sentences("The highest lag of each replica in each interval.", f.Key)
	switch len(f.Panels) {
	case 0:
		return nil
	case 1: // A terminal draws only the lanes of the whole figure.
		f.Lanes, f.Panels[0].Lanes = f.Panels[0].Lanes, nil
	}
	return f
}

func riskSpan(s result.LagSpan) doc.Span {
	text := doc.Seconds(s.From) + " to " + doc.Seconds(s.Until)
	return doc.Span{From: float64(s.From), To: float64(s.Until), Sign: '!', Name: "one more failure would leave no quorum of up-to-date replicas", Text: text}
}

// lagCurves returns the curves of the replicas with the highest lag, in the order of their IDs.
func lagCurves(l *result.Lag) []doc.Curve {
	replicas := lists.Filter(l.Replicas, func(r result.ReplicaLag) bool { return r.Max != nil })
	slices.SortStableFunc(replicas, func(a, b result.ReplicaLag) int { return cmp.Compare(*b.Max, *a.Max) })
	replicas = replicas[:min(len(replicas), mostCurves)]
	slices.SortFunc(replicas, func(a, b result.ReplicaLag) int { return cmp.Compare(a.Node, b.Node) })
	return lists.Map(replicas, func(r result.ReplicaLag) doc.Curve {
		curve := doc.Curve{Name: smr.NodeID(r.Node).String()}
		for i, lag := range r.Series {
			y := math.NaN()
			if lag != nil {
				y = float64(*lag)
			}
			curve.X, curve.Y = append(curve.X, float64(int64(i)*l.Step)), append(curve.Y, y)
		}
		return curve
	})
}

// lagOfRuns returns the chart of a page about lag.
func lagOfRuns(runs []namedRun) []doc.Block {
	runs = lists.Filter(runs, func(r namedRun) bool { return r.Lag != nil && r.Lag.Max != nil })
	if len(runs) <= mostPanels {
		return []doc.Block{lagChart(runs...)}
	}
	slices.SortStableFunc(runs, func(a, b namedRun) int { return cmp.Compare(*b.Lag.Max, *a.Lag.Max) })
	f := lagChart(runs[:mostPanels]...)
	if f != nil {
		f.Caption += fmt.Sprintf(" These are the %d runs with the highest lag.", mostPanels)
	}
	return []doc.Block{f}
}
