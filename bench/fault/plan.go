package fault

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Layout describes the replicas that a schedule needs.
type Layout struct {
	Replicas int      // the initial voters and all replicas that are added; they are numbered from 1
	Regions  []string // region of each replica; nil if there are no regions
	Changes  bool     // whether the schedule has a membership change

	// The range of the number of voters, if every operation succeeds that can.
	FewestVoters, MostVoters int
}

// Plan completes a schedule for a cluster that starts with the given number of voters, and returns
// its layout. The schedule need not be valid.
//
// Plan sets Fault.With in each replace that names no new replica. It goes through them in time
// order, and takes the lowest number that is neither in use nor added by another operation.
//
// home returns the default region of a replica, and is nil if there are no regions. A new replica is
// in the region given by Fault.In. Without it, a replacement is in the region of the replica that it
// replaces, if that is named by its number. Any other replica is in its default region.
func Plan(faults []Fault, voters int, home func(smr.NodeID) string) Layout {
	changes := changesOf(faults)
	layout := Layout{Replicas: voters, Changes: len(changes) > 0, FewestVoters: voters, MostVoters: voters}
	reserved, next := newcomers(changes), smr.NodeID(max(voters, 0))
	for _, c := range changes {
		if c.Verb == Replace && c.With == smr.None {
			for next++; slices.Contains(reserved, next); next++ {
			}
			c.With = next
		}
		layout.Replicas = max(layout.Replicas, int(c.Joins()))
	}
	if layout.Changes {
		m := initialMembers(voters)
		for _, c := range changes {
			m.apply(c.Fault)
			layout.FewestVoters, layout.MostVoters = min(layout.FewestVoters, m.fewest), max(layout.MostVoters, m.most)
		}
	}
	if home != nil {
		layout.Regions = place(changes, voters, layout.Replicas, home)
	}
	return layout
}

// FewestWithoutPromotions returns the lowest number of voters in a planned schedule if no new replica
// ever catches up, so that each add and promote fails.
func FewestWithoutPromotions(faults []Fault, voters int) int {
	m := initialMembers(voters)
	for _, c := range changesOf(faults) {
		if c.Verb != Add && c.Verb != Promote {
			m.apply(c.Fault)
		}
	}
	return m.fewest
}

// InitialVoters returns the number of voters that a cluster should start with, so that the given
// number of replicas is enough for the schedule. If there is no such number, it returns one that fits
// the node numbers in the schedule.
func InitialVoters(faults []Fault, replicas int) int {
	changes := changesOf(faults)
	named := newcomers(changes)
	spares := len(named) + lists.Count(changes, func(c change) bool { return c.Verb == Replace && c.With == smr.None })
	if len(named) == 0 {
		return max(replicas-spares, 1)
	}
	return max(min(max(replicas, int(slices.Max(named)))-spares, int(slices.Min(named))-1), 1)
}

// change is a membership change and its position in the schedule.
type change struct {
	*Fault
	index int
}

// changesOf returns the membership changes of a schedule in the order in which they run, ignoring
// jitter.
func changesOf(faults []Fault) (changes []change) {
	for i := range faults {
		if faults[i].Verb.ChangesMembers() {
			changes = append(changes, change{&faults[i], i})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.At, b.At) })
	return changes
}

// newcomers returns the replicas that join by number before any other change has named them.
func newcomers(changes []change) (ids []smr.NodeID) {
	named := map[smr.NodeID]bool{smr.None: true}
	for _, c := range changes {
		if id := c.Joins(); !named[id] {
			ids = append(ids, id)
		}
		named[c.Joins()], named[c.Target.node()] = true, true
	}
	return ids
}

// place returns the region of each replica. The first change that adds a replica decides its region.
func place(changes []change, voters, replicas int, home func(smr.NodeID) string) []string {
	regions := make([]string, max(replicas, 0))
	for i := range regions {
		regions[i] = home(smr.NodeID(i + 1))
	}
	placed := map[smr.NodeID]bool{smr.None: true}
	for _, c := range changes {
		id, old := c.Joins(), c.Target.node()
		switch {
		case placed[id] || int(id) <= voters:
		case c.In != "":
			regions[id-1] = c.In
		case c.Verb == Replace && old != smr.None && int(old) <= replicas:
			regions[id-1] = regions[old-1]
		}
		placed[id] = true
	}
	return regions
}
