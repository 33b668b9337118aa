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
// upgrade, some nodes usually restart first, so that those faults meet a cluster of mixed versions.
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
	oneInCases := 8
	if cluster.Upgrades { // A new version is likelier than an old one to lose its data.
		oneInCases = 3
	}
	if d.supports(fault.Restart) && oneIn(d, oneInCases) {
		return d.after(faults, d.restartLastCopy(Time(length)))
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
	return d.after(faults, at+span)
}

// restartLastCopy restarts the focus when a bare majority has the latest writes, and removes the rest of that majority.
// In any other restart, the leader would replace what the node has lost, and nobody would notice.
func (d *liveDrawer) restartLastCopy(at Time) (end Time) {
	stale, rest := d.halves()
	lag, away := 3*d.election, 4*d.election
	d.add(at, lag, "crash %s", stale)
	d.add(at+lag-d.election/50, 0, "restart node %d force", d.focus)
	d.add(at+lag, away, "crash %s", rest)
	return at + lag + away + 2*d.election
}

// after returns a schedule of the given faults and the drawn ones, and its length.
func (d *liveDrawer) after(faults []fault.Fault, end Time) ([]fault.Fault, time.Duration) {
	all := slices.Concat(faults, d.faults)
	slices.SortStableFunc(all, func(a, b fault.Fault) int { return cmp.Compare(a.At, b.At) })
	return all, time.Duration(wholeMilliseconds(end))
}
