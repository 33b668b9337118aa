package inject

import (
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// holds are the stalls that precede the power losses of a [cluster.SyncHolder]. A power loss chooses its targets
// when its hold begins.
type holds struct {
	length  smr.Time
	pending []fault.Action       // the power losses whose holds have not begun
	active  map[int]fault.Effect // by the ID of the action
}

func newHolds(s cluster.System, actions []fault.Action) holds {
	h := holds{active: map[int]fault.Effect{}}
	if holder, ok := s.(cluster.SyncHolder); ok && holder.SyncHold() > 0 {
		h.length = holder.SyncHold()
		h.pending = lists.Filter(actions, func(a fault.Action) bool { return a.Fault.Verb.LosesPower() && !a.Undo })
	}
	return h
}

// nextHold returns when the next hold begins, or Never.
func (j *Injector) nextHold() smr.Time {
	if len(j.holds.pending) == 0 {
		return smr.Never
	}
	return j.from + max(0, j.holds.pending[0].At-j.holds.length)
}

// holdStall returns the fault that a hold consists of. It is not part of the result.
func holdStall() *Applied {
	return &Applied{Action: fault.Action{Fault: &fault.Fault{Verb: fault.DiskStall}}}
}

// beginHold stalls the disks of the next power loss. If that has no target yet, it tries again when it is due.
func (j *Injector) beginHold() {
	a := j.holds.pending[0]
	j.holds.pending = j.holds.pending[1:]
	effect, err := a.Resolve(j)
	if err != nil {
		return
	}
	j.holds.active[a.ID] = effect
	j.note(j.now(), "the syncs of %s are held for a power loss", effect.Text)
	for _, id := range effect.Nodes {
		j.injectDisk(holdStall(), id)
	}
}

// heldEnough returns the earliest time for an action. On a busy machine, stalling the disks can take as long as the
// hold was to last. The power loss, and all that follows, then waits for half of it, or it would discard nothing.
func (j *Injector) heldEnough(a *fault.Action) (earliest smr.Time) {
	for _, id := range j.holds.active[a.ID].Nodes {
		earliest = max(earliest, j.disks.stalledAt[id]+j.holds.length/2)
	}
	return earliest
}

// resolve returns the targets of an action that is due.
func (j *Injector) resolve(a fault.Action) (fault.Effect, error) {
	if effect, isHeld := j.holds.active[a.ID]; isHeld {
		return effect, nil
	}
	return a.Resolve(j)
}

// heldFor returns the shortest time for which the syncs of a target of a power loss have been held, by its hold or
// by an earlier stall. It leaves out the replicas that are down.
func (j *Injector) heldFor(a *Applied) smr.Time {
	var times []smr.Time
	for _, id := range j.holds.active[a.Action.ID].Nodes {
		if j.down[cluster.ReplicaCrash][id] == 0 {
			times = append(times, j.now()-max(j.disks.stalledAt[id], j.from+j.RestartedAt(id)))
		}
	}
	if len(times) == 0 {
		return 0
	}
	return slices.Min(times)
}

// endHold ends the hold of an action, if it has one.
func (j *Injector) endHold(action int) {
	for _, id := range j.holds.active[action].Nodes {
		j.healDisk(holdStall(), id)
	}
	delete(j.holds.active, action)
}

// cancelHolds ends the holds whose power losses will not happen.
func (j *Injector) cancelHolds() {
	j.holds.pending = nil
	for _, action := range slices.Sorted(maps.Keys(j.holds.active)) {
		j.endHold(action)
	}
}
