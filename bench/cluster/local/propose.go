package local

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/smr"
)

// Propose submits the only command of a session to replica id, like a co-located client that never
// retries.
func (c *Cluster) Propose(id smr.NodeID, session uint32, payload []byte) {
	c.Submit(id, command.Command{Session: session}, payload)
}

// Request implements [cluster.Administrator].
func (c *Cluster) Request(id smr.NodeID, r replica.Request) error {
	if n := c.nodes[id-1]; n.current != nil {
		c.driver.Do(int(id-1), func() { n.current.Groups[0].Request(r) })
		c.driver.Waker(int(id - 1)).Wake()
	}
	return nil
}

// Submit puts a command into the mailbox of replica id.
func (c *Cluster) Submit(id smr.NodeID, cmd command.Command, payload []byte) {
	box := c.nodes[id-1].box
	box.Begin()
	if dst := box.Reserve(command.Size(len(payload))); dst != nil {
		command.Put(dst, cmd, len(payload))
		copy(dst[command.HeaderSize:], payload)
	}
	box.Commit()
	c.driver.Waker(int(id - 1)).Wake()
}
