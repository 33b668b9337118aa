package local

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// NewManual returns a cluster whose replicas are all down, for a caller that decides when each one
// starts ([Cluster.OpenReplica], [Cluster.StartReplica]) and acts as the only client
// ([Cluster.Submit]). Replica i+1 is actor i of d and writes to logs[i]. All responses go to answers.
func NewManual(o Options, d driver.Driver, network netsim.Network, logs []wal.LargeLog, answers replica.Answers) *Cluster {
	c := newCluster(o, d, nil, networks{network})
	for i, n := range c.nodes {
		n.log, n.clients = wal.Single(logs[i]), []replica.Answers{answers}
		n.box = mailbox.New(256, cluster.CommandBound) // the caller submits only a few commands
	}
	return c
}

// OpenReplica creates the next incarnation of replica id, which must be down. The replica recovers
// from its log and connects to its peers, but it does not run until StartReplica is called.
func (c *Cluster) OpenReplica(id smr.NodeID) error {
	n := c.nodes[id-1]
	n.box.Swap() // discard the commands sent while it was down
	return c.open(n)
}

// StartReplica starts the timers and iterations of a replica that OpenReplica has created.
func (c *Cluster) StartReplica(id smr.NodeID) { c.join(c.nodes[id-1]) }

// Connected reports whether all open replicas are connected to each other.
func (c *Cluster) Connected() bool { return !c.connecting() }
