package finding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// circumstancesOf returns a clause that says how many nodes were down in the middle of an outage of described servers,
// and whether a leader among them had no successor. It names no cause. It returns "" if no node was down, or if one node
// was and an ordinary failover followed.
func circumstancesOf(r *result.Run, gap result.Gap) string {
	middle := (gap.From + min(gap.Until, r.Measured)) / 2
	stops := lists.Filter(r.Faults, func(f result.Fault) bool {
		return stopsNodes(&f) && wasInjected(f) && f.At <= middle && (f.Until == nil || middle < *f.Until)
	})
	down := lists.FlatMap(stops, func(f result.Fault) []uint32 { return f.Nodes })
	slices.Sort(down)
	count := len(slices.Compact(down))

	hitLeader := lists.Filter(stops, func(f result.Fault) bool { return f.HitLeader != nil && *f.HitLeader })
	hadNoSuccessor := len(hitLeader) > 0 && hitLeader[len(hitLeader)-1].NewLeader == nil && !r.PresumedLeader && r.Nodes > 1
	isOrdinary := count == 1 && len(hitLeader) > 0 && !hadNoSuccessor
	if count == 0 || isOrdinary || !gap.Kind.Interrupts() {
		return ""
	}
	verb := "were"
	if count == 1 {
		verb = "was"
	}
	text := fmt.Sprintf(", while %d of %s %s down", count, doc.Plural(r.Nodes+len(r.Witnesses), "node"), verb)
	from, until := gap.From, gap.Until
	for _, f := range stops {
		from, until = max(from, f.At), min(until, *cmp.Or(f.Until, &gap.Until))
	}
	text += partOf(gap, until-from)
	if hadNoSuccessor {
		text += " and no other node took over as the leader"
	}
	return text
}

// partOf returns a phrase that gives the length of a circumstance of a gap, or "" if that lasted for nearly all of it.
func partOf(gap result.Gap, length int64) string {
	const nearlyAll = 0.9
	if float64(length) >= nearlyAll*float64(gap.Length()) {
		return ""
	}
	return " for " + doc.Duration(length) + " of that time"
}

// stopsNodes reports whether the targets of a fault do not run while it is in force.
func stopsNodes(f *result.Fault) bool {
	return slices.ContainsFunc(fault.Verbs(), func(v fault.Verb) bool {
		return v.String() == f.Action && (v.Impact() == fault.Kills || v.Impact() == fault.Suspends)
	})
}
