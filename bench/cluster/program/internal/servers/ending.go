package servers

import (
	"context"
	"errors"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/endstate"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// watched lets an [endstate.Watch] see the cluster.
type watched struct{ cluster *Cluster }

func (w watched) Now() smr.Time { return w.cluster.Now() }

func (w watched) Node(id smr.NodeID) endstate.Node {
	n := w.cluster.nodes[id-1]
	failure, hasFailed := errors.AsType[*host.NodeError](w.cluster.Err())
	facts := endstate.Node{
		Up: n.Up(), Absent: n.Absent(),
		Crashed: n.HasFault(cluster.ReplicaCrash), Paused: n.HasFault(cluster.ReplicaPause),
		Failed: hasFailed && failure.Node == id, Leads: n.ClaimsToLead(), ChecksJoining: n.server.ChecksJoining(),
	}
	if n.IsWitness() {
		facts.Witness = n.server.Witness.Name
	}
	return facts
}

func (w watched) Voters() []smr.NodeID {
	members := w.cluster.membersWithWitnesses()
	return members.Voters.IDs()
}

func (w watched) KnowsLeader() bool { return w.cluster.KnowsLeader() }

// AwaitsClosedNodes is true once the run has had a fault or a command of its own, which may be restarting a node.
func (w watched) AwaitsClosedNodes() bool {
	return !w.cluster.leavesClosedNodes || w.cluster.HadFault.Load()
}

func (w watched) LookLimit() smr.Time { return w.cluster.lookLimit() }

func (w watched) Wake(id smr.NodeID) { w.cluster.nodes[id-1].Waker.Wake() }

func (w watched) Send(to smr.NodeID, op command.Op) uint64 {
	return w.cluster.nodes[to-1].AskForContest(w.Now(), op)
}

func (w watched) IsPending(request uint64) bool { return w.cluster.IsPending(request) }

// watchEnding creates the watch of the end state.
func (c *Cluster) watchEnding() {
	c.ending = endstate.New(watched{c}, endstate.Options{
		Nodes: len(c.nodes), StartLimit: c.Limits().Start, Quote: c.quote, Record: c.Record,
	})
	c.Contest = c.ending.Contest()
	c.OnFirstWrite(c.seedContest)
}

// seedContest gives the key of the contest a value that all nodes will have. leader has just acknowledged the first
// write of the run.
func (c *Cluster) seedContest(now smr.Time, leader *gateway.Node) {
	if c.Opts.HasSchedule && c.description.FindsLeader && c.description.HasCAS {
		leader.AskForContest(now, command.Write)
	}
}

// KnowsLeader reports whether the status tells the leader from the followers.
func (c *Cluster) KnowsLeader() bool { return c.description.FindsLeader && c.claims.rivalled == "" }

// lookLimit returns how long one look may take. It consists of the status and of the requests under joined.
func (c *Cluster) lookLimit() smr.Time { return 2 * smr.Time(c.findings.PollLimit) }

// look asks a server outside the event loop.
func (c *Cluster) look(ctx context.Context, server *described.Server) endstate.Sighting {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(c.lookLimit()))
	defer cancel()
	askedAt := c.Now()
	return endstate.Sighting{Sighting: server.Look(ctx, c.expectedVoters()), AskedAt: askedAt}
}

// follow takes the result of the last look at a running node, and starts the next one if it is due. It returns when to
// call it again.
func (n *node) follow(now smr.Time) (wake smr.Time) {
	c, s, server := n.cluster, n.session, n.server
	select {
	case seen := <-s.looked:
		s.looking = false
		c.ending.Record(n.ID, seen)
	default:
	}
	if s.looking {
		return smr.Never
	}
	if due := c.ending.NextLook(n.ID); now < due {
		return due
	}
	s.looking = true
	s.running.Go(func() {
		s.looked <- c.look(s.ctx, server)
		n.Waker.Wake()
	})
	return smr.Never
}

// WatchEnd implements [cluster.EndWatcher].
func (c *Cluster) WatchEnd() (left smr.Time, done bool) {
	c.Do(func() { left, done = c.ending.Advance() })
	return left, done
}

// LookLast takes the end state as it is, if a node has ended the run or the wait was interrupted. It runs outside the
// event loop, while the other nodes still run.
func (c *Cluster) LookLast() {
	if !c.tried.Load() {
		return
	}
	if _, hasLostNode := errors.AsType[*host.NodeError](c.Err()); !hasLostNode {
		c.Do(c.ending.Interrupt)
		return
	}
	// The event loop no longer looks at any node.
	running := make([]*described.Server, len(c.nodes))
	c.Do(func() {
		for i, n := range c.nodes {
			if n.Up() && !n.Paused() {
				running[i] = n.server
			}
		}
	})
	sightings := make([]endstate.Sighting, len(c.nodes))
	async.Each(running, func(i int, s *described.Server) {
		if s != nil {
			sightings[i] = c.look(c.lifetime, s)
		}
	})
	c.Do(func() { c.ending.Abort(sightings) })
}
