package swarm

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// The time that a live case allows for its operations, in election timeouts. A server may refuse a membership change
// for some seconds after a fault.
const operationElections, changeElections = 8, 18

// DrawOperations extends a schedule from [DrawSchedule] with the operations among cluster.Verbs, and with faults that
// may interrupt them. They follow the given faults, so that a seed still finds what it found without them. In an
// upgrade, some nodes also restart first, so that those faults meet a cluster of mixed versions.
func DrawOperations(cluster LiveCluster, seed uint64, faults []fault.Fault, length time.Duration) ([]fault.Fault, time.Duration) {
	d := newLiveDrawer(cluster, ^seed) // The random numbers must differ from those of the given faults.
	scripts := lists.Filter([][]string{
		{"restart leader"}, {"restart any", "restart any"}, {"restart all in turn"}, {"restart all in turn"},
		{"transfer to follower", "transfer to follower"}, {"drain leader"},
		{"replace follower"}, {"replace leader"}, {"replace leader", "restart leader"},
		{"add node " + smr.NodeID(cluster.Nodes+1).String(), "remove " + pick(d, "leader", "follower")},
	}, func(script []string) bool {
		return !slices.ContainsFunc(script, func(action string) bool { return !d.supports(scripted(action, 0, 0).Verb) })
	})
	if len(scripts) == 0 {
		return faults, length
	}
	if cluster.Upgrades {
		d.add(d.election/2, 0, "restart %s", pick(d, d.others().String()+" in turn", "any"))
	}
	at, span := Time(length), operationElections*d.election
	for _, action := range pick(d, scripts...) {
		d.add(at, 0, "%s", action)
		if scripted(action, 0, 0).Verb.ChangesMembers() {
			span = changeElections * d.election
		}
	}
	for range pick(d, 0, 1, 1, 2) {
		after := fraction(d.Rand, pick(d, d.election/2, span/2))
		d.add(at+after, d.around(d.election), "%s", d.outage(pick(d, "leader", "follower", "any")))
	}
	all := slices.Concat(faults, d.faults)
	slices.SortStableFunc(all, func(a, b fault.Fault) int { return cmp.Compare(a.At, b.At) })
	return all, time.Duration(wholeMilliseconds(at + span))
}
