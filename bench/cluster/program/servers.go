package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// These methods concern only described servers.

// isRunning reports whether the nodes are described servers that consbench has not started.
func (c *Cluster) isRunning() bool { return c.Opts.Running != nil }

// Leave implements [cluster.Leaver]. The nodes must be running servers.
func (c *Cluster) Leave() result.Health {
	c.end()
	return c.servers.Health()
}

// DisconnectsNodes implements [cluster.Disconnector].
func (c *Cluster) DisconnectsNodes() bool { return c.isRunning() }

// Limits implements [cluster.Limiter].
func (c *Cluster) Limits() cluster.Limits {
	if c.servers == nil {
		return cluster.Limits{}
	}
	return c.servers.Limits()
}

// StartError implements [cluster.Limiter].
func (c *Cluster) StartError() error {
	if c.servers == nil {
		return c.Err()
	}
	return c.servers.StartError()
}

// StartProgress implements [cluster.Starter].
func (c *Cluster) StartProgress() string {
	if c.servers == nil {
		return ""
	}
	return c.servers.StartProgress()
}

// WatchEnd implements [cluster.EndWatcher].
func (c *Cluster) WatchEnd() (left smr.Time, done bool) {
	if c.servers == nil {
		return 0, true
	}
	return c.servers.WatchEnd()
}

// Witnesses implements [cluster.Witnessed].
func (c *Cluster) Witnesses() []smr.NodeID {
	if c.servers == nil {
		return nil
	}
	return c.servers.Witnesses()
}

// Rejoining reports whether a described server has restarted and not yet joined the cluster again.
func (c *Cluster) Rejoining() bool { return c.servers != nil && c.servers.Rejoining() }

// RunCommand implements [cluster.Commander]. The nodes must be described servers.
func (c *Cluster) RunCommand(name string, id smr.NodeID) <-chan cluster.CommandExit {
	return c.servers.RunCommand(name, id)
}

// Request implements [cluster.Administrator].
func (c *Cluster) Request(id smr.NodeID, q replica.Request) error {
	if c.servers == nil {
		return nil // Programs have no transfers and no changes of membership.
	}
	return c.servers.Request(id, q)
}

// Transfers implements [cluster.Dispatcher].
func (c *Cluster) Transfers() bool { return c.servers != nil && c.servers.Transfers() }

// Objections implements [cluster.Dispatcher].
func (c *Cluster) Objections() cluster.Objections {
	if c.servers == nil {
		return cluster.Objections{}
	}
	return c.servers.Objections()
}

// Withdraw implements [cluster.Dispatcher].
func (c *Cluster) Withdraw() {
	if c.servers != nil {
		c.servers.Withdraw()
	}
}
