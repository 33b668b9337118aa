package program

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// administration is the state of the membership changes and transfers, which only described servers have.
type administration struct {
	members    replica.Members // as the leader has last listed them
	notices    uint64          // the number of times that the clients have been told of them
	order      *order          // nil if there is none
	objections cluster.Objections
}

// order is the step that the operator waits for.
type order struct {
	step    described.Step
	target  *node
	asked   *node    // the leader when it was given
	sendAt  smr.Time // the earliest time of the next attempt
	takenBy *session // of the leader that has accepted it; a later leader may not know of it
}

// tenure says how a described server belongs to the cluster.
type tenure struct {
	layout described.Layout

	absent        bool     // it has not been added yet, or it has been removed, so nothing may start it
	entering      bool     // it has been added, and has never told its status
	entersAt      smr.Time // the earliest time of its next attempt
	failedEntries int      // its attempts that failed although no fault was active
	firstExit     string   // describes the first attempt that failed
	leaving       bool     // its removal has been requested, so it may exit
	earlyExit     string   // describes such an exit

	hasCrashFault, hasPauseFault bool // these also delay its first start
}

// votes reports whether the node is a voter.
func (n *node) votes() bool { return n.cluster.members.Votes(n.id) }

// Request implements [cluster.Administrator]. A membership change must concern only one node.
func (c *Cluster) Request(id smr.NodeID, q replica.Request) error {
	c.do(func() {
		for _, n := range c.nodes {
			step := stepFor(n.id, q)
			isNew := c.order == nil || c.order.step != step || c.order.target != n
			if step != "" && isNew {
				c.order = &order{step: step, target: n, asked: c.nodes[id-1]}
				c.objections.Final = false
				c.ending.disturb()
				n.leaving = n.leaving || step == described.Remove
				c.nodes[id-1].waker.Wake()
			}
		}
	})
	return nil
}

// stepFor returns the step that a request means for one node, or "".
func stepFor(id smr.NodeID, q replica.Request) described.Step {
	switch {
	case q.Transfer == id:
		return described.Transfer
	case q.To.Contains(id) && !q.From.Contains(id):
		return described.Add
	case q.To.Votes(id) && !q.From.Votes(id):
		return described.Promote
	case q.From.Contains(id) && !q.To.Contains(id):
		return described.Remove
	}
	return ""
}

// Transfers implements [cluster.Dispatcher].
func (c *Cluster) Transfers() bool {
	has := func(d *described.Description) bool { return d != nil && d.Lacks(fault.Transfer) == "" }
	return has(c.opts.Description) && (c.opts.UpgradeTo == "" || has(c.opts.NewDescription))
}

// Objections implements [cluster.Dispatcher].
func (c *Cluster) Objections() (objections cluster.Objections) {
	c.do(func() { objections = c.objections })
	return objections
}

// Withdraw implements [cluster.Dispatcher].
func (c *Cluster) Withdraw() {
	c.do(func() { c.order, c.objections = nil, cluster.Objections{} })
}

// administer takes the results of the server's requests for operations. If it leads, it also sends those that are due.
func (n *node) administer(now smr.Time) {
	c, s := n.cluster, n.session
	for len(s.finished) > 0 && n.session == s { // A result may show that the server itself has been removed.
		(<-s.finished)()
	}
	if n != c.leader || n.status.Role != smr.Leader {
		return
	}
	interval, _ := c.pollIntervals()
	if c.opts.Replica.Core.Reconfigures && !s.listing && now >= s.listedAt+interval {
		s.listedAt = now
		n.inBackground(&s.listing, c.servers.PollLimit, n.listMembers)
	}
	o := c.order
	if o == nil || s.operating || now < o.sendAt || o.takenBy == s || c.objections.Final {
		return
	}
	if o.step != described.Transfer || o.asked == n { // Each transfer pauses the clients.
		n.inBackground(&s.operating, c.requestLimit(), func(ctx context.Context) func() { return n.send(ctx, o) })
	}
}

// inBackground calls ask outside the event loop, and the function that it returns inside. busy is set meanwhile.
func (n *node) inBackground(busy *bool, limit time.Duration, ask func(context.Context) func()) {
	s := n.session
	*busy = true
	s.running.Go(func() {
		ctx, cancel := context.WithTimeout(s.ctx, limit)
		defer cancel()
		apply := ask(ctx)
		s.finished <- func() {
			*busy = false
			apply()
		}
		n.waker.Wake()
	})
}

