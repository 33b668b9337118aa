package service

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/internal/disks"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Servers are the servers of an external cluster.
type Servers interface {
	hooks.Servers
	// Err returns an error if a server that was started for the run has exited unexpectedly.
	Err() error
	// Close ends all faults and stops the servers that were started for the run.
	Close() error
}

// startedServers are [Servers] whose processes belong to the run.
type startedServers interface {
	cluster.DataHolder
	cluster.Terminator
	Disks() *disks.Set
	Listens(smr.NodeID) bool
	Logs() []*nodelog.Log
	Now() smr.Time // by the clock of the logs
	Report(*cluster.Outcome)
	Usage() *cluster.NodeUsage
}

// disks returns the disks of the servers, or nil if the run does not control them.
func (c *Cluster) disks() *disks.Set {
	if c.started != nil {
		return c.started.Disks()
	}
	return nil
}

// ReleaseData implements [cluster.DataHolder].
func (c *Cluster) ReleaseData() []string {
	if c.started != nil {
		return c.started.ReleaseData()
	}
	return nil
}

// Terminate implements [cluster.Terminator]. The servers must have been started for the run.
func (c *Cluster) Terminate(id smr.NodeID) { c.started.Terminate(id) }

// Terminating implements [cluster.Terminator].
func (c *Cluster) Terminating(id smr.NodeID) bool {
	return c.started.Terminating(id)
}

// SyncHold implements [cluster.SyncHolder].
func (c *Cluster) SyncHold() smr.Time { return c.disks().Hold() }

// ExpectStall implements [cluster.SyncHolder].
func (c *Cluster) ExpectStall(id smr.NodeID) { c.disks().ExpectStall(id) }

// HoldSyncs implements [cluster.SyncHolder].
func (c *Cluster) HoldSyncs(id smr.NodeID) { c.disks().HoldSyncs(id) }

// Supports implements [cluster.System].
func (c *Cluster) Supports(kind cluster.FaultKind) bool {
	return c.opts.Servers.Supports(kind) || kind == cluster.LinkFailure && c.opts.Network != nil || c.disks().Supports(kind)
}

// DisconnectsNodes implements [cluster.Disconnector].
func (c *Cluster) DisconnectsNodes() bool { return c.opts.Network == nil }

// Inject implements [cluster.System].
func (c *Cluster) Inject(f cluster.Fault) error {
	switch {
	case f.Kind == cluster.LinkFailure && c.opts.Network != nil:
		c.impair(f)
		return nil
	case c.disks().Supports(f.Kind):
		defer c.suspect(f.Node)
		return c.disks().Inject(f, c.faults.Has(cluster.ReplicaPause, f.Node))
	case f.Kind == cluster.ReplicaCrash:
		c.disks().Crashing(f, c.Now())
	}
	return c.faults.Inject(f)
}

// Heal implements [cluster.System].
func (c *Cluster) Heal(f cluster.Fault) error {
	switch {
	case f.Kind == cluster.LinkFailure && c.opts.Network != nil:
		c.repair(f)
	case f.Kind == cluster.DiskFailure:
		c.disks().Heal(f)
	default:
		return c.faults.Heal(f)
	}
	return nil
}

// NamesOf implements [hooks.Cluster].
func (c *Cluster) NamesOf(id smr.NodeID) (name, description string) {
	m := c.members.list()[id-1]
	return m.Name, m.describe(id)
}

// FaultChanged implements [hooks.Cluster].
func (c *Cluster) FaultChanged(f hooks.Fault, isActive bool) {
	c.suspect(f.Node)
	switch {
	case f.Kind != cluster.LinkFailure:
	case isActive:
		c.probe.isolations.Add(1)
	default:
		c.probe.isolations.Add(-1)
		c.reconnected = lists.Unique(append(c.reconnected, f.Node))
	}
}
