package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// RunCommand implements [cluster.Commander]. The nodes must be described servers.
func (c *Cluster) RunCommand(name string, id smr.NodeID) <-chan cluster.CommandExit {
	c.hadFault.Store(true)
	c.ending.disturb()
	var server *described.Server
	c.do(func() { server = c.nodes[id-1].server })
	exit := make(chan cluster.CommandExit, 1)
	c.servers.background.Go(func() {
		status, output := server.Run(c.servers.lifetime, name)
		c.ending.disturb()
		exit <- cluster.CommandExit{At: c.Now(), Status: status, Output: c.quote(output)}
	})
	return exit
}