// send asks the server for the step of an order; see [node.inBackground].
func (n *node) send(ctx context.Context, o *order) func() {
	failure := n.server.Operate(ctx, o.step, o.target.id)
	return func() {
		c := n.cluster
		if failure == nil {
			c.record("%v has accepted the step %s for %v", n.id, o.step, o.target.id)
			o.takenBy, n.session.listedAt = n.session, 0
			if o.step == described.Add {
				o.target.enter()
			}
			return
		}
		interval, _ := c.pollIntervals()
		o.sendAt = c.Now() + 2*interval
		if o == c.order {
			text := fmt.Sprintf("%s, to which %v replied %s", o.step, n.id, excerpt([]byte(failure.Reply)))
			c.objections = cluster.Objections{Count: c.objections.Count + 1, Latest: text, Final: !failure.Passing}
		}
	}
}

// listMembers asks the server for its members; see [node.inBackground]. Only that list starts or stops a server,
// apart from one that must run in order to join.
func (n *node) listMembers(ctx context.Context) func() {
	list, err := n.server.Members(ctx)
	return func() {
		c := n.cluster
		if err != nil || n != c.leader || list.Membership == c.members.Membership {
			return
		}
		c.record("%v lists the %v", n.id, list.Membership)
		c.members = replica.Members{Membership: list.Membership, Stable: true, Since: c.Now()}
		c.ending.disturb()
		c.markers.request()
		c.announceMembers()
		for _, other := range c.nodes {
			if list.Contains(other.id) {
				other.enter()
			} else if other.leaving {
				other.earlyExit = ""
				other.retire()
			}
		}
	}
}

// announceMembers tells the clients which nodes they can use, if that can change.
func (c *Cluster) announceMembers() {
	if !c.opts.Replica.Core.Reconfigures {
		return
	}
	c.notices++
	c.answer = command.AppendMembers(c.answer[:0], uint32(c.leader.id), c.notices, c.members.Membership)
	for _, to := range c.leader.clients {
		to.Send(c.answer)
	}
}

// enter lets a node that has been added start, unless it already has.
func (n *node) enter() {
	if n.absent && !n.leaving {
		n.absent, n.entering = false, true
		n.waker.Wake()
	}
}

// mayEnterAgain reports whether an added node that has exited gets another attempt. It may have asked a member that
// did not know of it yet, or that a fault kept from answering. A node gets three attempts, and those that fail while a
// fault is active do not count.
func (n *node) mayEnterAgain() bool {
	const attempts = 3
	if !n.cluster.faulty() {
		n.failedEntries++
	}
	return n.failedEntries < attempts
}

// enterAgain lets an added node that has exited start again after an election timeout, as a service manager would.
func (n *node) enterAgain(why error) {
	c := n.cluster
	c.record("%v %v before it had joined, and will be started again", n.id, why)
	n.firstExit = cmp.Or(n.firstExit, why.Error())
	n.recordUsage()
	n.crash()
	n.entersAt = c.Now() + c.opts.Replica.Core.ElectionMin
	c.driver.Set(int(n.id-1), n)
	n.waker.Wake()
}

// retire stops a node for good. A removed server that kept running could answer with old values.
func (n *node) retire() {
	n.recordUsage()
	n.crash()
	n.absent, n.entering, n.final = true, false, nil
}

// reportEntries warns of the added nodes that needed several attempts.
func (c *Cluster) reportEntries(o *cluster.Outcome) {
	for _, n := range c.nodes {
		if n.firstExit != "" {
			const format = "%v %s before it had joined, so its catch-up includes the wait for a further start"
			o.Warn(result.WarnOther, fmt.Sprintf(format, n.id, n.firstExit))
		}
	}
}

// checkDepartures fails the run if a node has exited after a request for its removal, but was never removed.
func (c *Cluster) checkDepartures() {
	for _, n := range c.nodes {
		if n.earlyExit != "" && c.members.Contains(n.id) {
			c.refuse("%v is still a member, but %s", n.id, n.earlyExit)
		}
	}
}
