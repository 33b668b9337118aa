package servers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Started is a cluster of servers that consbench starts.
type Started struct {
	*Cluster
	started    []*startedNode // like Cluster.nodes
	objections cluster.Objections
}

// startedNode is a server with a process. It implements [nodeKind] and [host.Signals].
type startedNode struct {
	*node
	*host.Runner
	owner *Started

	starts, lastStart string // see [startedNode.recordStart]
	endSilence        func() // see [startedNode.expectSilence]; nil before the first fault

	tenure
}

// NewStarted gives each node of the gateway the adapter of a server with a process.
func NewStarted(h *host.Host) (*Started, error) {
	if err := h.UsePlainDirs(); err != nil {
		return nil, err
	}
	if h.NoPorts != nil {
		return nil, fmt.Errorf("cannot open loopback ports for the servers: %w", h.NoPorts)
	}
	shared, err := newCluster(h)
	if err != nil {
		return nil, err
	}
	c := &Started{Cluster: shared}
	c.DialAdvice = c.dialAdvertised()
	c.usualPoll, c.urgentPoll = smr.Time(50*time.Millisecond), smr.Time(10*time.Millisecond)
	for i, common := range c.nodes {
		n := &startedNode{node: common, Runner: h.Runners[i], owner: c}
		n.setKind(n)
		n.Signals = n
		c.started = append(c.started, n)
	}
	return c, c.describeNodes()
}

// StartNodes begins to form the cluster in the background.
func (c *Started) StartNodes() { c.beginForming(c.startServers, c.explainStart) }

// End ends the nodes. It fails the run if one has exited after a request for its removal, but was never removed.
func (c *Started) End() {
	c.Cluster.End()
	for _, n := range c.started {
		if n.earlyExit != "" && c.Members.Contains(n.ID) {
			c.Refuse("%v is still a member, but %s", n.ID, n.earlyExit)
		}
	}
}

// Soundness returns the check that no node has ended the run.
func (c *Started) Soundness() result.Check {
	return result.Check{Name: "nodes sound", OK: true, Detail: "no server exited"}
}

// Report adds to o what is particular to started servers.
func (c *Started) Report(o *cluster.Outcome) {
	c.report(o, c.reportSetup)
	c.ReportProcesses(o, "")
	c.reportEntries(o)
}

// dialAdvertised returns the advice for servers that bypass the proxy.
func (c *Started) dialAdvertised() string {
	const others = "close any connection to another node's client port, such as one for joining, before the load"
	if !c.description.Advertises {
		return "a server must reach the others at their peer ports, and " + others + " (see docs/your-system/server-config.md)"
	}
	return "a server must dial and announce only advertised addresses, such as {peer.advertised}, and " + others +
		" (see docs/your-system/server-config.md)"
}

// describeNodes gives each node its commands, its requests and its files.
func (c *Started) describeNodes() error {
	d, core := c.Opts.Description, &c.Opts.Replica.Core
	ports := slices.Concat(d.PeerPorts, d.Ports)
	index := func(id smr.NodeID, port string) int { return slices.Index(ports, port)*len(c.started) + int(id-1) }
	layout := described.Layout{
		Members: c.Members.Voters.IDs(), First: 1,
		ElectionMin: time.Duration(core.ElectionMin), ElectionMax: time.Duration(core.ElectionMax),
		Heartbeat: time.Duration(core.Heartbeat),
	}
	layout.Listen = func(id smr.NodeID, port string) string { return c.Ports.Addresses[index(id, port)] }
	layout.Advertised = layout.Listen
	if c.UsesCarrier() {
		layout.Advertised = func(id smr.NodeID, port string) string { return c.Carrier.AdvertisedFor(index(id, port)) }
		c.Callers.AdmitOwn()
	}
	for _, n := range c.started {
		layout.Dirs = append(layout.Dirs, n.Dir)
	}
	for _, n := range c.started {
		if !n.Votes() && !n.IsWitness() {
			n.Leave()
		}
		n.layout = layout
		n.layout.Adds = n.Absent()
		if err := os.Mkdir(n.Dir, 0o700); err != nil {
			return err
		}
		if err := n.describe(d); err != nil {
			return err
		}
	}
	return nil
}

// dirAdvice names a likely reason why servers whose description lacks {dir} do not start.
func (c *Started) dirAdvice() string {
	return c.description.Path + " does not use {dir}, so the nodes may share their files with each other and with earlier runs."
}

// Rejoining reports whether a described server has restarted and not yet joined the cluster again.
func (c *Started) Rejoining() (rejoining bool) {
	c.Do(func() {
		rejoining = slices.ContainsFunc(c.started, func(n *startedNode) bool { return n.session != nil && !n.session.joined.Load() })
	})
	return rejoining
}

// Iterate implements [gateway.Adapter].
func (n *startedNode) Iterate(began smr.Time) (wake smr.Time, err error) {
	if n.Entering() && !n.Up() && !n.Struck() {
		if began < n.entersAt {
			return n.entersAt, nil
		}
		n.Open()
	}
	wake, err = n.node.Iterate(began)
	if errors.Is(err, errEnded) {
		return smr.Never, n.exited(err)
	}
	if err == nil && n.Serving() && !n.Paused() {
		n.administer(n.owner.Now())
	}
	return wake, err
}

// exited handles the end of the server. It returns why if that end is a failure.
func (n *startedNode) exited(why error) error {
	switch {
	case n.Terminating():
		n.HasShutDown = true
	case n.leaving:
		n.earlyExit = why.Error() + n.Process.Stderr.Describe("output")
		n.retire()
	case n.Entering() && n.mayEnterAgain():
		n.enterAgain(why)
	default:
		return why
	}
	return nil
}

func (n *startedNode) poller() func(context.Context) poll { return n.askStatus }

// takePoll ignores a poll that has failed without a fault, because a busy leader is still the leader.
func (n *startedNode) takePoll(responded bool) bool { return responded || n.owner.Faulty() }

func (n *startedNode) perform(s *session, w *worker, j *job) gateway.Answer {
	c := n.owner
	deadline := time.Now().Add(c.requestLimit())
	if !c.acquire(s, j.due, deadline) {
		return noConnection
	}
	a := w.caller.Do(s.ctx, deadline, n.server, j.op, j.operands)
	<-s.connections
	n.countConnection(j, &a)
	return answerOf(a)
}

// acquire takes one of the connections of a session for a request that was due at the given time.
func (c *Started) acquire(s *session, due smr.Time, deadline time.Time) bool {
	isMeasured := c.Opts.Measured.Has(due)
	select {
	case s.connections <- struct{}{}:
		if isMeasured {
			c.Writing.Add(1, max(c.Now()-due, 0))
		}
		return true
	default:
	}
	if isMeasured && !c.HadFault.Load() { // Under a fault, the server is the limit.
		c.connections.queued.Add(1)
	} else if isMeasured {
		c.Writing.Add(1, max(c.Now()-due, 0))
	}
	return awaitConnection(s.ctx, s.connections, deadline)
}
