package tcp

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// Full reports whether p, a port of a [Network], would drop a frame of size bytes because too much is waiting
// for the peer's socket. Call it from the goroutine that sends.
func Full(p netsim.Port, to smr.NodeID, size int) bool {
	own := p.(*port)
	peer := own.peers.Get(to)
	if peer == nil {
		return false
	}
	c := peer.conn.Load()
	if c == nil || !c.out.busy.Load() {
		return false
	}
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	return !c.out.fits(headerSize + size)
}
