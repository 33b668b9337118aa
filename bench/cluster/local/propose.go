package local

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// Propose submits the only command of a session to replica id, like a co-located client that never
// retries.
func (c *Cluster) Propose(id smr.NodeID, session uint32, payload []byte) {
	c.Submit(id, command.Command{Session: session}, payload)
}

// Request implements [cluster.Administrator].
func (c *Cluster) Request(id smr.NodeID, r replica.Request) error {
	for _, n := range c.hosts(id) {
		if n.current != nil {
			c.driver.Do(n.actor, func() { n.current.Request(r) })
			c.driver.Waker(n.actor).Wake()
		}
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
