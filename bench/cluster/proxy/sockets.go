package proxy

import (
	"net/netip"
	"os"
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
)

// inode identifies a socket.
type inode string

// ports are the two ports of a TCP connection, as one of its ends sees them.
type ports struct{ local, remote int }

// processIDs holds the process ID of node i+1, or 0 while it is down. It is safe for concurrent use.
type processIDs []atomic.Int64

// owners returns the node of each socket that the nodes have open. It looks at each node's reaper and its children,
// which are the commands. If tree is set, it includes all descendants, which takes longer.
func (p processIDs) owners(tree bool) map[inode]smr.NodeID {
	owners := map[inode]smr.NodeID{}
	for i := range p {
		root := int(p[i].Load())
		if root == 0 {
			continue
		}
		pids := []int{root}
		if !tree {
			pids = append(pids, children(root)...)
		}
		for _, pid := range pids {
			for _, socket := range socketsOf(pid, tree) {
				owners[socket] = smr.NodeID(i + 1)
			}
		}
	}
	return owners
}

// caller returns the node that has the calling end of a connection open, or None.
func (c *Callers) caller(from, to netip.AddrPort) smr.NodeID {
	socket, ok := querySocket(from, to)
	if ok {
		c.queriesWork.Store(true)
	} else if !c.queriesWork.Load() {
		socket = c.searchSocket(ports{local: int(from.Port()), remote: int(to.Port())})
	}
	if closed := socket == "" || socket == "0"; closed {
		return smr.None
	}
	if id, ok := c.ofNodes.get(func() map[inode]smr.NodeID { return c.pids.owners(false) })[socket]; ok {
		return id
	}
	if id, ok := c.ofTrees.get(func() map[inode]smr.NodeID { return c.pids.owners(true) })[socket]; ok {
		return id
	}
	if id := c.nodeOfCommand(socket); id != smr.None {
		return id
	}
	if called, ok := c.listeners.Load(to.String()); ok && c.admitsOwn.Load() && slices.Contains(c.ofOwn.get(c.ownSockets), socket) {
		return called.(smr.NodeID)
	}
	return smr.None
}

// nodeOfCommand returns the node on which a command runs that has a socket open, or None.
func (c *Callers) nodeOfCommand(socket inode) smr.NodeID {
	c.commandsMu.RLock()
	defer c.commandsMu.RUnlock()
	for pid, id := range c.commands {
		if slices.Contains(socketsOf(pid, true), socket) {
			return id
		}
	}
	return smr.None
}

// ownSockets returns the sockets of this process, and of its children that are not nodes.
func (c *Callers) ownSockets() []inode {
	sockets := socketsOf(os.Getpid(), false)
	for _, pid := range children(os.Getpid()) {
		isNode := false
		for i := range c.pids {
			isNode = isNode || c.pids[i].Load() == int64(pid)
		}
		if !isNode {
			sockets = append(sockets, socketsOf(pid, true)...)
		}
	}
	return sockets
}

// searchSocket returns the socket that has the given ports, or "".
func (c *Callers) searchSocket(want ports) inode {
	const attempts = 3 // tcpSockets may skip the socket.
	for range attempts {
		if socket, ok := c.table.get(socketTable)[want]; ok {
			return socket
		}
	}
	return ""
}

// socketTable returns all open TCP sockets by their ports.
func socketTable() map[ports]inode {
	table := map[ports]inode{}
	for socket, end := range tcpSockets() {
		table[end] = socket
	}
	return table
}

// directlyConnected returns two nodes that have the two ends of one TCP connection, if there are any. It ignores
// the connections to the given ports.
func (p processIDs) directlyConnected(ignored []int) (a, b smr.NodeID, found bool) {
	owners := p.owners(true)
	ends := map[ports]smr.NodeID{}
	for socket, end := range tcpSockets() {
		id, ok := owners[socket]
		if !ok || slices.Contains(ignored, end.local) {
			continue
		}
		if peer, ok := ends[ports{local: end.remote, remote: end.local}]; ok && peer != id {
			return min(id, peer), max(id, peer), true
		}
		ends[end] = id
	}
	return smr.None, smr.None, false
}
