package service

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/disks"
	"github.com/consbench/consbench/bench/smr"
)

// Servers injects faults into the servers of an external cluster. Its methods return when the
// change is complete.
type Servers interface {
	// Supports reports whether a kind of fault can be injected: [cluster.ReplicaCrash],
	// [cluster.ReplicaPause], or [cluster.LinkFailure], which disconnects a server completely.
	Supports(cluster.FaultKind) bool
	// Strike injects a fault into a server, which the cluster knows by name. If it returns an
	// error, the fault is not active.
	Strike(kind cluster.FaultKind, id smr.NodeID, name string) error
	// Restore ends a fault that Strike injected.
	Restore(kind cluster.FaultKind, id smr.NodeID) error
	// Err returns an error if a server that was started for the run has exited unexpectedly.
	Err() error
	// Close ends all faults and stops the servers that were started for the run.
	Close() error
}

// startedServers are [Servers] whose processes belong to the run.
type startedServers interface {
	cluster.Terminator
	Disks() *disks.Set
	Listens(smr.NodeID) bool
	Report(*cluster.Outcome)
	Usage() *cluster.NodeUsage
}

// disks returns the disks of the servers, or nil if the run does not control them.
func (c *Cluster) disks() *disks.Set {
	if started, ok := c.opts.Servers.(startedServers); ok {
		return started.Disks()
	}
	return nil
}

// Terminate implements [cluster.Terminator]. The servers must have been started for the run.
func (c *Cluster) Terminate(id smr.NodeID) { c.opts.Servers.(startedServers).Terminate(id) }

// Terminating implements [cluster.Terminator].
func (c *Cluster) Terminating(id smr.NodeID) bool {
	return c.opts.Servers.(startedServers).Terminating(id)
}

// SyncHold implements [cluster.SyncHolder].
func (c *Cluster) SyncHold() smr.Time { return c.disks().Hold() }

// ExpectStall implements [cluster.SyncHolder].
func (c *Cluster) ExpectStall(id smr.NodeID) { c.disks().ExpectStall(id) }

// HoldSyncs implements [cluster.SyncHolder].
func (c *Cluster) HoldSyncs(id smr.NodeID) { c.disks().HoldSyncs(id) }

type downKey struct {
	id   smr.NodeID
	kind cluster.FaultKind
}

// Supports implements [cluster.System].
func (c *Cluster) Supports(kind cluster.FaultKind) bool {
	return c.opts.Servers.Supports(kind) || kind == cluster.LinkFailure && c.opts.Network != nil || c.disks().Supports(kind)
}

// Inject implements [cluster.System].
func (c *Cluster) Inject(f cluster.Fault) error {
	switch {
	case f.Kind == cluster.LinkFailure && c.opts.Network != nil:
		c.impair(f)
		return nil
	case !c.Supports(f.Kind) || f.Kind == cluster.LinkFailure && f.Link != (cluster.LinkFault{Cut: true}):
		return cluster.ErrUnsupported
	case f.Kind == cluster.DiskFailure:
		defer c.suspect(f.Node)
		return c.disks().Inject(f, c.isDown(cluster.ReplicaPause, f.Node))
	case f.Kind == cluster.LinkFailure:
		c.cut[[2]smr.NodeID{f.Node, f.To}]++
		return c.disconnect()
	}
	if f.Kind == cluster.ReplicaPause && c.isDown(cluster.ReplicaCrash, f.Node) {
		return nil // The injector repeats the pause after the restart.
	}
	if f.Kind == cluster.ReplicaCrash { // container engines do not kill a paused container
		if err := c.restore(cluster.ReplicaPause, f.Node); err != nil {
			return err
		}
		c.disks().Crashing(f, c.Now())
	}
	return c.inject(f.Kind, f.Node)
}

// Heal implements [cluster.System].
func (c *Cluster) Heal(f cluster.Fault) error {
	if f.Kind == cluster.LinkFailure && c.opts.Network != nil {
		c.repair(f)
		return nil
	}
	if f.Kind == cluster.LinkFailure {
		c.cut[[2]smr.NodeID{f.Node, f.To}]--
		return c.disconnect()
	}
	if f.Kind == cluster.DiskFailure {
		c.disks().Heal(f)
		return nil
	}
	return c.restore(f.Kind, f.Node)
}

// isDown reports whether a kind of fault is active on a member.
func (c *Cluster) isDown(kind cluster.FaultKind, id smr.NodeID) bool {
	_, active := c.down[downKey{id, kind}]
	return active
}

func (c *Cluster) inject(kind cluster.FaultKind, id smr.NodeID) error {
	if c.isDown(kind, id) {
		return nil
	}
	called := c.Now()
	if err := c.opts.Servers.Strike(kind, id, c.members.list()[id-1].Name); err != nil {
		return err
	}
	c.down[downKey{id, kind}] = span{called, c.Now()}
	c.suspect(id)
	if kind == cluster.LinkFailure {
		c.probe.isolations.Add(1)
	}
	return nil
}

func (c *Cluster) restore(kind cluster.FaultKind, id smr.NodeID) error {
	k := downKey{id, kind}
	s, active := c.down[k]
	if !active {
		return nil
	}
	c.verifyEffect(k, s)
	if kind == cluster.LinkFailure {
		c.probe.isolations.Add(-1)
	}
	err := c.opts.Servers.Restore(kind, id)
	delete(c.down, k) // the member's status shows whether it is back
	c.restored[id] = c.Now()
	c.suspect(id)
	if err == nil && kind == cluster.LinkFailure && !slices.Contains(c.reconnected, id) {
		c.reconnected = append(c.reconnected, id)
	}
	if err != nil {
		c.unhealed = append(c.unhealed, fmt.Sprintf("the %s of %s could not be ended: %v", faultNames[kind].noun, c.members.list()[id-1].describe(id), err))
	}
	return err
}

// disconnect disconnects each server whose links to all connected servers are cut, and reconnects
// the others.
func (c *Cluster) disconnect() error {
	for id := smr.NodeID(1); int(id) <= c.opts.Nodes; id++ {
		open, cut := 0, 0
		for other := smr.NodeID(1); int(other) <= c.opts.Nodes; other++ {
			switch {
			case other == id || c.isDown(cluster.LinkFailure, other):
			case c.cut[[2]smr.NodeID{id, other}] > 0 && c.cut[[2]smr.NodeID{other, id}] > 0:
				cut++
			default:
				open++
			}
		}
		change := c.restore
		if cut > 0 && open == 0 {
			change = c.inject
		}
		if err := change(cluster.LinkFailure, id); err != nil {
			return err
		}
	}
	return nil
}
