package swarm

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// lasting draws permanent faults on nodes that are not needed for a quorum. The timeouts allow for
// disk and link latency (see timers), so the other nodes must make progress.
func (d *drawer) lasting(p smr.Protocol) {
	c, out := d.c, d.mayLoseLog
	if d.IntN(4) > 0 || c.spare() == 0 || p.CannotSurvive&smr.LeaderCrashes != 0 {
		return
	}
	if d.IntN(2) == 0 {
		c.PreVote, c.CheckQuorum = true, true
	}
	if c.guarded() && !needsConnectedQuorum(p) && !c.Reconfigures && out.Len() == 0 && d.IntN(3) == 0 {
		d.hub()
		return
	}
	for out.Len() < c.spare() {
		out.Add(d.IntN(c.Nodes))
	}
	kinds := []Kind{Crash, Pause, Isolate}
	if c.guarded() {
		kinds = append(kinds, Isolate, Cut, Cut, Cut, DiskStall, DiskStall, DiskSlow, Delay, Drift)
	}
	for i := range c.Nodes {
		if !out.Has(i) {
			continue
		}
		f := Fault{At: pick(d, 0, d.gap(c.ElectionMax/2)), Kind: pick(d, kinds...), Node: i + 1, For: maxSpan}
		switch f.Kind {
		case Isolate:
			f.OneWay = c.guarded() && d.IntN(2) == 0
		case DiskSlow, Delay:
			f.Extra = d.gap(pick(d, 4*c.ElectionMin, c.ElectionMax))
		case Drift:
			f.P = pick(d, -.5, .5, 1)
		case Cut:
			for _, peer := range d.Perm(c.Nodes)[:1+d.IntN(c.Nodes-1)] {
				if peer != i {
					cut := f
					cut.Peer, cut.OneWay = peer+1, d.IntN(3) == 0
					c.Lasting = append(c.Lasting, cut)
				}
			}
			continue
		}
		c.Lasting = append(c.Lasting, f)
	}
}

// needsConnectedQuorum reports whether p makes progress only if the nodes of a quorum can all reach
// each other. With log matching, the only node that reaches a quorum may lack an entry of the last
// leader, and then no node can lead. With owners, every node waits for the instances of the others.
func needsConnectedQuorum(p smr.Protocol) bool { return p.LogMatching || hasOwners(p) }

// hub cuts all links except those of one node.
func (d *drawer) hub() {
	c, hub := d.c, d.IntN(d.c.Nodes)
	at := d.gap(c.ElectionMax / 2)
	for a := range c.Nodes {
		for b := range a {
			if a != hub && b != hub {
				c.Lasting = append(c.Lasting, Fault{At: at, Kind: Cut, Node: a + 1, Peer: b + 1, For: maxSpan})
			}
		}
	}
}

// guarded reports whether a partially connected node is unable to disrupt the other nodes. That
// takes both pre-vote and check-quorum (Raft dissertation, sections 6.2 and 9.6).
func (c *Case) guarded() bool { return c.PreVote && c.CheckQuorum }

// partial reports whether a lasting fault may leave its node partially connected.
func (f Fault) partial() bool {
	return f.OneWay || f.Kind != Crash && f.Kind != Pause && f.Kind != Isolate
}

// validateLasting returns an error if the lasting faults may leave no working quorum.
func (c *Case) validateLasting() error {
	for i := range c.Lasting {
		f := &c.Lasting[i]
		if err := f.validate(c.Nodes); err != nil {
			return fmt.Errorf("case: lasting[%d]: %w", i, err)
		}
		if f.On != "" {
			return fmt.Errorf("case: lasting[%d]: a lasting fault cannot have a trigger", i)
		}
		if f.Node == 0 || f.Side != 0 && f.Kind != Partition || f.losing() || f.Kind == Replay || f.partial() && !c.guarded() {
			return fmt.Errorf("case: lasting[%d]: a %s fault on node %d may prevent a healthy quorum from making progress", i, f.Kind, f.Node)
		}
	}
	most := 0
	for _, reached := range c.reached() {
		most = max(most, reached.Len())
	}
	if need := c.Nodes - c.spare(); len(c.Lasting) > 0 && most < need {
		return fmt.Errorf("case: the lasting faults leave no quorum: at most %d nodes are connected, but %d are needed", most, need)
	}
	return nil
}

// reached returns the nodes that each node can reach during the lasting faults, including itself.
func (c *Case) reached() []smr.Set {
	out, reached := c.mayLoseLog(), make([]smr.Set, c.Nodes)
	for i := range c.Lasting {
		if f := &c.Lasting[i]; !f.onLink() {
			out.Add(f.Node - 1)
		}
	}
	for a := range reached {
		for b := range reached {
			cut := func(f Fault) bool {
				return f.onLink() && (f.Node == a+1 && f.Peer == b+1 || f.Node == b+1 && f.Peer == a+1)
			}
			if !out.Has(a) && !out.Has(b) && !slices.ContainsFunc(c.Lasting, cut) {
				reached[a].Add(b)
			}
		}
	}
	return reached
}

// hasConnectedQuorum reports whether the lasting faults leave a quorum whose nodes can all reach
// each other.
func (c *Case) hasConnectedQuorum() bool {
	reached, need := c.reached(), c.Nodes-c.spare()
	var extend func(from, have int, common smr.Set) bool
	extend = func(from, have int, common smr.Set) bool {
		for i := from; i < c.Nodes && have < need; i++ {
			if common.Has(i) && extend(i+1, have+1, common.Intersection(reached[i])) {
				return true
			}
		}
		return have >= need
	}
	var all smr.Set
	for i := range c.Nodes {
		all.Add(i)
	}
	return extend(0, 0, all)
}

