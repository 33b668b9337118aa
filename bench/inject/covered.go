package inject

import (
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// whyCovered returns the reason why f can have no effect, if active faults keep its targets out of service until it
// ends. Otherwise it returns "". f must not be active yet.
func (j *Injector) whyCovered(f *Applied) string {
	verb := f.Action.Fault.Verb
	outlastsDowntime := verb.Instant() || verb == fault.DiskLose // The replica restarts with what these have changed.
	if outlastsDowntime {
		return ""
	}
	staysUnder := func(impact fault.Impact, id smr.NodeID) bool {
		return slices.ContainsFunc(j.active, func(other *Applied) bool {
			spec := other.Action.Fault
			isInForce := other.Record.Skipped == "" && spec.Verb.Impact() == impact && slices.Contains(other.Effect.Nodes, id)
			return isInForce && !spec.UntilHealed && j.scheduledEnd(other) >= j.scheduledEnd(f)
		})
	}
	staysDown := func(id smr.NodeID) bool { return staysUnder(fault.Kills, id) }
	staysPaused := func(id smr.NodeID) bool { return staysUnder(fault.Suspends, id) }
	hasEndDown := func(l fault.Link) bool { return staysDown(l.From) || staysDown(l.To) }
	switch {
	case verb.Subject() == fault.OnLinks:
		cutsClients := slices.ContainsFunc(f.Effect.ClientLinks, func(l fault.ClientLink) bool { return !staysDown(l.Node) })
		if allOf(f.Effect.Links, hasEndDown) && !cutsClients {
			return "another fault kept one end of each link down for the whole time"
		}
	case allOf(f.Effect.Nodes, staysDown):
		return "another fault kept " + f.Effect.Text + " down for the whole time"
	case verb.Impact() == fault.Suspends && allOf(f.Effect.Nodes, staysPaused):
		return "another fault kept " + f.Effect.Text + " paused for the whole time"
	}
	return ""
}

// scheduledEnd returns when the schedule ends f, or Never if it does not.
func (j *Injector) scheduledEnd(f *Applied) smr.Time {
	i := slices.IndexFunc(j.actions, func(a fault.Action) bool { return a.Undo && a.ID == f.Action.ID })
	if i < 0 {
		return smr.Never
	}
	return j.actions[i].At
}

// allOf reports whether there are targets, and each of them has a property.
func allOf[T any](targets []T, has func(T) bool) bool {
	return len(targets) > 0 && !slices.ContainsFunc(targets, func(target T) bool { return !has(target) })
}
