package servers

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// RunCommand implements [cluster.Commander].
func (c *Cluster) RunCommand(name string, id smr.NodeID) <-chan cluster.CommandExit {
	c.HadFault.Store(true)
	c.ending.Disturb()
	var server *described.Server
	c.Do(func() { server = c.nodes[id-1].server })
	exit := make(chan cluster.CommandExit, 1)
	c.background.Go(func() {
		status, output := server.Run(c.lifetime, name)
		c.ending.Disturb()
		exit <- cluster.CommandExit{At: c.Now(), Status: status, Output: c.quote(output)}
	})
	return exit
}