// The number of events after which progress under lasting faults is checked again: in total, and per
// node if instances have owners.
const stallEvents, ownerEvents = 12_000, 900

// runLasting injects the lasting faults and requires the remaining quorum to acknowledge commands.
func (r *run) runLasting() error {
	if len(r.Lasting) == 0 {
		return nil
	}
	r.healAll()
	r.endEvictions()
	began := r.cluster.Now()
	lastStart := began
	r.lastingFrom = began
	for i := range r.Lasting {
		f := &r.Lasting[i]
		r.down.Add(f.Node - 1)
		r.at(began+smr.Time(f.At), func() { r.injectLasting(f) })
		lastStart = max(lastStart, began+smr.Time(f.At))
	}
	r.cluster.Load(began, smr.Never)
	if err := r.serves(lastStart); err != nil {
		return err
	}
	if err := r.everyGroupServes(); err != nil {
		return err
	}
	// A stalled disk takes some time to fill its replica's in-memory log, and the instances of a failed
	// owner have to be recovered again and again, so check again later.
	events := uint64(stallEvents)
	switch stalled := slices.ContainsFunc(r.Lasting, func(f Fault) bool { return f.Kind == DiskStall }); {
	case hasOwners(r.protocol) && stalled:
		events = ownerEvents * uint64(r.Nodes)
	case hasOwners(r.protocol):
		events = ownerEvents * uint64(r.Nodes) / 4
	case !stalled:
		return nil
	}
	full := r.cluster.Simulated() + events
	if _, err := r.await(r.cluster.Now()+r.untilServed(), func() bool { return r.cluster.Simulated() >= full }); err != nil {
		return err
	}
	if err := r.serves(r.cluster.Now()); err != nil || !needsKeys(r.protocol) {
		return err
	}
	return r.drains()
}

// drains requires a response to every command in flight. Without a total order, one acknowledged
// command does not show that the commands on other keys can make progress.
func (r *run) drains() error {
	r.cluster.Unload()
	limit := r.untilServed()
	done := func() bool { r.revive(); return r.cluster.Open() == 0 }
	drained, err := r.whileDraining(r.act, limit, done)
	if err == nil && !drained {
		r.fail(invariant.Progress, smr.None, "not every command was acknowledged within %v, although a quorum was healthy: %d commands in flight, %s",
			limit, r.cluster.Open(), cluster.Describe(r.cluster.Replicas()))
	}
	return err
}

// injectLasting injects a lasting fault and records that it is in force.
func (r *run) injectLasting(f *Fault) {
	r.inject(*f)
	r.inForce = append(r.inForce, f)
}

// inForceAt returns the lasting faults that have begun and have not ended at now.
func (r *run) inForceAt(now smr.Time) []*Fault {
	return lists.Filter(r.inForce, func(f *Fault) bool { return now < r.lastingFrom+smr.Time(f.At+f.For) })
}

// describeAll lists faults that each name their node.
func describeAll(faults []*Fault, nodes int) string {
	return strings.Join(lists.Map(faults, func(f *Fault) string { return f.describe(nodes) }), "; ")
}

// exclusion returns the value of [smr.Protocol.CannotSurvive] that keeps a kind of lasting fault out
// of generated cases, and its name. LeaderCrashes excludes every lasting fault, so it is the answer
// for kinds that have no value of their own.
func exclusion(k Kind) (smr.Faults, string) {
	switch k {
	case DiskStall:
		return smr.HungLogs, "smr.HungLogs"
	case Crash:
		return smr.Crashes, "smr.Crashes"
	case Pause:
		return smr.Pauses, "smr.Pauses"
	case Isolate, Cut:
		return smr.Cuts, "smr.Cuts"
	}
	return smr.LeaderCrashes, "smr.LeaderCrashes"
}

// explainLasting names the lasting faults that were in force when a cluster made no progress, and
// how a protocol declares that it is not meant to survive them.
func explainLasting(faults []*Fault, nodes int) string {
	names := lists.Distinct(faults, func(f *Fault) string {
		_, name := exclusion(f.Kind)
		return name
	})
	return fmt.Sprintf(". Still in force: %s. If the protocol is not meant to survive this, add %s to its CannotSurvive",
		describeAll(faults, nodes), strings.Join(names, " | "))
}

// serves requires the cluster to acknowledge a command that was sent after since.
func (r *run) serves(since smr.Time) error {
	limit := r.untilServed()
	served, err := r.whileProgressing(r.act, since, limit, func() bool { r.revive(); return r.cluster.Served() > since })
	if err == nil && !served {
		r.fail(invariant.Progress, smr.None, "no command sent while a quorum was healthy was acknowledged within %v: %s", limit, cluster.Describe(r.cluster.Replicas()))
	}
	return err
}

// untilServed returns how long a cluster may stall while a quorum is healthy. Of 920 cases with a
// leader, 1% took more than 8 elections and none more than 14. The fraction halves every two
// elections, so fewer than one case in 10^9 takes more than 100. Basic Paxos took up to 27
// elections, and up to 54 without check-quorum, where proposers compete for longer.
func (r *run) untilServed() smr.Time {
	c, elections := r.Case, smr.Time(100)
	if r.protocol.Leaderless && !c.CheckQuorum {
		elections = 500
	}
	return max(leastPatience, elections*smr.Time(c.ElectionMax+8*(c.DelayMax+c.Sync))) + c.longestArrival()
}
