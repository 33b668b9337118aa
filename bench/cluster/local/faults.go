package local

import "github.com/consbench/consbench/bench/cluster"

// Supports implements [cluster.System].
func (c *Cluster) Supports(kind cluster.FaultKind) bool {
	switch kind {
	case cluster.ClockDrift, cluster.ClockJump:
		return c.opts.Clocks
	case cluster.SlowProcessor:
		return c.opts.Cost != nil
	}
	return true
}

// Inject implements [cluster.System].
func (c *Cluster) Inject(f cluster.Fault) error {
	if !c.Supports(f.Kind) {
		return cluster.ErrUnsupported
	}
	switch f.Kind {
	case cluster.ReplicaCrash:
		c.Crash(f.Node)
	case cluster.ReplicaPause:
		c.Pause(f.Node)
	case cluster.LinkFailure:
		c.Impair(f.Node, f.To, f.Link)
	case cluster.DiskFailure:
		return c.ImpairDisk(f.Node, f.Disk)
	case cluster.ClockDrift, cluster.ClockJump:
		c.adjust((*cluster.Clock).Inject, f)
	case cluster.SlowProcessor:
		c.nodes[f.Node-1].cpu.Slow(f.Slowdown)
	}
	return nil
}

// Heal implements [cluster.System].
func (c *Cluster) Heal(f cluster.Fault) error {
	switch f.Kind {
	case cluster.ReplicaCrash:
		return c.Restart(f.Node)
	case cluster.ReplicaPause:
		c.Resume(f.Node)
	case cluster.LinkFailure:
		c.Repair(f.Node, f.To, f.Link)
	case cluster.DiskFailure:
		c.RepairDisk(f.Node, f.Disk.Kind)
	case cluster.ClockDrift, cluster.ClockJump:
		c.adjust((*cluster.Clock).Heal, f)
	case cluster.SlowProcessor:
		c.nodes[f.Node-1].cpu.Slow(1)
	}
	return nil
}
