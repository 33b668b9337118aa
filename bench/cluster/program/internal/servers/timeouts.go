package servers

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// The time that a running server has for a reply, unless the user states the application's timeout. A database keeps the
// session of a statement that its client has abandoned, so a short time would use up the connections of the run.
const (
	usualRequestLimit = 2 * time.Second
	usualSQLLimit     = 10 * time.Second
)

// patientPerNode is the number of connections that patient requests can keep; see [hangLog].
const patientPerNode = 2

// statedTimeout returns the request timeout of the application, or 0 if the user has not stated it. The connection
// string comes first, because --timeout may only be meant as the deadline of the goodput.
func (c *Running) statedTimeout() time.Duration {
	return cmp.Or(c.description.RequestTimeout(), c.options.Timeout)
}

func (c *Running) usualLimit() time.Duration {
	if c.description.UsesSQL {
		return usualSQLLimit
	}
	return usualRequestLimit
}

// limitOf returns how long a request may take. The checks are no part of the application, so they get at least the usual time.
func (c *Running) limitOf(j *job) time.Duration {
	if j.isClient {
		return cmp.Or(c.statedTimeout(), c.usualLimit())
	}
	return max(c.statedTimeout(), c.usualLimit())
}

func (j *job) isRead() bool { return j.op == command.Read || j.op == command.Get }

// awaitApplication holds a request back while the application would be waiting for an earlier one, and reports whether
// to send it. Stale reads go to several nodes at once, so they do not wait for each other.
func (n runningNode) awaitApplication(j *job) bool {
	c := n.owner
	if !j.isClient || j.op == command.Get || c.statedTimeout() == 0 {
		return true
	}
	return c.hangs.awaitTurn(j.ctx, c.hangs.watchOf(n.ID, j.isRead()), c.Now())
}

// call sends a request with its time limit.
func (n runningNode) call(s *session, w *worker, j *job) described.Answer {
	c := n.owner
	ctx, deadline := j.ctx, time.Now().Add(c.limitOf(j)) // A request that had little time left would only be abandoned.
	w.caller.KeepsRefusing = j.isClient && c.watchesStaleConnections()
	if !j.isClient {
		return w.caller.Do(ctx, deadline, n.server, j.op, j.operands)
	}
	isStated := c.statedTimeout() > 0
	sent := c.hangs.begin(c.hangs.watchOf(n.ID, j.isRead()), c.Now())
	if isStated {
		ctx = s.ctx
	} else if sent.isPatient && cap(s.connectionsFor(j)) > patientPerNode {
		ctx, deadline = s.ctx, time.Time{}
	}
	a := w.caller.Do(ctx, deadline, n.server, j.op, j.operands)
	isLate := !deadline.IsZero() && time.Until(deadline) <= 0
	how := endServed
	switch {
	case a.IsSilent() && a.Outcome == described.Refused:
		how = endUnsent
	case a.IsSilent() && isStated && isLate:
		how = endTimedOut
	case a.IsSilent() && (isLate || ctx.Err() != nil):
		how = endAbandoned
	case a.HasFailed():
		how = endFailed
	}
	c.hangs.end(sent, c.Now(), how)
	if a.Kept != nil {
		c.watchStale(s, a.Kept)
	}
	return a
}

// Quiet is like [gateway.Gateway.Quiet], but does not wait for a request that hangs.
func (c *Running) Quiet() bool {
	owesAnswer := func(n *node) bool { return n.OwesAnswer() && !c.hangs.hangsAt(n.ID, c.Now()) }
	return c.Cluster.Quiet() || !slices.ContainsFunc(c.nodes, owesAnswer)
}

// describeTimeouts says which timeouts the clients had.
func (c *Running) describeTimeouts() string {
	source := "by default"
	if c.description.RequestTimeout() > 0 {
		source = "from the connection string"
	} else if c.statedTimeout() > 0 {
		source = "from --timeout"
	}
	return fmt.Sprintf("the clients' timeouts were %s for a request (%s), and %s for a new connection",
		workload.FormatDuration(cmp.Or(c.statedTimeout(), c.usualLimit())), source,
		workload.FormatDuration(c.description.ConnectLimit()))
}

// reportHangs adds to a result what depends on the timeouts of the application.
func (c *Running) reportHangs(o *cluster.Outcome, facts *result.Running) {
	facts.RequestTimeout = int64(c.statedTimeout())
	facts.HungRequests = c.hangs.summary(c.Now())
	hadToReconnect := c.ClientsGotErrors() || c.lostConnection.Load() || facts.HungRequests != nil
	if wait, inOrder := c.description.TriesHostsInOrder(); inOrder && hadToReconnect && c.hadSilentHost.Load() {
		facts.SilentHostWait, facts.SilentHostBlocks = int64(wait), wait == 0
	}
	if connect, request := c.description.TimeoutOptions(); facts.SilentHostBlocks && connect != "" {
		if request != "" {
			connect += " and " + request
		}
		o.Warn(result.WarnRemark, "to limit the driver's wait for a silent host, give the connection string "+connect)
	}
	switch hung := facts.HungRequests; {
	case hung == nil:
	case hung.Excess > 0:
		o.Warn(result.WarnHungRequests, c.describeHangs(hung))
	case facts.RequestTimeout > 0:
		o.Warn(result.WarnRemark, fmt.Sprintf("%s of the requests got no reply within the timeout of %s, which is part of the outage",
			workload.Count(hung.GivenUp), workload.FormatDuration(c.statedTimeout())))
	}
}

// describeHangs returns the text of [result.WarnHungRequests].
func (c *Running) describeHangs(hung *result.HungRequests) string {
	excess := workload.FormatDuration(time.Duration(hung.Excess).Round(100 * time.Millisecond))
	if c.statedTimeout() > 0 {
		return "a request hung while the clients were served on other connections, so the application may wait up to " +
			excess + " longer than they did"
	}
	wait := "up to " + excess + " longer"
	if hung.Unanswered {
		wait = "indefinitely"
	}
	flags := "--timeout"
	if _, option := c.description.TimeoutOptions(); option != "" {
		flags += " or " + option + " in the connection string"
	}
	return "the outage ended only because consbench gave up requests that hung, and an application without a request timeout " +
		"may wait " + wait + "; if yours has one, state it with " + flags
}

// noteService follows whether the cluster serves the load. It is called with false before a request, and with true after
// its success. In a load with writes, reads do not count, because a node that cannot write may still read.
func (c *Running) noteService(j *job, hasSucceeded bool) {
	switch {
	case j.isRead() && c.Opts.Clients.Mix.HasReads() && c.Opts.Clients.Mix.HasWrites():
	case hasSucceeded:
		c.unservedSince.Store(0)
	case j.isClient:
		c.unservedSince.CompareAndSwap(0, int64(c.Now()))
	}
}

// Unserved implements [cluster.OutageWatcher].
func (c *Running) Unserved() smr.Time {
	since := smr.Time(c.unservedSince.Load())
	if since == 0 {
		return 0
	}
	return c.Now() - since
}
