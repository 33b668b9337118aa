package host

import (
	"fmt"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/proxy"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// transport is the state for nodes that open their own connections, with the extension [extension.Transport] or
// [extension.Proxy].
type transport struct {
	Ports   cluster.Reservation // on which the nodes listen: one of each node, then the next of each node, and so on
	Carrier proxy.Carrier       // nil in simulation, or if noPorts is set
	NoPorts error               // why there are no addresses; nodes that use only stdin and stdout can still run
	Callers *proxy.Callers      // tells which node has opened a connection

	DialAdvice string // for nodes that bypass the proxy
	Routed     bool   // a node has printed a message to another one

	bypass atomic.Pointer[string] // describes a connection that does not pass through the proxy
	search *proxy.BypassSearch    // for such a connection
}

// keepOpen is the advice for connections whose caller is unknown.
const keepOpen = "the node's process or one of its children must open each connection, and keep it open until it is answered, " +
	"which rules out a server behind docker run or systemctl"

// openTransport chooses the addresses of the nodes and starts the proxy. Every run in real time needs them,
// because init offers them before the nodes declare their extensions.
func (c *Host) openTransport() {
	o := &c.Opts
	c.Callers = proxy.NewCallers(o.Nodes, o.NeedsCallers, func(err error) { c.RefuseLinks(err.Error(), keepOpen) })
	if o.Simulated || o.Running != nil {
		return
	}
	c.Ports, c.NoPorts = cluster.ReserveAddresses(o.Nodes * (o.PeerPorts() + o.OwnPorts()))
	if c.NoPorts != nil {
		return
	}
	failed := func(err error) { c.Refuse("%w", err) }
	c.Carrier, c.NoPorts = proxy.NewCarrier(&o.Options, c.Ports.Addresses[:o.Nodes*o.PeerPorts()], o.Link, c.Callers, failed)
	c.search = &proxy.BypassSearch{Callers: c.Callers, Carrier: c.Carrier, Subject: "nodes", Found: c.foundBypass}
}

// UsesCarrier reports whether the nodes' own connections should pass through the proxy or the packet device. The
// device needs no help from the nodes, so it also serves the extension [extension.Transport].
func (c *Host) UsesCarrier() bool {
	return c.Carrier != nil && (c.Uses(extension.Proxy) || c.Uses(extension.Transport) && c.Opts.Packets != "")
}

// CloseTransport stops the proxy after a last search for a bypass. The nodes must still be running.
func (c *Host) CloseTransport() {
	defer c.Ports.Release()
	if c.Carrier == nil {
		return
	}
	if c.UsesCarrier() {
		c.search.Run()
	}
	c.search.Close()
}

// SetLink changes a directed link, both for the messages on stdout and for the proxy.
func (c *Host) SetLink(from, to smr.NodeID, l netsim.Link) {
	c.Network.SetLink(from, to, l)
	if c.Carrier != nil {
		c.Carrier.SetLink(from, to, l)
	}
	if c.Carrier != nil && !c.Opts.Explore { // A search changes links too often; it looks only at the start and the end.
		c.watchForBypass()
	}
}

// disconnect records that the process of a node has ended.
func (t *transport) disconnect(id smr.NodeID) {
	t.Callers.SetProcess(id, 0)
	if t.Carrier != nil {
		t.Carrier.Crashed(id)
	}
}

// CheckTransport ends the run if nodes with their own connections cannot provide what it needs.
func (c *Host) CheckTransport() {
	switch o := &c.Opts; {
	case c.Uses(extension.Transport) && c.Uses(extension.Proxy):
		c.Refuse(`the nodes declare both %q and %q; declare only the first if they dial "addresses", or only the second if they dial "advertised"`, extension.Transport, extension.Proxy)
	case o.Simulated:
		c.Refuse("the nodes use their own transport, which cannot be simulated; use --network inproc")
	case c.NoPorts != nil:
		c.Refuse("cannot open loopback ports for the nodes: %w", c.NoPorts)
	case o.NeedsNetwork && !c.UsesCarrier():
		c.RefuseLinks("the nodes use their own transport, which consbench cannot delay or cut",
			`add --packets cubic, or use the extension "proxy" (see docs/your-system/node-protocol.md)`)
	case o.NeedsMessages != "" && o.Packets == "":
		c.Refuse("%s: the nodes use TCP connections, whose bytes cannot be lost, duplicated or reordered; "+
			"add --packets cubic, or use a fault such as delay, slow, cut or isolate instead", o.NeedsMessages)
	case o.NeedsCallers:
		if err := proxy.CheckSockets(); err != nil {
			c.RefuseLinks(err.Error(), "use an ordinary Linux system or container")
		}
	}
}

// checkRoute is called when a node has acknowledged the first write. It ends a run that models the network
// if the nodes do not use that network.
func (c *Host) checkRoute(by smr.NodeID) {
	switch {
	case !c.Opts.NeedsNetwork || !c.bypassed():
		c.watchForBypass()
	case c.UsesCarrier():
		const format = "the nodes bypass the %s: %v acknowledged a write before any byte had passed through it"
		c.RefuseLinks(fmt.Sprintf(format, c.Carrier.Name(), by), c.DialAdvice)
	default:
		c.RefuseLinks(fmt.Sprintf("%v acknowledged a write before any node had sent a message through consbench", by),
			`if the nodes use their own transport, use the extension "proxy" (see docs/your-system/node-protocol.md)`)
	}
}

// watchForBypass searches in the background for a direct connection between two nodes.
func (c *Host) watchForBypass() {
	if c.UsesCarrier() {
		c.search.Start()
	}
}

// foundBypass records a direct connection between two nodes, which ends a run that models the network.
func (c *Host) foundBypass(reason string) {
	c.bypass.Store(new(reason + "; " + c.DialAdvice))
	if c.Opts.NeedsNetwork {
		c.RefuseLinks(reason, c.DialAdvice)
	}
}

// proxyStats returns the counters of the proxy, if the nodes use it.
func (c *Host) proxyStats() netsim.Stats {
	if !c.UsesCarrier() {
		return netsim.Stats{}
	}
	return c.Carrier.Stats()
}

// AddProxyStats adds the counters of the proxy to t. Its bytes count as replication, like a message without a kind.
func (c *Host) AddProxyStats(t *cluster.Totals) {
	stats := c.proxyStats()
	t.FrameBytes[smr.Replication] += stats.SentBytes
	t.LinkDelay += stats.Delay
	t.OrderWait += stats.Waited
	t.BufferWait += stats.BufferWait
}

// Proxied reports whether all known connections between the nodes have passed through the proxy.
func (c *Host) Proxied() bool { return c.UsesCarrier() && !c.bypassed() && c.bypass.Load() == nil }

// ReportTransport adds to o what could not be counted or carried.
func (c *Host) ReportTransport(o *cluster.Outcome) {
	o.Opaque = c.UsesCarrier() || c.bypassed()
	if c.UsesCarrier() {
		c.Carrier.Report(o)
	}
	switch bypass := c.bypass.Load(); {
	case c.Proxied():
		o.Setup = append(o.Setup, "the "+c.Carrier.Name()+" counted all bytes between the nodes, "+
			"including heartbeats, but cannot count messages")
	case bypass != nil:
		o.Warn(result.WarnOther, *bypass)
	case c.UsesCarrier():
		o.Warn(result.WarnOther, "the nodes bypass the "+c.Carrier.Name()+": no byte passed through it; "+c.DialAdvice)
	case o.Opaque:
		o.Setup = append(o.Setup, "no messages between nodes were counted, because they do not pass through consbench")
	}
	if n := c.Callers.Unidentified(); n > 0 {
		o.Warn(result.WarnOther, fmt.Sprintf("the %s refused %d of the connections, because it could not tell "+
			"which node had opened them; %s", c.Carrier.Name(), n, keepOpen))
	}
}

// bypassed reports whether the nodes appear to reach each other without consbench.
func (c *Host) bypassed() bool {
	carried := c.Routed || c.proxyStats().SentBytes > 0
	return c.Uses(extension.Transport) && !c.UsesCarrier() || len(c.Nodes) > 1 && !carried
}
