package inject

import (
	"cmp"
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
	system      cluster.SyncHolder
	length      smr.Time
	unannounced []fault.Action       // the power losses and the stalls before them, in the order in which their disks stall
	pending     []fault.Action       // the power losses whose holds have not begun
	active      map[int]fault.Effect // by the ID of the action
}

func newHolds(s cluster.System, actions []fault.Action) holds {
	h := holds{active: map[int]fault.Effect{}}
	if holder, ok := s.(cluster.SyncHolder); ok && holder.SyncHold() > 0 {
		h.system, h.length = holder, holder.SyncHold()
		h.pending = lists.Filter(actions, func(a fault.Action) bool { return a.Fault.Verb.LosesPower() && !a.Undo })
	}
	if len(h.pending) > 0 {
		last := h.pending[len(h.pending)-1].At
		stalls := lists.Filter(actions, func(a fault.Action) bool { return a.Fault.Verb == fault.DiskStall && !a.Undo && a.At < last })
		h.unannounced = slices.Concat(stalls, h.pending)
		slices.SortStableFunc(h.unannounced, func(a, b fault.Action) int { return cmp.Compare(h.stallOf(a), h.stallOf(b)) })
	}
	return h
}

// stallOf returns when a stall or a power loss is scheduled to stall its disks.
func (h *holds) stallOf(a fault.Action) smr.Time {
	if a.Fault.Verb.LosesPower() {
		return max(0, a.At-h.length)
	}
	return a.At
}

// nextAnnouncement returns when the system must be told of the next stall, or Never.
func (j *Injector) nextAnnouncement() smr.Time {
	h := &j.holds
	if len(h.unannounced) == 0 {
		return smr.Never
	}
	return j.from + max(0, h.stallOf(h.unannounced[0])-h.length)
}

// announceStall tells the system the targets that the next stall would have now.
func (j *Injector) announceStall() {
	a := j.holds.unannounced[0]
	j.holds.unannounced = j.holds.unannounced[1:]
	if effect, err := a.Resolve(j); err == nil {
		for _, id := range effect.Nodes {
			j.holds.system.ExpectStall(id)
		}
	}
}

// nextHold returns when the next hold begins, or Never.
func (j *Injector) nextHold() smr.Time {
	if len(j.holds.pending) == 0 {
		return smr.Never
	}
	return j.from + j.holds.stallOf(j.holds.pending[0])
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
	j.holds.holdTogether(effect.Nodes)
	for _, id := range effect.Nodes {
		j.injectDisk(holdStall(), id)
	}
}

// holdTogether holds the syncs of all targets of a stall. Otherwise the later ones would make durable what the first
// one is about to lose.
func (h *holds) holdTogether(targets []smr.NodeID) {
	if h.system != nil {
		for _, id := range targets {
			h.system.HoldSyncs(id)
		}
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
	j.holds.pending, j.holds.unannounced = nil, nil
	for _, action := range slices.Sorted(maps.Keys(j.holds.active)) {
		j.endHold(action)
	}
}
