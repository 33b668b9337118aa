// Package nettest is the conformance suite for implementations of netsim.Network. It tests
// the guarantees that replicas may rely on with every network.
//
// The suite drives all ports from one goroutine. To wait for a node it parks that node,
// which advances the clock in simulation and waits for a Wake on a live network. A test
// fails if it waits longer than Patience.
package nettest

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// Patience is the timeout for an expected event, measured on the network's clock.
const Patience = smr.Time(30 * time.Second)

// Sleeper is a Waker that its owner can wait for.
type Sleeper interface {
	netsim.Waker
	Park(deadline smr.Time) bool
}

// World is a network under test, together with its clock.
type World struct {
	Net netsim.Network
	Now func() smr.Time
	// NewSleeper creates the Waker of one port.
	NewSleeper func() Sleeper
	// Connections is true if the network has connections. Frames are then dropped until
	// both ends are connected, PeerChanges reports changes, and closing a port resets its
	// connections.
	Connections bool
	// Exact is true if time advances only while a node waits, so that delays are exact.
	Exact bool
	// Room is a number of bytes that exceeds the total capacity of the queues of one link.
	Room int
	// Allocs is the number of allocations allowed per 11 frames, for libraries such as
	// crypto/tls. The network itself must not allocate.
	Allocs float64
}

// NewVirtual returns a World with a simulated network.
func NewVirtual(seed uint64, link netsim.Link) *World {
	sim := netsim.NewSim()
	v := netsim.NewVirtual(sim, seed, link)
	v.MailBound = 8 << 20
	return &World{
		Net: v, Now: sim.Now, Exact: true, Room: 9 << 20,
		NewSleeper: func() Sleeper { return &virtualSleeper{sim: sim} },
	}
}

// virtualSleeper steps the Sim until it is woken.
type virtualSleeper struct {
	sim   *netsim.Sim
	woken bool
}

func (s *virtualSleeper) Wake() { s.woken = true }

func (s *virtualSleeper) Park(deadline smr.Time) bool {
	for !s.woken && s.sim.Next() <= deadline && s.sim.Step() {
	}
	woken := s.woken
	s.woken = false
	if !woken && deadline != smr.Never {
		s.sim.Run(deadline)
	}
	return woken
}

// Live returns a World for a live network.
func Live(t testing.TB, net netsim.Network) *World {
	clock := park.NewClock()
	return &World{Net: net, Now: clock.Now, NewSleeper: func() Sleeper {
		p := park.New(clock, park.Options{})
		t.Cleanup(p.Close)
		return p
	}}
}

// node is a replica that only sends and receives.
type node struct {
	t     testing.TB
	w     *World
	id    smr.NodeID
	sleep Sleeper
	port  netsim.Port
	up    map[smr.NodeID]bool
	got   []received
}

type received struct {
	from    smr.NodeID
	channel uint8
	data    string
	at      smr.Time
}

func (w *World) open(t testing.TB, id smr.NodeID) *node {
	t.Helper()
	n := &node{t: t, w: w, id: id, sleep: w.NewSleeper(), up: make(map[smr.NodeID]bool)}
	var err error
	if n.port, err = w.Net.Open(id, n.sleep); err != nil {
		t.Fatal(err)
	}
	return n
}

// cluster opens nodes 1 to n and waits until all are connected to each other.
func (w *World) cluster(t testing.TB, n int) []*node {
	t.Helper()
	nodes := make([]*node, n)
	for i := range nodes {
		nodes[i] = w.open(t, smr.NodeID(i+1))
	}
	for _, a := range nodes {
		for _, b := range nodes {
			if a != b {
				a.awaitPeer(b.id, true)
			}
		}
	}
	return nodes
}

// pair opens the connected nodes 1 and 2.
func (w *World) pair(t testing.TB) (a, b *node) {
	t.Helper()
	nodes := w.cluster(t, 2)
	return nodes[0], nodes[1]
}

// turn runs one event-loop iteration, which receives all pending frames.
func (n *node) turn() {
	now := n.w.Now()
	n.port.PeerChanges(func(id smr.NodeID, up bool) {
		if n.up[id] == up {
			n.t.Errorf("%v: peer %v reported twice as up=%v", n.id, id, up)
		}
		n.up[id] = up
	})
	n.port.Poll(now)
	for m, ok := n.port.Next(); ok; m, ok = n.port.Next() {
		n.got = append(n.got, received{m.From, m.Channel, string(m.Data), now})
	}
	n.port.Flush(now)
}

// await runs the event loop until cond is true.
func (n *node) await(what string, cond func() bool) {
	n.t.Helper()
	giveUp := n.w.Now() + Patience
	for {
		n.turn()
		if cond() {
			return
		}
		if n.w.Now() >= giveUp {
			n.t.Fatalf("%v: waited %v for %s; received %d frames, %+v", n.id, Patience, what, len(n.got), n.port.Stats())
		}
		n.sleep.Park(min(n.port.Due(), giveUp))
	}
}

func (n *node) awaitFrames(count int) {
	n.t.Helper()
	n.await(fmt.Sprintf("%d frames", count), func() bool { return len(n.got) >= count })
}

func (n *node) awaitPeer(id smr.NodeID, up bool) {
	n.t.Helper()
	if n.w.Connections {
		n.await(fmt.Sprintf("peer %v up=%v", id, up), func() bool { return n.up[id] == up })
	}
}

// send sends one frame and flushes it.
func (n *node) send(to smr.NodeID, data string) {
	now := n.w.Now()
	n.port.Send(now, to, 0, []byte(data), nil)
	n.port.Flush(now)
}

// fence returns once every frame that n has sent to peer was received or dropped. The link
// must be perfect when fence is called.
func (n *node) fence(peer *node) {
	n.t.Helper()
	const mark = "fence"
	n.send(peer.id, mark)
	peer.await(mark, func() bool { return len(peer.got) > 0 && peer.got[len(peer.got)-1].data == mark })
	peer.got = peer.got[:len(peer.got)-1]
}

func numbered(i, size int) []byte {
	b := make([]byte, max(8, size))
	binary.LittleEndian.PutUint64(b, uint64(i))
	for j := 8; j < len(b); j++ {
		b[j] = byte(i + j)
	}
	return b
}
