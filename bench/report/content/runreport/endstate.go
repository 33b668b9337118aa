package runreport

import (
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// endState returns the table of the state in which a run has left described servers, with its notes.
func endState(r *result.Run, title string) []doc.Block {
	e := r.EndState
	if e == nil {
		return nil
	}
	t := &doc.Table{Title: title, Columns: []doc.Column{{}, {Name: "state", Words: true}, {Name: "back after"}}}
	var details []doc.Block
	hasRivals := len(e.Leaders()) > 1
	for _, n := range e.Nodes {
		state, back := doc.Words(e.Words(n)), doc.Time(n.Return)
		isRival := n.State == result.NodeLeads && hasRivals
		if isRival || n.State.Missing() {
			state.Tone = doc.Bad
		} else if n.WasOut && n.Return == nil && n.State != result.NodeDown {
			back = doc.Words("unknown")
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(n.Name()), state, back})
		if n.Detail != "" {
			details = append(details, doc.Note(n.Name()+": "+n.Detail))
		}
	}
	t.Compact()
	out := append([]doc.Block{t}, details...)
	if lists.Count(e.Nodes, func(n result.NodeState) bool { return n.Return != nil }) > 0 {
		out = append(out, doc.Note("back after: from the end of the node's last fault until it had joined again"))
	}
	if e.LeaderUnknown {
		out = append(out, doc.Note("the status in the server config does not tell whether a node leads"))
	}
	if why := finding.WhyMembershipIsUnknown(e); why != "" && !e.Early {
		out = append(out, doc.Note(why))
	}
	if e.Early {
		out = append(out, doc.Note("the run ended before the cluster had had its time to settle"))
	}
	return out
}
