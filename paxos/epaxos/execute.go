package epaxos

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/minheap"
	"github.com/consbench/consbench/bench/smr/probe"
)

// maxDelivered is the number of committed entries per Ready.
const maxDelivered = 1024

// executor orders the committed instances. They form a graph with an edge from each instance to its
// dependencies, except that of two instances that depend on each other, only the later one in the
// order of compareRank has an edge. The strongly connected components are executed after everything that
// they can reach, and the members of a component in the order of compareRank.
//
// The search is incremental, and examines each edge once. An instance first waits in a lane's heap
// until all of its dependencies are committed. It then follows its edges, and waits for the first
// target that is not executed. If that closes a cycle of waiting instances, they merge into one group,
// which continues with the remaining edges of all members. A group without any is a component.
type executor struct {
	resolved vector // these instances are committed or executed
	executed vector // these instances have their place in the order of execution; later ones may have too
	applied  vector // the replica has applied these; never above executed

	count        uint64                // the number of executed instances
	delivered    uint64                // how many of them were returned in Ready.Committed
	appliedIndex uint64                // how many of them are applied
	history      fifo.Queue[*instance] // the executed instances that are not applied, in order
	lastOwner    smr.NodeID

	runnable  fifo.Queue[*instance] // groups that do not wait
	component []*instance           // scratch space

	// remainder is the rest of a component of which the restored snapshot has only a part. The graph
	// of the rest alone may give another order, so nothing else is executed before it.
	remainder fifo.Queue[smr.Instance]
}

// vertex is the executor's state of an instance.
type vertex struct {
	executed, applied bool
	joined            bool   // it is in the same component as the instance that was executed before it
	index             uint64 // its position in the order of execution
	rank              uint64 // the sum of its committed dependencies, which orders a component

	lane int    // the owner whose instances it examines
	next uint64 // the instance that it examines next, counting down

	waiters, nextWaiter *instance // the groups that wait for this instance
	parent, nextMember  *instance // parent is nil in the instance that represents its group

	// Only in the instance that represents a group. It is the first member.
	lastMember *instance
	scanning   *instance // the first member that may have edges left
	waitsFor   *instance
}

func compareRank(a, b *instance) int {
	return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.id, b.id))
}

// group returns the instance that represents the group of in.
func (in *instance) group() *instance {
	for in.parent != nil {
		if in.parent.parent != nil {
			in.parent = in.parent.parent
		}
		in = in.parent
	}
	return in
}

// schedule executes whatever the commit of an instance allows.
func (c *replica) schedule(in *instance) {
	if c.remainder.Len() > 0 {
		c.finishRemainder()
		return
	}
	c.enter(in)
	c.extendResolved(in.owner)
	c.run()
}

// finishRemainder executes the committed part of the remainder. At its end, it starts the search.
func (c *replica) finishRemainder() {
	for ; c.remainder.Len() > 0; c.remainder.Drop(1) {
		in := c.lookup(*c.remainder.Front())
		if in == nil || !in.isCommitted() {
			return
		}
		if !in.executed {
			c.execute(in, true)
		}
	}
	copy(c.resolved, c.executed)
	c.each(c.executed, c.enter)
	for owner := range c.lanes {
		c.extendResolved(owner)
	}
	c.run()
}

// enter adds an instance to the graph if it is committed and not executed.
func (c *replica) enter(in *instance) {
	if in.isCommitted() && !in.executed {
		in.rank = in.deps.sum()
		in.lastMember = in
		in.scanning = in
		c.awaitCommits(in)
	}
}

// awaitCommits makes an instance runnable once all of its dependencies are resolved.
func (c *replica) awaitCommits(in *instance) {
	for ; in.lane < c.n; in.lane++ {
		if seq := in.deps[in.lane]; seq > c.resolved[in.lane] {
			c.lanes[in.lane].blocked.Push(waiter{Key: seq, Value: in})
			return
		}
	}
	in.lane = 0
	in.next = in.deps[0]
	c.runnable.Push(in)
}

func (c *replica) extendResolved(owner int) {
	seq := c.resolved[owner]
	for in := c.at(owner, seq+1); in != nil && (in.isCommitted() || in.executed); in = c.at(owner, seq+1) {
		seq++
	}
	c.resolved[owner] = seq
	for h := &c.lanes[owner].blocked; len(*h) > 0 && (*h)[0].Key <= seq; {
		c.awaitCommits(h.Pop().Value)
	}
}

