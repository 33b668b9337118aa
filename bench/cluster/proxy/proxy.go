// Package proxy carries the TCP connections between nodes over the links of package netsim.
//
// Each node has advertised addresses, on which the proxy listens. For every connection to one, the proxy
// finds out which node is calling, connects to the address on which the node itself listens, and relays
// the bytes of each direction over the link of that direction. It never drops, repeats or reorders
// bytes, so it ignores those properties of a link.
package proxy

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
	"github.com/consbench/consbench/netsim/tcp"
)

// ConnectTimeout is the usual value of [Options.ConnectTimeout].
const ConnectTimeout = 5 * time.Second

// Options configure a proxy.
type Options struct {
	Nodes  int
	Listen []string // the addresses on which the nodes listen; number i belongs to node i%Nodes+1
	Seed   uint64
	Link   netsim.Link // the initial link of each pair of nodes, and that of unknown callers

	// ConnectTimeout is how long a new connection may wait for a cut link or for its node before it is
	// reset. This keeps the attempts of a node from accumulating during a partition.
	ConnectTimeout time.Duration

	// Caller returns the node that opened a connection, or None if that is unknown. If admit is false,
	// the connection is reset. It is called concurrently.
	Caller func(net.Conn) (id smr.NodeID, admit bool)

	// Failed is called if the proxy cannot accept connections any more.
	Failed func(error)
}

// Proxy relays connections from New until Close. It is safe for concurrent use.
type Proxy struct {
	opts      Options
	clock     *park.Clock
	listeners []net.Listener
	crashed   []atomic.Bool // node i+1 has crashed at least once
	links     map[ends]*link
	cancel    context.CancelFunc
	running   sync.WaitGroup
}

type ends struct{ from, to smr.NodeID }

// New listens on a loopback address for each address of a node.
func New(o Options) (*Proxy, error) {
	ctx, cancel := context.WithCancel(context.Background())
	nodes := smr.NodeID(o.Nodes)
	p := &Proxy{opts: o, clock: park.NewClock(), crashed: make([]atomic.Bool, nodes), links: map[ends]*link{}, cancel: cancel}
	for from := smr.None; from <= nodes; from++ {
		for to := smr.None; to <= nodes; to++ {
			p.links[ends{from, to}] = &link{line: netsim.NewLine(o.Seed, from, to)}
			if from != to {
				p.SetLink(from, to, o.Link)
			}
		}
	}
	for i := range o.Listen {
		listener, err := tcp.Listen(tcp.Loopback())
		if err != nil {
			p.Close()
			return nil, err
		}
		p.listeners = append(p.listeners, listener)
		p.running.Go(func() { p.accept(ctx, listener, i) })
	}
	return p, nil
}

// Advertised returns the address that the other nodes dial to reach the first address of a node.
func (p *Proxy) Advertised(id smr.NodeID) string { return p.AdvertisedFor(int(id - 1)) }

// AdvertisedFor returns the address that the other nodes dial to reach Options.Listen[i].
func (p *Proxy) AdvertisedFor(i int) string { return p.listeners[i].Addr().String() }

// ownerOf returns the node that listens on address number i.
func ownerOf(i, nodes int) smr.NodeID { return smr.NodeID(i%nodes + 1) }

// SetLink changes a directed link, also for the connections that are open.
func (p *Proxy) SetLink(from, to smr.NodeID, l netsim.Link) { p.links[ends{from, to}].set(l) }

// Crashed records that a node has crashed. From then on, a new connection is reset if the node does not
// listen. Before that, the node is assumed to be starting, and the connection waits for it.
func (p *Proxy) Crashed(id smr.NodeID) { p.crashed[id-1].Store(true) }

// Stats returns the bytes that were sent between different nodes, and their delays.
func (p *Proxy) Stats() (sum netsim.Stats) {
	for pair, l := range p.links {
		if pair.from != pair.to {
			sum.Add(l.counters())
		}
	}
	return sum
}

// Close releases all ports and resets all connections. It may be called more than once.
func (p *Proxy) Close() {
	p.cancel()
	for _, listener := range p.listeners {
		listener.Close()
	}
	p.running.Wait()
}

// accept serves the advertised address with a number.
func (p *Proxy) accept(ctx context.Context, listener net.Listener, number int) {
	to := ownerOf(number, p.opts.Nodes)
	for {
		caller, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			p.opts.Failed(fmt.Errorf("the proxy cannot accept a connection to %v: %w", to, err))
			return
		}
		p.running.Go(func() { p.serve(ctx, caller.(*net.TCPConn), to, p.opts.Listen[number]) })
	}
}

// serve carries one connection until it ends.
func (p *Proxy) serve(ctx context.Context, caller *net.TCPConn, to smr.NodeID, address string) {
	defer reset(caller)
	accepted := time.Now()
	from, admit := p.opts.Caller(caller)
	if !admit {
		return
	}
	forward, back := p.links[ends{from, to}], p.links[ends{to, from}]
	connecting, cancel := context.WithTimeout(ctx, p.opts.ConnectTimeout+forward.delay()+back.delay())
	defer cancel()
	if !handshake(connecting, accepted, forward, back) {
		return
	}
	callee, err := p.dial(connecting, to, address)
	if err != nil {
		return
	}
	relay(ctx, newStream(caller, callee, forward, p.clock), newStream(callee, caller, back, p.clock))
}

// handshake waits for the round trip that TCP needs to open a connection. It returns false if ctx ends first.
func handshake(ctx context.Context, began time.Time, forward, back *link) bool {
	arrival := began
	for _, l := range []*link{forward, back} {
		if l.awaitHealing(ctx) {
			arrival = time.Now()
		}
		arrival = arrival.Add(l.delay())
		sleep(ctx, time.Until(arrival))
	}
	return ctx.Err() == nil
}

// redialInterval is the time between attempts to reach a node that is starting.
const redialInterval = 2 * time.Millisecond

// dial connects to an address on which a node listens.
func (p *Proxy) dial(ctx context.Context, id smr.NodeID, address string) (*net.TCPConn, error) {
	for {
		conn, err := tcp.Dialer(0).DialContext(ctx, "tcp", address)
		if err == nil {
			return conn.(*net.TCPConn), nil
		}
		if p.crashed[id-1].Load() || ctx.Err() != nil {
			return nil, err
		}
		sleep(ctx, redialInterval)
	}
}

// reset closes a connection so that its peer gets an error. It does nothing if the connection is closed.
func reset(conn *net.TCPConn) {
	_ = conn.SetLinger(0)
	conn.Close()
}

// sleep waits for d, or until ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	if d <= 0 {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
