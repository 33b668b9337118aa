package local

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/netsim"
)

// connectedPort is a simulated port that reports changes of its connections; see [Options.Connections].
type connectedPort struct {
	netsim.Port
	changes []peerChange
}

type peerChange struct {
	id smr.NodeID
	up bool
}

func (p *connectedPort) PeerChanges(report func(id smr.NodeID, up bool)) {
	for _, change := range p.changes {
		report(change.id, change.up)
	}
	p.changes = p.changes[:0]
}

func (p *connectedPort) Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	netsim.Lend(p.Port, now, to, channel, head, body, at)
}

// tellPeers tells the running peers of replica id that their connections to it are up or down.
func (c *Cluster) tellPeers(id smr.NodeID, up bool) {
	for _, n := range c.nodes {
		if n.connections != nil && n.current != nil && n.id != id {
			n.connections.changes = append(n.connections.changes, peerChange{id, up})
			c.driver.Waker(n.actor).Wake()
		}
	}
}
