package netsim

import (
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/netsim/internal/tcpmodel"
)

// TCPBuffer is the most bytes that a TCP connection sends in one round trip with Linux's default settings.
const TCPBuffer = tcpmodel.SendBuffer

// UseTCP connects each pair of ports with a model of Linux's TCP with CUBIC, and applies the links to its
// packets. Call it before any other method.
//
// The ports then behave like those of netsim/tcp. Frames arrive once and in order, and are lost only with their
// connection or from a full queue. Connections are replaced by the same rules, and PeerChanges reports that.
// Only the first connection between two nodes needs no handshake.
func (v *Virtual) UseTCP() { v.tcp = &tcpNetwork{net: v} }

// SettleTCP connects all open ports at once, and lets each connection forget the round-trip times that it has
// measured. It is for experiments that prepare a cluster on links without delay. Without UseTCP, it does nothing.
func (v *Virtual) SettleTCP() {
	if v.tcp == nil {
		return
	}
	for _, a := range v.tcp.ids {
		for _, e := range v.tcp.endsOf(a) {
			e.knowsRoundTrip = false
			if e.port != nil && e.other.port != nil && e.phase != connected {
				e.connectAtOnce()
			}
		}
	}
}

// tcpNetwork holds the simulated connections of a Virtual network.
type tcpNetwork struct {
	net   *Virtual
	ids   []smr.NodeID // the nodes that have ever been open, in that order
	nodes Table[*tcpNode]
}

// tcpNode is the state of one node. It outlives the node's ports.
type tcpNode struct {
	port   *tcpPort // nil while the node is down
	ends   []*tcpEnd
	byPeer Table[*tcpEnd]
}

func (t *tcpNetwork) node(id smr.NodeID) *tcpNode {
	if t.nodes.Get(id) == nil {
		t.nodes.Put(id, new(tcpNode))
	}
	return t.nodes.Get(id)
}

func (t *tcpNetwork) endsOf(id smr.NodeID) []*tcpEnd { return t.node(id).ends }

// end returns the end that the node id has for peer. It creates both ends if necessary.
func (t *tcpNetwork) end(id, peer smr.NodeID) *tcpEnd {
	v, node := t.net, t.node(id)
	if e := node.byPeer.Get(peer); e != nil {
		return e
	}
	e := &tcpEnd{net: v, peer: peer, dials: id > peer, giveUpAt: smr.Never, retryAt: smr.Never}
	e.jitter = rand.New(rand.NewPCG(^v.seed, uint64(id)<<32|uint64(peer)))
	e.timer, e.writeTimer = NewTimer(v.sim, e, deadlineEvent), NewTimer(v.sim, e, writeEvent)
	node.ends = append(node.ends, e)
	node.byPeer.Put(peer, e)
	e.other = t.end(peer, id)
	e.out = newPacketLine(v.sim, v.line(id, peer), e.other)
	return e
}

func (t *tcpNetwork) open(inner *virtualPort) *tcpPort {
	p := &tcpPort{virtualPort: inner, node: t.node(inner.id)}
	if !slices.Contains(t.ids, p.id) {
		t.ids = append(t.ids, p.id)
	}
	for _, peer := range t.ids {
		if peer == p.id {
			continue
		}
		e := t.end(p.id, peer)
		e.port, e.stats, e.reported, e.pause = p, TCPStats{}, false, smr.Time(TCPRedialMin)
		e.other.port = t.node(peer).port
		if e.other.port != nil && !e.everConnected {
			e.connectAtOnce()
		} else if e.dials {
			e.dial(t.net.sim.Now())
		}
	}
	p.node.port = p
	return p
}

// close resets the connections of a node, as its kernel does when the process dies.
func (t *tcpNetwork) close(id smr.NodeID) {
	t.node(id).port = nil
	for _, e := range t.endsOf(id) {
		e.port = nil
		e.reset(t.net.sim.Now())
	}
}

// tcpPort is a port of a Virtual network that models TCP.
type tcpPort struct {
	*virtualPort
	node    *tcpNode
	changed bool // PeerChanges may have a change to report
}

func (p *tcpPort) Send(now smr.Time, to smr.NodeID, channel uint8, head, body []byte) {
	p.Lend(now, to, channel, head, body, arena.Place{})
}

// Lend implements Lender.
func (p *tcpPort) Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	v := p.net
	size := len(head) + len(body)
	p.stats.SentFrames++
	p.stats.SentBytes += uint64(size)
	e := p.node.byPeer.Get(to)
	switch {
	case p.closed || e == nil || e.phase != connected:
		v.lose(now, p.virtualPort, p.id, to, DropDown, head, body)
	case !e.hasRoom(size):
		v.lose(now, p.virtualPort, p.id, to, DropFull, head, body)
	case e.other.connection != e.connection: // The peer has closed the connection, but this end does not know yet.
		e.write(now, frameHeaderSize+size)
		v.lose(now, p.virtualPort, p.id, to, DropDown, head, body)
	default:
		e.write(now, frameHeaderSize+size)
		f := streamFrame{from: p.virtualPort, mail: Mail{From: p.id, Channel: channel}, end: e.queued}
		v.retain(&f.mail, head, body, at)
		e.other.port.pending += size + frameCost
		e.other.inbound.Push(f)
	}
}

func (p *tcpPort) PeerChanges(report func(id smr.NodeID, up bool)) {
	if !p.changed {
		return
	}
	p.changed = false
	for _, e := range p.node.ends {
		if e.reported && e.broke {
			e.reported = false
			report(e.peer, false)
		}
		e.broke = false
		if !e.reported && e.phase == connected {
			e.reported = true
			report(e.peer, true)
		}
	}
}

func (p *tcpPort) notify() {
	p.changed = true
	p.waker.Wake()
}

// TCPStats implements TCPReporter.
func (p *tcpPort) TCPStats(peers []smr.NodeID, stats []TCPStats) {
	for i, id := range peers {
		stats[i] = TCPStats{}
		if e := p.node.byPeer.Get(id); e != nil {
			e.count(p.net.sim.Now())
			stats[i] = e.stats
		}
	}
}
