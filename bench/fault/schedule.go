package fault

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Action is one step of a schedule: it either starts or undoes one occurrence of a fault.
// [Action.Resolve] chooses the affected replicas.
type Action struct {
	ID    int      // identifies the occurrence, numbered from 0 by start time; shared by its start and its undo
	At    smr.Time // when to act, from the start of the measured period
	Undo  bool
	Until smr.Time // end of the occurrence; Never means the end of the period
	Fault *Fault
	Seed  uint64 // seed for the random choices of this occurrence
}

// Expand returns the actions within [0, period), sorted by time. Among actions with the same time,
// undo actions come first, followed by starts in schedule order.
//
// An occurrence that extends beyond the period has Until set to Never and no undo action, because
// everything is undone when the period ends. An UntilHealed occurrence ends when the cluster has
// healed, or at the latest at Until, where its undo action is scheduled. Undoing an occurrence
// twice has no effect.
//
// An operation has only a start action, with Until set to Never.
//
// The same faults, period and seed always give the same actions. Each fault has its own random
// stream, so appending a fault to a schedule does not change the others. Expand limits each fault
// to MaxInstances occurrences in case the schedule was not validated.
func Expand(faults []Fault, period smr.Time, seed uint64) []Action {
	var starts []Action
	for rule := range faults {
		f := &faults[rule]
		rng := rand.New(rand.NewPCG(seed, uint64(rule)))
		n := min(f.count(period), MaxInstances)
		jittered := func(i int) smr.Time {
			at := f.At + smr.Time(i)*f.Every
			if f.Jitter > 0 {
				at += smr.Time(rng.Int64N(int64(f.Jitter) + 1))
			}
			return at
		}
		var next smr.Time
		if n > 0 {
			next = jittered(0)
		}
		for i := range n {
			a := Action{At: next, Until: smr.Never, Fault: f, Seed: rng.Uint64()}
			if i+1 < n {
				next = jittered(i + 1)
				if f.UntilHealed {
					a.Until = next
				}
			}
			if f.For > 0 {
				a.Until = a.At + f.For
			}
			if a.Until >= period || f.Verb.Instant() {
				a.Until = smr.Never
			}
			if a.At < period {
				starts = append(starts, a)
			}
		}
	}
	byTime := func(a, b Action) int { return cmp.Compare(a.At, b.At) }
	slices.SortStableFunc(starts, byTime)
	var undos []Action
	for id, a := range starts {
		starts[id].ID = id
		if a.Until != smr.Never {
			a.ID, a.At, a.Undo = id, a.Until, true
			undos = append(undos, a)
		}
	}
	all := append(undos, starts...)
	slices.SortStableFunc(all, byTime)
	return all
}
