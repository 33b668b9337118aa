package proxy

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/smr"
)

// ErrSocketsHidden is wrapped by the errors of [CheckSockets].
var ErrSocketsHidden = errors.New("the proxy cannot tell which node opened a connection")

// CheckSockets returns an error if this system does not show which node owns a socket. A run whose links differ needs that.
func CheckSockets() error {
	if why := processes.WhyNoReaper(); why != "" { // A node's further commands would be taken for helpers of consbench.
		return fmt.Errorf("%w, because %s", ErrSocketsHidden, why)
	}
	if !socketsVisible() {
		return fmt.Errorf("%w, because it reads that from the /proc of Linux", ErrSocketsHidden)
	}
	return nil
}

// Callers attributes connections to nodes by the processes that own their sockets. It is safe for concurrent use.
//
// The proxy must know the calling node to choose the link of a connection. Linux tells which process owns a socket
// without any privileges.
type Callers struct {
	pids        processIDs
	linksDiffer bool
	failed      func(error)
	diverted    []int // the ports whose direct connections pass through a packet device

	commandsMu sync.RWMutex       // held while a command starts, so that its first connection cannot be missed
	commands   map[int]smr.NodeID // by their process IDs; see [Callers.StartOn]

	admitsOwn atomic.Bool
	listeners sync.Map // from an advertised address to its node

	admitted, unidentified atomic.Uint64

	queriesWork      atomic.Bool // querySocket has succeeded, so a failure means that the socket is closed
	ofNodes, ofTrees sharedScan[map[inode]smr.NodeID]
	ofOwn            sharedScan[[]inode]
	table            sharedScan[map[ports]inode]
}

// NewCallers returns the Callers of a cluster whose nodes are all down. If the links differ and most callers are
// unknown, it calls failed.
func NewCallers(nodes int, linksDiffer bool, failed func(error)) *Callers {
	return &Callers{pids: make(processIDs, nodes), commands: map[int]smr.NodeID{}, linksDiffer: linksDiffer, failed: failed}
}

// SetProcess records the process ID of a node, which is 0 while the node is down.
func (c *Callers) SetProcess(id smr.NodeID, pid int) { c.pids[id-1].Store(int64(pid)) }

// StartOn calls start, which starts a command and returns its process ID, or 0 if it has failed. Until ended is called,
// the connections of that process and its descendants use the links of a node, even while that node is down.
func (c *Callers) StartOn(id smr.NodeID, start func() (pid int)) (ended func()) {
	c.commandsMu.Lock()
	defer c.commandsMu.Unlock()
	pid := start()
	if pid != 0 {
		c.commands[pid] = id
	}
	return func() {
		c.commandsMu.Lock()
		defer c.commandsMu.Unlock()
		delete(c.commands, pid)
	}
}

// AdmitOwn lets this process, and those of its children that belong to no node, bypass the links. Each of their
// connections counts as one of the called node to itself.
func (c *Callers) AdmitOwn() { c.admitsOwn.Store(true) }

// addListener records an advertised address. number is its index in [Options.Listen].
func (c *Callers) addListener(number int, address string) {
	c.listeners.Store(address, ownerOf(number, len(c.pids)))
}

// Identify implements [Options.Caller]. An unknown caller could cross a partition, so it is admitted
// only if all links are alike.
func (c *Callers) Identify(conn net.Conn) (id smr.NodeID, admit bool) {
	id = c.caller(endsOf(conn))
	if id == smr.None && c.linksDiffer && closedUnused(conn) {
		return id, false
	}
	return id, c.admits(id)
}

// closedUnused reports whether the caller has closed a connection without sending anything, as a health check of a
// port does. Such a socket has no owner any more, but resetting it loses nothing. The test may consume a byte.
func closedUnused(conn net.Conn) bool {
	const patience = 100 * time.Millisecond // The end of the stream has already arrived if the caller is gone.
	if err := conn.SetReadDeadline(time.Now().Add(patience)); err != nil {
		return false
	}
	n, err := conn.Read(make([]byte, 1))
	return n == 0 && !errors.Is(err, os.ErrDeadlineExceeded)
}

// endsOf returns the addresses of the caller and the listener of an accepted connection.
func endsOf(conn net.Conn) (from, to netip.AddrPort) {
	return conn.RemoteAddr().(*net.TCPAddr).AddrPort(), conn.LocalAddr().(*net.TCPAddr).AddrPort()
}

// identify is like [Callers.Identify] for a connection that need not be established yet.
func (c *Callers) identify(from, to netip.AddrPort) (id smr.NodeID, admit bool) {
	id = c.caller(from, to)
	return id, c.admits(id)
}

// admits counts a connection of a caller, which is None if it is unknown, and reports whether it may proceed.
func (c *Callers) admits(id smr.NodeID) bool {
	if id != smr.None || !c.linksDiffer {
		c.admitted.Add(1)
		return true
	}
	const tolerated = 10 // A node may crash or give up just after it has connected.
	if c.unidentified.Add(1) > tolerated+c.admitted.Load() {
		c.failed(errors.New("the proxy cannot tell which node opened most of the connections"))
	}
	return false
}

// Unidentified returns the number of connections that were not admitted, except those that were closed unused.
func (c *Callers) Unidentified() uint64 { return c.unidentified.Load() }

// Bypass returns two nodes that have a direct connection, if there are any. The search takes milliseconds.
func (c *Callers) Bypass() (a, b smr.NodeID, found bool) { return c.pids.directlyConnected(c.diverted) }
