package tcp

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/rejectlog"
	"github.com/consbench/consbench/bench/support/sockerr"
	"github.com/consbench/consbench/netsim"
)

const (
	// maxHandshakes limits the concurrent incoming handshakes of a node. The limit per
	// remote address is the number of members plus spareHandshakes, which allows for
	// reconnections.
	maxHandshakes   = 256
	spareHandshakes = 16
)

// Network is a netsim.Network over TCP. It listens on the addresses of its local nodes from
// New until Close.
type Network struct {
	opt       Options
	listeners map[smr.NodeID]net.Listener
	wg        sync.WaitGroup
	refusals  rejectlog.Log

	mu     sync.Mutex
	closed bool
	ports  map[smr.NodeID]*port // open ports
	lines  map[ends]*netsim.LiveLine
	addrs  map[smr.NodeID]string // current address of every member
	moved  chan struct{}         // closed by the next SetAddr
}

type ends struct{ from, to smr.NodeID }

// New listens on the addresses of the local nodes. If it cannot listen on one, the error
// names that address.
func New(o Options) (*Network, error) {
	o.Addrs = maps.Clone(o.Addrs)
	if err := o.complete(); err != nil {
		return nil, err
	}
	n := &Network{
		opt:       o,
		listeners: make(map[smr.NodeID]net.Listener),
		ports:     make(map[smr.NodeID]*port),
		lines:     make(map[ends]*netsim.LiveLine),
		moved:     make(chan struct{}),
	}
	for _, id := range slices.Sorted(slices.Values(o.Local)) {
		addr, ok := o.Addrs[id]
		if !ok {
			n.Close()
			return nil, fmt.Errorf("tcp: node %v has no address", id)
		}
		l, err := Listen(addr)
		if err != nil {
			n.Close()
			return nil, fmt.Errorf("tcp: node %v cannot listen on %s: %w", id, addr, err)
		}
		n.listeners[id] = l
		o.Addrs[id] = l.Addr().String()
	}
	n.addrs = maps.Clone(o.Addrs) // opt.Addrs stays unchanged and defines the membership
	for id, l := range n.listeners {
		n.wg.Go(func() { n.accept(id, l) })
	}
	return n, nil
}

// Addr returns the address on which node id listens, or "" if it is not a member.
func (n *Network) Addr(id smr.NodeID) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.addrs[id]
}

// SetAddr changes the address of a remote member, for example after it has restarted. Local
// nodes that are waiting to reconnect dial the new address immediately.
func (n *Network) SetAddr(id smr.NodeID, addr string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.addrs[id] == "" {
		panic(fmt.Sprintf("tcp: node %v is not a member", id))
	}
	n.addrs[id] = addr
	close(n.moved)
	n.moved = make(chan struct{})
}

// lookup returns the address of id, and a channel that is closed when any address changes.
func (n *Network) lookup(id smr.NodeID) (addr string, moved <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.addrs[id], n.moved
}

// Open implements netsim.Network. The node must be local.
func (n *Network) Open(id smr.NodeID, w netsim.Waker) (netsim.Port, error) {
	if n.listeners[id] == nil {
		return nil, fmt.Errorf("tcp: node %v is not a local member", id)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.closed:
		return nil, net.ErrClosed
	case n.ports[id] != nil:
		return nil, fmt.Errorf("tcp: node %v is already open", id)
	}
	p := newPort(n, id, w)
	n.ports[id] = p
	p.start()
	return p, nil
}

// Connected reports whether the local nodes a and b are open and both have established
// their connection, so that frames between them are no longer dropped. Each node is woken
// when its end is established.
func (n *Network) Connected(a, b smr.NodeID) bool {
	n.mu.Lock()
	p, q := n.ports[a], n.ports[b]
	n.mu.Unlock()
	return p != nil && q != nil && p.peers.Get(b).conn.Load() != nil && q.peers.Get(a).conn.Load() != nil
}

// SetLink implements netsim.Network. The sender applies the link model, and the receiver
// also checks for a cut when it releases a delayed frame, and applies a new bandwidth to
// the frames that it holds. In a cluster of several processes,
// call SetLink in the processes of both nodes.
func (n *Network) SetLink(from, to smr.NodeID, l netsim.Link) {
	line := n.line(from, to)
	was := line.Bandwidth()
	if line.Set(l); l.Bandwidth == was {
		return
	}
	for _, id := range [...]smr.NodeID{from, to} {
		n.mu.Lock()
		p := n.ports[id]
		n.mu.Unlock()
		if p != nil {
			p.retime.Store(true)
			p.waker.Wake()
		}
	}
}

func (n *Network) line(from, to smr.NodeID) *netsim.LiveLine {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.lineLocked(from, to)
}

func (n *Network) lineLocked(from, to smr.NodeID) *netsim.LiveLine {
	e := ends{from, to}
	if n.lines[e] == nil {
		n.lines[e] = netsim.NewLiveLine(n.opt.Seed, from, to, n.opt.Link)
	}
	return n.lines[e]
}

// Close implements netsim.Network. It returns when all goroutines have ended.
func (n *Network) Close() error {
	n.mu.Lock()
	n.closed = true
	open := slices.Collect(maps.Values(n.ports))
	n.mu.Unlock()
	for _, l := range n.listeners {
		l.Close()
	}
	for _, p := range open {
		p.Close()
	}
	n.wg.Wait()
	return nil
}

// accept accepts connections for node id. While the node's port is closed, it resets them,
// as a machine would on which the process is not running.
func (n *Network) accept(id smr.NodeID, l net.Listener) {
	var answers sync.WaitGroup
	defer answers.Wait()
	callers := rejectlog.Limit{All: maxHandshakes, Each: len(n.opt.Addrs) + spareHandshakes}
	for {
		c, err := l.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if sockerr.Is(err, syscall.ENOTCONN) {
				continue // The caller reset its connection before it was accepted.
			}
			// The process has probably run out of file descriptors. Wait for some to be
			// freed.
			n.opt.Report(fmt.Errorf("tcp: node %v cannot accept a connection: %w", id, err))
			time.Sleep(n.opt.BackoffMax)
			continue
		}
		sock := c.(*net.TCPConn)
		n.mu.Lock()
		p := n.ports[id]
		n.mu.Unlock()
		if p == nil || !p.track(sock) {
			reset(sock)
			continue
		}
		from := rejectlog.Host(sock.RemoteAddr())
		if !callers.Enter(from) {
			n.refuse(from, rejectlog.ErrTooMany, fmt.Errorf("tcp: connection to node %v from %v: %w", id, sock.RemoteAddr(), rejectlog.ErrTooMany))
			p.untrack(sock)
			reset(sock)
			continue
		}
		answers.Go(func() {
			defer callers.Leave(from)
			p.handleIncoming(sock)
		})
	}
}

// Refused returns the number of handshakes of local nodes that either end has refused. The
// causes are a wrong cluster, protocol or certificate, missing or unexpected TLS, and too
// many concurrent handshakes.
func (n *Network) Refused() uint64 { return n.refusals.Count() }

// refuse counts a refusal, and reports it unless it was already reported for this peer and
// reason.
func (n *Network) refuse(peer string, reason, what error) {
	if n.refusals.Add(peer, reason) {
		n.opt.Report(what)
	}
}

// reset closes a socket with a TCP reset, which discards the data queued in the kernel.
func reset(c *net.TCPConn) {
	_ = c.SetLinger(0)
	_ = c.Close()
}
