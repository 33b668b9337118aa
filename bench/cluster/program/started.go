package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// started adds what programs and started servers share: their processes, disks and links belong to the run.
type started struct {
	*common
	cluster.Links
	observer faultObserver
}

// faultObserver is told of the faults in the event loop.
type faultObserver interface {
	// BeforeFault and FaultBegan surround the start of a fault. A disk fault gets only the first call.
	BeforeFault(cluster.Fault)
	FaultBegan(cluster.Fault)
	// FaultEnded follows the end of a fault.
	FaultEnded(cluster.Fault)
}

func newStarted(c *common, observer faultObserver) *started {
	o := &c.Opts
	return &started{common: c, Links: cluster.NewLinks(o.Nodes, o.Link, o.Links, c.Host), observer: observer}
}

// Stats implements [cluster.System].
func (c *started) Stats() cluster.Stats {
	s := c.common.Stats()
	s.Nodes = c.NodeUsage()
	if s.Fsyncs == 0 { // The nodes do not report their syncs.
		s.Fsyncs = c.Disks.Syncs()
	}
	c.Do(func() { c.AddProxyStats(&s.Totals) })
	return s
}

// Supports implements [cluster.System].
func (c *started) Supports(kind cluster.FaultKind) bool {
	clock := kind == cluster.ClockDrift || kind == cluster.ClockJump
	basic := kind == cluster.ReplicaCrash || kind == cluster.ReplicaPause || kind == cluster.LinkFailure
	return basic || clock && c.Opts.Simulated || c.Disks.Supports(kind)
}

// SyncHold implements [cluster.SyncHolder].
func (c *started) SyncHold() smr.Time { return c.Disks.Hold() }

// ExpectStall implements [cluster.SyncHolder].
func (c *started) ExpectStall(id smr.NodeID) { c.Disks.ExpectStall(id) }

// HoldSyncs implements [cluster.SyncHolder].
func (c *started) HoldSyncs(id smr.NodeID) { c.Disks.HoldSyncs(id) }

// injectDisk starts a disk fault. A stall may copy the node's files, so it must not block the event loop.
func (c *started) injectDisk(f cluster.Fault) error {
	var paused bool
	c.Do(func() {
		c.observer.BeforeFault(f)
		paused = c.Nodes[f.Node-1].Paused()
	})
	err := c.Disks.Inject(f, paused)
	c.Do(c.RequestMarker)
	return err
}

// Inject implements [cluster.System].
func (c *started) Inject(f cluster.Fault) error {
	if !c.Supports(f.Kind) {
		return cluster.ErrUnsupported
	}
	c.HadFault.Store(true)
	if f.Kind == cluster.DiskFailure {
		return c.injectDisk(f)
	}
	c.Do(func() {
		n := c.Nodes[f.Node-1]
		c.observer.BeforeFault(f)
		c.RequestMarker()
		switch f.Kind {
		case cluster.ReplicaCrash:
			n.SetFault(f.Kind, true)
			n.Tell(watch.Event{Kind: watch.Crashed})
			c.Runners[f.Node-1].RecordUsage()
			c.Disks.Crashing(f, c.Now())
			n.Crash()
		case cluster.ReplicaPause:
			n.SetFault(f.Kind, true)
			n.Suspect()
			n.SetPaused(true)
			if n.Up() {
				c.Runners[f.Node-1].Signals.Pause()
			}
		case cluster.LinkFailure:
			c.LinkFaultChanged(f, 1)
			c.Nodes[f.To-1].Suspect()
			c.Impair(f.Node, f.To, f.Link)
		default:
			n.Clock.Inject(c.Now(), f)
			n.Waker.Wake()
		}
		c.observer.FaultBegan(f)
	})
	return nil
}

// Heal implements [cluster.System]. A node without a data directory stays down.
func (c *started) Heal(f cluster.Fault) error {
	c.Do(func() {
		switch n := c.Nodes[f.Node-1]; f.Kind {
		case cluster.ReplicaCrash:
			n.SetFault(f.Kind, false)
			if !n.Up() && c.Uses(extension.DataDir) && !n.Absent() {
				n.Open()
				n.Tell(watch.Event{Kind: watch.Started, Text: "from its data directory"})
				n.Start()
			}
		case cluster.ReplicaPause:
			n.SetFault(f.Kind, false)
			n.Returned(c.Now())
			n.SetPaused(false)
			if n.Up() {
				c.Runners[f.Node-1].Signals.Resume()
			}
		case cluster.LinkFailure:
			c.LinkFaultChanged(f, -1)
			c.Nodes[f.To-1].Suspect()
			c.Repair(f.Node, f.To, f.Link)
		case cluster.DiskFailure:
			c.Disks.Heal(f)
		case cluster.ClockDrift, cluster.ClockJump:
			n.Clock.Heal(c.Now(), f)
			n.Waker.Wake()
		}
		c.observer.FaultEnded(f)
	})
	return nil
}

// Terminate implements [cluster.Terminator]. The node keeps getting requests, as it would from real clients.
func (c *started) Terminate(id smr.NodeID) {
	c.HadFault.Store(true)
	c.Do(func() {
		n := c.Nodes[id-1]
		n.NoteShutdown()
		if !n.Up() {
			return
		}
		c.Record("%v gets SIGTERM", id)
		c.Runners[id-1].Signals.Terminate()
	})
}

// Terminating implements [cluster.Terminator].
func (c *started) Terminating(id smr.NodeID) (terminating bool) {
	c.Do(func() { terminating = c.Runners[id-1].Terminating() && !c.Runners[id-1].HasShutDown })
	return terminating
}
