package program

import (
	"errors"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// Replicas implements [cluster.System].
func (c *Cluster) Replicas() (all []cluster.ReplicaStatus) {
	c.do(func() {
		for _, n := range c.nodes {
			up := n.process != nil
			view := replica.View{Status: n.status, Applied: n.reportedApplied()}
			if n.status.Role == smr.Leader {
				view.Serving = n.servesSince
			}
			if c.opts.Replica.Core.Reconfigures {
				view.Members = c.members
			}
			all = append(all, cluster.ReplicaStatus{
				ID: n.id, Up: up, Live: up && !n.paused, Starting: up && !n.answers(), Stopping: n.terminating(),
				Opaque: true, View: view, Reported: n.reportedAt, Contact: n.contact(), Renumbered: c.renumbered,
			})
		}
		c.describeWitnesses(all)
	})
	return all
}

// Ready implements [cluster.Preparing]. The load starts when a write has succeeded.
func (c *Cluster) Ready() (ready bool) {
	c.do(func() { ready = !c.probing })
	return ready && c.Settled()
}

// Settled implements [cluster.System]. The logs are not visible, so it only waits for the nodes that may
// be hanging.
func (c *Cluster) Settled() (settled bool) {
	c.do(func() {
		settled = !slices.ContainsFunc(c.nodes, func(n *node) bool { return n.asked && !c.faulty() || n.unread > 0 || n.excess > 0 })
	})
	return settled
}

// Freeze implements [cluster.System]. Its first call sends one last read to each node, because a node that
// no client uses could otherwise hang unnoticed.
func (c *Cluster) Freeze() bool {
	c.do(func() {
		for _, n := range c.nodes {
			if !c.finishing && n.pipes != nil && n.status.Role != smr.Leader {
				n.audit, n.asked = 1, true
				n.waker.Wake()
			}
		}
		c.finishing = true
	})
	return c.Settled()
}

// LosesLogs implements [cluster.Volatile].
func (c *Cluster) LosesLogs() (loses bool) {
	c.do(func() { loses = !c.Uses(DataDir) })
	return loses
}

// Simulated returns the number of simulator events so far.
func (c *Cluster) Simulated() uint64 { return c.sim.Fired() }

// Up reports whether a node of a simulation is running, possibly paused.
func (c *Cluster) Up(id smr.NodeID) bool { return c.nodes[id-1].process != nil }

// Leader returns the current leader, as defined by [cluster.Leader].
func (c *Cluster) Leader() smr.NodeID { return cluster.Leader(c.Replicas(), smr.ToLeader) }

// Supports implements [cluster.System].
func (c *Cluster) Supports(kind cluster.FaultKind) bool {
	clock := kind == cluster.ClockDrift || kind == cluster.ClockJump
	basic := kind == cluster.ReplicaCrash || kind == cluster.ReplicaPause || kind == cluster.LinkFailure
	return basic || clock && c.opts.Simulated || c.disks.Supports(kind)
}

// SyncHold implements [cluster.SyncHolder].
func (c *Cluster) SyncHold() smr.Time { return c.disks.Hold() }

// ExpectStall implements [cluster.SyncHolder].
func (c *Cluster) ExpectStall(id smr.NodeID) { c.disks.ExpectStall(id) }

// HoldSyncs implements [cluster.SyncHolder].
func (c *Cluster) HoldSyncs(id smr.NodeID) { c.disks.HoldSyncs(id) }

// injectDisk starts a disk fault. A stall may copy the node's files, so it must not block the event loop.
func (c *Cluster) injectDisk(f cluster.Fault) error {
	var paused bool
	c.do(func() {
		n := c.nodes[f.Node-1]
		n.confirmTerm(c.Now())
		paused = n.paused
	})
	err := c.disks.Inject(f, paused)
	c.do(func() { c.markers.request() })
	return err
}

// Inject implements [cluster.System].
func (c *Cluster) Inject(f cluster.Fault) error {
	if !c.Supports(f.Kind) {
		return cluster.ErrUnsupported
	}
	c.hadFault.Store(true)
	c.do(func() {
		c.guessed = c.guessed || c.opts.NeedsLeader && !c.Uses(Status) && !c.inferred && len(c.nodes) > 1
	})
	if f.Kind == cluster.DiskFailure {
		return c.injectDisk(f)
	}
	c.do(func() {
		n := c.nodes[f.Node-1]
		c.markers.request()
		switch f.Kind {
		case cluster.ReplicaCrash:
			n.hasCrashFault = true
			c.release()
			n.tell(watch.Event{Kind: watch.Crashed})
			n.recordUsage()
			c.disks.Crashing(f, c.Now())
			n.crash()
			if f.PowerLoss {
				n.expectSilence("power loss")
			} else {
				n.expectSilence("crash")
			}
			c.replaceCrashed(n)
		case cluster.ReplicaPause:
			n.confirmTerm(c.Now())
			n.hasPauseFault = true
			n.suspect()
			n.setPaused(true)
		case cluster.LinkFailure:
			c.impaired++
			c.nodes[f.To-1].suspect()
			c.Impair(f.Node, f.To, f.Link)
		default:
			n.clock.Inject(c.Now(), f)
			n.waker.Wake()
		}
		c.ending.faultChanged(f, 1)
	})
	return nil
}

// Heal implements [cluster.System]. A node without a data directory stays down.
func (c *Cluster) Heal(f cluster.Fault) error {
	c.do(func() {
		switch n := c.nodes[f.Node-1]; f.Kind {
		case cluster.ReplicaCrash:
			n.hasCrashFault = false
			if n.process == nil && c.Uses(DataDir) && !n.absent {
				n.open()
				n.tell(watch.Event{Kind: watch.Started, Text: "from its data directory"})
				n.start()
			}
		case cluster.ReplicaPause:
			n.hasPauseFault = false
			n.terms.since = c.Now()
			n.returned(c.Now())
			n.setPaused(false)
		case cluster.LinkFailure:
			c.impaired--
			c.nodes[f.To-1].suspect()
			c.Repair(f.Node, f.To, f.Link)
		case cluster.DiskFailure:
			n.terms.since = c.Now()
			c.disks.Heal(f)
		case cluster.ClockDrift, cluster.ClockJump:
			n.clock.Heal(c.Now(), f)
			n.waker.Wake()
		}
		c.ending.faultChanged(f, -1)
	})
	return nil
}

// setPaused pauses or resumes a node that is up. A simulated node needs no signal.
func (n *node) setPaused(paused bool) {
	n.paused = paused && n.process != nil
	switch {
	case n.process == nil || n.cluster.opts.Simulated:
	case paused:
		n.process.Pause()
		n.expectSilence("pause")
	default:
		n.allowAnswers()
		n.process.Resume()
	}
	n.waker.Wake()
}

// faulty reports whether a crash, a pause, a disk fault or a link fault is active, or a node shuts down.
func (c *Cluster) faulty() bool {
	return c.impaired > 0 || slices.ContainsFunc(c.nodes, func(n *node) bool { return n.hindered() || n.process == nil && !n.absent })
}

// hindered reports whether a fault or a shutdown may keep a running node from doing its work.
func (n *node) hindered() bool { return n.paused || n.terminating() || n.cluster.disks.Impaired(n.id) }

// bypassed reports whether the nodes appear to reach each other without consbench.
func (c *Cluster) bypassed() bool {
	queued := func(n *node) bool { return len(n.ready.Frames) > 0 }
	carried := slices.Max(c.totals.Frames[:]) > 0 || slices.ContainsFunc(c.nodes, queued) || c.proxyStats().SentBytes > 0
	return c.Uses(Transport) && !c.usesCarrier() || len(c.nodes) > 1 && !carried
}

// Stats implements [cluster.System]. Its Usage is that of consbench, without the nodes.
func (c *Cluster) Stats() cluster.Stats {
	s := cluster.Stats{Usage: measure.ReadUsage(), Nodes: c.nodeUsage()}
	c.do(func() {
		s.Totals = c.totals
		if s.Totals.Fsyncs == 0 { // The nodes do not report their syncs.
			s.Totals.Fsyncs = c.disks.Syncs()
		}
		c.addProxyStats(&s.Totals)
		for _, n := range c.nodes {
			n.addStats(&s.Totals)
		}
	})
	return s
}

// Close implements [cluster.System].
func (c *Cluster) Close() error {
	c.end()
	for _, n := range c.nodes {
		n.stderr.Close()
	}
	if c.opts.Keep {
		return errors.Join(c.network.Close(), c.removeLink())
	}
	return errors.Join(c.network.Close(), c.removeLink(), c.removeDirs())
}

// end ends all processes and actors.
func (c *Cluster) end() {
	if c.servers != nil {
		c.servers.stop()
		c.servers.background.Wait()
	}
	c.do(func() {
		c.closeTransport()
		for _, n := range c.nodes {
			n.crash()
		}
	})
	c.driver.Stop()
	c.disks.Wait()
}