func (c *replica) run() {
	for c.runnable.Len() > 0 {
		c.advance(c.runnable.Pop())
	}
}

// advance follows the edges of a group until it has to wait or is executed.
func (c *replica) advance(g *instance) {
	for g.scanning != nil {
		target := c.nextEdge(g.scanning, g)
		if target == nil {
			g.scanning = g.scanning.nextMember
			continue
		}
		if !leadsTo(target, g) {
			g.waitsFor = target
			g.nextWaiter = target.waiters
			target.waiters = g
			return
		}
		for h := target.group(); h != g; h = h.waitsFor.group() {
			h.parent = g
			g.lastMember.nextMember = h
			g.lastMember = h.lastMember
		}
	}
	c.component = c.component[:0]
	for in := g; in != nil; in = in.nextMember {
		c.component = append(c.component, in)
	}
	if len(c.component) > 1 {
		c.reached(probe.EPaxosCycle)
		slices.SortFunc(c.component, compareRank)
	}
	for i, in := range c.component {
		c.execute(in, i > 0)
	}
	for _, in := range c.component {
		for w := in.waiters; w != nil; w = w.nextWaiter {
			if !w.executed {
				w.waitsFor = nil
				c.runnable.Push(w)
			}
		}
	}
}

// nextEdge returns the next unexecuted instance outside group g to which its member in has an edge.
func (c *replica) nextEdge(in, g *instance) *instance {
	for in.lane < c.n {
		for ; in.next > c.executed[in.lane]; in.next-- {
			to := c.at(in.lane, in.next)
			hasEdge := !to.executed && (!to.deps.has(in) || compareRank(to, in) < 0)
			if hasEdge && to.group() != g {
				return to
			}
		}
		in.lane++
		if in.lane < c.n {
			in.next = in.deps[in.lane]
		}
	}
	return nil
}

// leadsTo reports whether from waits, directly or not, for the group g, which itself does not wait.
func leadsTo(from, g *instance) bool {
	if g.waiters == nil && g.nextMember == nil {
		return false
	}
	h := from.group()
	for h.waitsFor != nil {
		h = h.waitsFor.group()
	}
	return h == g
}

// execute appends an instance to the order of execution.
func (c *replica) execute(in *instance, joined bool) {
	c.count++
	in.executed = true
	in.joined = joined
	in.index = c.count
	c.history.Push(in)
	c.sinceStep += in.size() + instanceSize
	if !in.noop {
		c.lastOwner = c.cfg.Peers[in.owner]
	}
	owner := in.owner
	for in = c.at(owner, c.executed[owner]+1); in != nil && in.executed; in = c.at(owner, in.seq+1) {
		c.executed[owner] = in.seq
		c.lanes[owner].open -= in.size()
	}
}

// deliver returns the executed instances to the replica.
func (c *replica) deliver(rd *smr.Ready) {
	for _, in := range c.history.Items()[c.delivered-c.appliedIndex:] {
		if len(rd.Committed) == maxDelivered {
			rd.More = true
			return
		}
		e := smr.Entry{Index: in.index, Instance: in.id, Tag: in.tag}
		if !in.noop {
			e.Sum, e.Data = in.sum, in.data()
		}
		rd.Committed = append(rd.Committed, e)
		c.delivered = in.index
		in.tag = 0
	}
}

// Applied implements smr.Core.
func (c *replica) Applied(index uint64) {
	if index > c.delivered {
		panic(fmt.Sprintf("epaxos: index %d was applied, but only %d instances were delivered", index, c.delivered))
	}
	for ; c.appliedIndex < index; c.appliedIndex++ {
		in := c.history.Pop()
		in.applied = true
		owner := in.owner
		for in = c.at(owner, c.applied[owner]+1); in != nil && in.applied; in = c.at(owner, in.seq+1) {
			c.applied[owner] = in.seq
		}
	}
	if c.nextBaseIndex != 0 && c.nextBaseIndex <= c.appliedIndex {
		c.raiseBase(c.nextBase, c.nextBaseIndex)
		c.nextBaseIndex = 0
	}
}

// waiter holds an instance as its value, and the number of the dependency that it waits for as its key.
type waiter = minheap.Item[uint64, *instance]
