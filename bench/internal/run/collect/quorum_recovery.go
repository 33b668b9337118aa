package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// addQuorumRecoveries sets [result.Fault.QuorumRecovery] in the records of the faults. stalls has the gaps of the writes.
func (r *Run) addQuorumRecoveries(records []result.Fault, stalls *measure.Outages) {
	if r.Outcome.QuorumRule == result.QuorumNone {
		return
	}
	for i, f := range r.Faults {
		if f.Record.Skipped != "" || f.Until >= r.To-r.From {
			continue
		}
		gap, waiting := stalls.At(f.Until)
		if !waiting || r.hasQuorum(f.Until-1) || !r.hasQuorum(f.Until) {
			continue
		}
		end := r.keepsQuorum(f.Until, gap.To)
		records[i].QuorumRecovery = new(int64(end - f.Until))
		records[i].QuorumRecoveryAtLeast = end < gap.To || stalls.IsUnfinished(gap)
	}
}

// markLostQuorums sets [result.Gap.LostQuorum] in the outages that had no quorum at their start, in their middle or when a
// fault began in them.
func (r *Run) markLostQuorums(gaps []result.Gap) {
	faults := lists.Map(r.injected(), func(f *inject.Applied) smr.Time { return smr.Time(f.Record.At) })
	hadCommand := r.hadCommand()
	for _, g := range lists.Pointers(gaps) {
		from, until := smr.Time(g.From), min(smr.Time(g.Until), r.To-r.From)
		if !g.Kind.Interrupts() || from >= until {
			continue
		}
		if !g.AtLeast && hadCommand && !r.hasQuorum(until) { // An operator's command can make do without a majority.
			continue
		}
		times := append([]smr.Time{from, (from + until) / 2}, faults[passed(faults, from):passed(faults, until-1)]...)
		if i := slices.IndexFunc(times, func(t smr.Time) bool { return !r.hasQuorum(t) }); i >= 0 {
			_, g.LostQuorum = r.quorumAt(times[i], true)
		}
	}
}

// hadCommand reports whether the schedule ran a command from the description of the servers.
func (r *Run) hadCommand() bool {
	return slices.ContainsFunc(r.Operations, func(o result.Operation) bool { return o.Command != "" })
}

// hasQuorum reports whether enough voters for an election and a commit could communicate and write at a time.
func (r *Run) hasQuorum(at smr.Time) bool { return r.hubAt(at, true) != smr.None }

// keepsQuorum returns the time of the first fault between from and to that leaves no quorum, or to if there is none.
func (r *Run) keepsQuorum(from, to smr.Time) smr.Time {
	starts := r.events().starts
	for _, at := range starts[passed(starts, from):] {
		if at >= to || !r.hasQuorum(at) {
			return min(at, to)
		}
	}
	return to
}
