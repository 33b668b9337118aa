package packets

import (
	"encoding/binary"
	"net"
	"net/netip"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// ethernetHeader is the number of bytes in a frame before its IP packet.
const ethernetHeader = 14

// packet is a TCP segment in an IPv4 packet in an Ethernet frame.
type packet struct {
	frame               []byte
	source, destination netip.AddrPort
	payload             int  // bytes
	opens               bool // it asks for a new connection
	sent                smr.Time
}

// parse reads the headers of a frame; see RFC 791 and RFC 9293. It returns false if there is no TCP segment.
func parse(frame []byte) (p packet, ok bool) {
	const minHeader = 20 // of both IP and TCP
	const protocolTCP, flagSYN, flagACK = 6, 0x02, 0x10
	if len(frame) < ethernetHeader+minHeader {
		return p, false
	}
	ip := frame[ethernetHeader:]
	ipHeader, protocol := 4*int(ip[0]&0x0f), ip[9]
	if protocol != protocolTCP || len(ip) < ipHeader+minHeader {
		return p, false
	}
	segment := ip[ipHeader:]
	tcpHeader, flags := 4*int(segment[12]>>4), segment[13]
	return packet{
		frame:       frame,
		source:      netip.AddrPortFrom(netip.AddrFrom4([4]byte(ip[12:])), binary.BigEndian.Uint16(segment)),
		destination: netip.AddrPortFrom(netip.AddrFrom4([4]byte(ip[16:])), binary.BigEndian.Uint16(segment[2:])),
		payload:     len(segment) - tcpHeader,
		opens:       flags&(flagSYN|flagACK) == flagSYN,
	}, true
}

// connection identifies a TCP connection.
type connection struct{ caller, listener netip.AddrPort }

// sourceNetwork holds the first bytes of each [Device.Source]. The last byte is the node.
var sourceNetwork = [3]byte{127, 0, 1}

// Source returns the address from which a node must dial if there is no [Options.Caller].
func (*Device) Source(id smr.NodeID) net.IP { return append(sourceNetwork[:], byte(id)) }

// identify finds the caller of a new connection in the background, and then forwards its first packet.
func (d *Device) identify(p packet) {
	p.frame = slices.Clone(p.frame)
	c := connection{caller: p.source, listener: p.destination}
	delete(d.callers, c)
	d.running.Go(func() {
		id, admit := d.opts.Caller(c.caller, c.listener)
		if !admit {
			return
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		d.callers[c] = id
		d.forward(p)
		d.wire.wake()
	})
}

// forward sends a packet over its link. It drops one whose connection was not admitted.
func (d *Device) forward(p packet) {
	from, fromKnown := d.nodeAt(p.source, p.destination)
	to, toKnown := d.nodeAt(p.destination, p.source)
	if fromKnown && toKnown {
		d.links.send(from, to, p)
	}
}

// nodeAt returns the node at one end of a connection, which is None for an unknown caller that was admitted.
func (d *Device) nodeAt(end, otherEnd netip.AddrPort) (id smr.NodeID, ok bool) {
	if id, ok := d.listeners[end]; ok {
		return id, true
	}
	if d.opts.Caller != nil {
		id, ok = d.callers[connection{caller: end, listener: otherEnd}]
		return id, ok
	}
	if ip := end.Addr().As4(); [3]byte(ip[:]) == sourceNetwork && int(ip[3]) <= d.opts.Nodes {
		return smr.NodeID(ip[3]), true
	}
	return smr.None, true
}
