package servers

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/proxy"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/netsim"
)

// NetworkOptions describe the links between the servers.
type NetworkOptions struct {
	Seed        uint64
	Link        netsim.Link
	Links       func(from, to smr.NodeID) netsim.Link // nil uses Link for all pairs
	LinksDiffer bool                                  // the proxy must know the caller of each connection
}

// Network carries the connections between local servers through the proxy. It implements [service.Network].
type Network struct {
	links      cluster.Links
	proxy      *proxy.Proxy
	callers    *proxy.Callers
	advertised []string

	searching sync.Mutex // held during a search for a bypass
	failure   atomic.Pointer[error]
}

// newNetwork starts the proxy for servers that will listen on the given addresses.
func newNetwork(listen []string, o *NetworkOptions) (n *Network, err error) {
	if o.LinksDiffer && !proxy.SocketsVisible() {
		return nil, proxy.ErrSocketsHidden
	}
	n = new(Network)
	n.callers = proxy.NewCallers(len(listen), o.LinksDiffer, n.fail)
	n.proxy, err = proxy.New(proxy.Options{
		Listen: listen, Seed: o.Seed, Link: o.Link, ConnectTimeout: proxy.ConnectTimeout,
		Caller: n.callers.Identify, Failed: n.fail,
	})
	if err != nil {
		return nil, err
	}
	n.links = cluster.NewLinks(len(listen), o.Link, o.Links, n.proxy)
	n.advertised = lists.Map(cluster.Members(len(listen)), n.proxy.Advertised)
	return n, nil
}

// Impair implements [service.Network].
func (n *Network) Impair(from, to smr.NodeID, f cluster.LinkFault) { n.links.Impair(from, to, f) }

// Repair implements [service.Network]. A server may have found another route during the fault, so it also
// searches for a bypass in the background.
func (n *Network) Repair(from, to smr.NodeID, f cluster.LinkFault) {
	if n.searching.TryLock() {
		go func() {
			defer n.searching.Unlock()
			n.findBypass()
		}()
	}
	n.links.Repair(from, to, f)
}

// CheckRoute implements [service.Network].
func (n *Network) CheckRoute() error {
	n.searching.Lock()
	defer n.searching.Unlock()
	n.findBypass()
	if len(n.advertised) > 1 && n.proxy.Stats().SentBytes == 0 {
		n.fail(errors.New("the servers bypass the proxy: they acknowledged a write before any byte had passed through it"))
	}
	return n.err()
}

func (n *Network) findBypass() {
	if a, b, found := n.callers.Bypass(); found {
		n.fail(fmt.Errorf("the servers bypass the proxy: %v and %v have a direct connection, which consbench cannot delay or cut", a, b))
	}
}

func (n *Network) fail(err error) { n.failure.CompareAndSwap(nil, &err) }

// err returns the first reason for which the network does not work as configured.
func (n *Network) err() error {
	if err := n.failure.Load(); err != nil {
		return *err
	}
	return nil
}

func (n *Network) close() {
	n.searching.Lock()
	defer n.searching.Unlock()
	n.proxy.Close()
}
