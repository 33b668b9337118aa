package servers

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// tenure says how a described server belongs to the cluster.
type tenure struct {
	entersAt      smr.Time // while it is being added: the earliest time of its next attempt
	failedEntries int      // its attempts that failed although no fault was active
	firstExit     string   // describes the first attempt that failed
	leaving       bool     // its removal has been requested, so it may exit
	earlyExit     string   // describes such an exit
}

// order is the step that the operator waits for.
type order struct {
	step    described.Step
	target  *startedNode
	asked   *startedNode // the leader when it was given
	sendAt  smr.Time     // the earliest time of the next attempt
	takenBy *session     // of the leader that has accepted it; a later leader may not know of it
}

// Request implements [cluster.Administrator]. A membership change must concern only one node.
func (c *Started) Request(id smr.NodeID, q replica.Request) error {
	c.Do(func() {
		for _, n := range c.started {
			step := stepFor(n.ID, q)
			isNew := c.order == nil || c.order.step != step || c.order.target != n
			if step != "" && isNew {
				c.order = &order{step: step, target: n, asked: c.started[id-1]}
				c.objections.Final = false
				c.ending.Disturb()
				n.leaving = n.leaving || step == described.Remove
				c.started[id-1].Waker.Wake()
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
func (c *Started) Transfers() bool {
	has := func(d *described.Description) bool { return d != nil && d.Lacks(fault.Transfer) == "" }
	return has(c.Opts.Description) && (c.Opts.UpgradeTo == "" || has(c.Opts.NewDescription))
}

// Objections implements [cluster.Dispatcher].
func (c *Started) Objections() (objections cluster.Objections) {
	c.Do(func() { objections = c.objections })
	return objections
}

// Withdraw implements [cluster.Dispatcher].
func (c *Started) Withdraw() {
	c.Do(func() { c.order, c.objections = nil, cluster.Objections{} })
}

// administer takes the results of the server's requests for operations. If it leads, it also sends those that are due.
func (n *startedNode) administer(now smr.Time) {
	c, s := n.owner, n.session
	for len(s.finished) > 0 && n.session == s { // A result may show that the server itself has been removed.
		(<-s.finished)()
	}
	if n.Node != c.CurrentLeader || !n.ClaimsToLead() {
		return
	}
	interval, _ := c.pollIntervals()
	if c.Opts.Replica.Core.Reconfigures && !s.listing && now >= s.listedAt+interval {
		s.listedAt = now
		n.inBackground(&s.listing, c.findings.PollLimit, n.listMembers)
	}
	o := c.order
	if o == nil || s.operating || now < o.sendAt || o.takenBy == s || c.objections.Final {
		return
	}
	if o.step != described.Transfer || o.asked == n { // Each transfer pauses the clients.
		n.inBackground(&s.operating, c.requestLimit(), func(ctx context.Context) func() { return n.sendOrder(ctx, o) })
	}
}

// inBackground calls ask outside the event loop, and the function that it returns inside. busy is set meanwhile.
func (n *startedNode) inBackground(busy *bool, limit time.Duration, ask func(context.Context) func()) {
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
		n.Waker.Wake()
	})
}

// sendOrder asks the server for the step of an order; see [startedNode.inBackground].
func (n *startedNode) sendOrder(ctx context.Context, o *order) func() {
	failure := n.server.Operate(ctx, o.step, o.target.ID)
	return func() {
		c := n.owner
		if failure == nil {
			c.Record("%v has accepted the step %s for %v", n.ID, o.step, o.target.ID)
			o.takenBy, n.session.listedAt = n.session, 0
			if o.step == described.Add {
				o.target.enter()
			}
			return
		}
		interval, _ := c.pollIntervals()
		o.sendAt = c.Now() + 2*interval
		if o == c.order {
			text := fmt.Sprintf("%s, to which %v replied %s", o.step, n.ID, phrase.Excerpt([]byte(failure.Reply)))
			c.objections = cluster.Objections{Count: c.objections.Count + 1, Latest: text, Final: !failure.Passing}
		}
	}
}

// listMembers asks the server for its members; see [startedNode.inBackground]. Only that list starts or stops a server,
// apart from one that must run in order to join.
func (n *startedNode) listMembers(ctx context.Context) func() {
	list, err := n.server.Members(ctx)
	return func() {
		c := n.owner
		if err != nil || n.Node != c.CurrentLeader || list.Membership == c.Members.Membership {
			return
		}
		c.Record("%v lists the %v", n.ID, list.Membership)
		c.Members = replica.Members{Membership: list.Membership, Stable: true, Since: c.Now()}
		c.ending.Disturb()
		c.RequestMarker()
		c.AnnounceMembers()
		for _, other := range c.started {
			if list.Contains(other.ID) {
				other.enter()
			} else if other.leaving {
				other.earlyExit = ""
				other.retire()
			}
		}
	}
}

// enter lets a node that has been added start, unless it already has.
func (n *startedNode) enter() {
	if n.Absent() && !n.leaving {
		n.Enter()
	}
}

// mayEnterAgain reports whether an added node that has exited gets another attempt. It may have asked a member that
// did not know of it yet, or that a fault kept from answering. A node gets three attempts, and those that fail while a
// fault is active do not count.
func (n *startedNode) mayEnterAgain() bool {
	const attempts = 3
	if !n.owner.Faulty() {
		n.failedEntries++
	}
	return n.failedEntries < attempts
}

// enterAgain lets an added node that has exited start again after an election timeout, as a service manager would.
func (n *startedNode) enterAgain(why error) {
	c := n.owner
	c.Record("%v %v before it had joined, and will be started again", n.ID, why)
	n.firstExit = cmp.Or(n.firstExit, why.Error())
	n.RecordUsage()
	n.Crash()
	n.entersAt = c.Now() + c.Opts.Replica.Core.ElectionMin
	n.Schedule()
	n.Waker.Wake()
}

// retire stops a node for good. A removed server that kept running could answer with old values.
func (n *startedNode) retire() {
	n.RecordUsage()
	n.Leave()
}

// reportEntries warns of the added nodes that needed several attempts.
func (c *Started) reportEntries(o *cluster.Outcome) {
	for _, n := range c.started {
		if n.firstExit != "" {
			const format = "%v %s before it had joined, so its catch-up includes the wait for a further start"
			o.Warn(result.WarnRemark, fmt.Sprintf(format, n.ID, n.firstExit))
		}
	}
}
