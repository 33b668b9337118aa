package tcp

import (
	"context"
	"maps"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/netsim"
)

// port is a node's port from Open to Close. A restarted node gets a new one.
type port struct {
	net    *Network
	id     smr.NodeID
	waker  netsim.Waker
	ctx    context.Context // cancelled when the port is closed
	cancel context.CancelFunc
	wg     sync.WaitGroup
	peers  netsim.Table[*peer] // does not change

	linksAtOpen netsim.Stats // the first result of Options.LinkStats

	// Only the event loop uses these fields.
	stats  netsim.Stats
	dirty  []*writer
	polled pollSet
	now    smr.Time         // time of the last Poll
	taken  []segment        // collected by the last Poll
	next   int              // index of the next segment in taken
	rest   []byte           // unread part of the current segment
	held   *netsim.HoldBack // not yet due

	spent bool // taken includes the last segment of a chunk

	hasMail  atomic.Bool  // mail is not empty
	starving atomic.Int32 // number of readers that are waiting for a chunk

	changed atomic.Bool // PeerChanges has a change to report
	retime  atomic.Bool // the bandwidth of one of its links has changed since the last Poll

	mu      sync.Mutex
	mail    []segment               // limited by the number of chunks per connection
	socks   map[*net.TCPConn]uint64 // open sockets and their sequence numbers
	lastSeq uint64                  // last sequence number given to an incoming or outgoing connection
	closed  bool
}

// peer is a port's state for another member.
type peer struct {
	id   smr.NodeID
	out  *netsim.LiveLine
	in   *netsim.LiveLine
	conn atomic.Pointer[conn]

	reported bool   // event loop only: the state that PeerChanges last reported
	flapped  bool   // guarded by port.mu: the connection went down since then
	seq      uint64 // guarded by port.mu: sequence number of the newest attached connection

	sampled   netsim.TCPStats // only port.watch uses it
	published netsim.TCPStats // guarded by port.mu: a copy of sampled
}

// newPort is called under n.mu.
func newPort(n *Network, id smr.NodeID, w netsim.Waker) *port {
	p := &port{
		net: n, id: id, waker: w,
		held:  netsim.NewHoldBack(netsim.DefaultMailBound),
		socks: make(map[*net.TCPConn]uint64),
	}
	if n.opt.LinkStats != nil {
		p.linksAtOpen = n.opt.LinkStats(id)
	}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	for other := range n.opt.Addrs {
		if other != id {
			p.peers.Put(other, &peer{id: other, out: n.lineLocked(id, other), in: n.lineLocked(other, id)})
		}
	}
	return p
}

// start dials the peers with lower ids, and watches the connections where their state can be read.
func (p *port) start() {
	if runtime.GOOS == "linux" {
		p.wg.Go(p.watch)
	}
	for id, q := range p.peers.All() {
		if id < p.id {
			p.wg.Go(func() { p.dialLoop(q) })
		}
	}
}

// track registers a socket, so that Close resets it, and gives it a sequence number. It
// returns false if the port is already closed.
func (p *port) track(sock *net.TCPConn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	p.lastSeq++
	p.socks[sock] = p.lastSeq
	return true
}

func (p *port) untrack(sock *net.TCPConn) {
	p.mu.Lock()
	delete(p.socks, sock)
	p.mu.Unlock()
}

// attach makes c, whose socket must be tracked, the connection to its peer, and kills the
// previous one. It returns false if the port is closed or a newer connection is already
// attached, which is possible because two handshakes may finish in either order.
func (p *port) attach(c *conn) bool {
	p.mu.Lock()
	if c.seq < c.peer.seq {
		p.mu.Unlock()
		return false
	}
	c.peer.seq = c.seq
	old := c.peer.conn.Load()
	p.mu.Unlock()
	if old != nil {
		old.kill() // the peer has reconnected, so it considers the old connection dead
	}
	p.mu.Lock()
	if p.closed || !c.peer.conn.CompareAndSwap(nil, c) {
		p.mu.Unlock()
		return false
	}
	p.changed.Store(true)
	c.start() // under mu: Close waits for these goroutines
	p.mu.Unlock()
	p.waker.Wake()
	return true
}

// detach removes the closed connection c from the port.
func (p *port) detach(c *conn) {
	p.mu.Lock()
	delete(p.socks, c.sock)
	if c.peer.conn.CompareAndSwap(c, nil) {
		c.peer.flapped = true
		p.changed.Store(true)
	}
	p.mu.Unlock()
	p.waker.Wake()
}

// deliver queues a segment that was received on c. It drops the segment if c is no longer
// the peer's connection. Otherwise frames from before a peer's restart could be delivered
// after frames from its new connection.
func (p *port) deliver(c *conn, s segment) {
	p.mu.Lock()
	if c.peer.conn.Load() != c {
		p.mu.Unlock()
		return
	}
	p.mail = append(p.mail, s)
	p.mu.Unlock()
	if !p.hasMail.Load() {
		p.hasMail.Store(true)
	}
	if len(s.data) > 0 {
		p.waker.Wake()
	}
}

// hasUnread reports whether Next has not reached the end of the segments that Poll has collected.
func (p *port) hasUnread() bool { return len(p.rest) > 0 || p.next < len(p.taken) }

func (p *port) Poll(now smr.Time) {
	unread := p.hasUnread() || p.held.Due() <= p.now
	p.now = max(p.now, now)
	if p.retime.Load() {
		p.retime.Store(false)
		for _, q := range p.peers.All() {
			q.out.Update(p.now)
		}
		p.held.Retime(p.now)
	}
	if unread {
		if p.hasMail.Load() {
			p.waker.Wake()
		}
		return
	}
	p.held.Release()
	for i := range p.taken {
		if s := &p.taken[i]; s.last {
			s.chunk.reader.returnChunk(s.chunk)
		}
		p.taken[i] = segment{}
	}
	p.taken, p.next, p.spent = p.taken[:0], 0, false
	if !p.hasMail.Load() {
		return
	}
	p.hasMail.Store(false)
	p.mu.Lock()
	p.taken, p.mail = p.mail, p.taken
	p.mu.Unlock()
}

func (p *port) Next() (netsim.Mail, bool) {
	for p.held.Due() <= p.now {
		m, _ := p.held.Next(p.now)
		if p.peers.Get(m.From).in.Cut() {
			p.stats.Dropped[netsim.DropCut]++
			continue
		}
		return p.received(m)
	}
	for {
		for len(p.rest) == 0 {
			if p.next == len(p.taken) {
				if p.spent && p.starving.Load() > 0 {
					p.waker.Wake() // the next Poll returns chunks to the waiting readers
				}
				return netsim.Mail{}, false
			}
			p.rest = p.taken[p.next].data
			p.spent = p.spent || p.taken[p.next].last
			p.next++
		}
		var f frame
		f, p.rest = frameAt(p.rest)
		m := netsim.Mail{From: p.taken[p.next-1].chunk.reader.conn.peer.id, Channel: f.channel, Data: f.data}
		due := smr.Time(0)
		if f.hold > 0 {
			due = p.now + f.hold
		}
		if f.stamped {
			m.Data = m.Data[netsim.StampSize:]
		}
		if p.held.Passes(p.now, due, m.From) {
			return p.received(m)
		}
		if !p.hold(due, &f, m) {
			p.stats.Dropped[netsim.DropFull]++
		}
	}
}

// hold delays m, the contents of f, and reports whether there was room.
func (p *port) hold(due smr.Time, f *frame, m netsim.Mail) bool {
	if f.stamped {
		return p.held.AddStamped(p.now, due, f.reordered, m, f.data, p.peers.Get(m.From).in)
	}
	return p.held.Add(due, f.reordered, m)
}

func (p *port) received(m netsim.Mail) (netsim.Mail, bool) {
	p.stats.ReceivedFrames++
	p.stats.ReceivedBytes += uint64(len(m.Data))
	return m, true
}

func (p *port) Send(now smr.Time, to smr.NodeID, channel uint8, head, body []byte) {
	p.Lend(now, to, channel, head, body, arena.Place{})
}

// Lend implements netsim.Lender. It retains the body until the socket has accepted it.
func (p *port) Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	size := len(head) + len(body)
	p.stats.SentFrames++
	p.stats.SentBytes += uint64(size)
	if size > p.net.opt.MaxFrame {
		p.stats.Dropped[netsim.DropInvalid]++
		return
	}
	q := p.peers.Get(to)
	if q == nil {
		p.stats.Dropped[netsim.DropDown]++
		return
	}
	c := q.conn.Load()
	if c == nil {
		p.stats.Dropped[netsim.DropDown]++
		return
	}
	f := outgoing{channel: channel, head: head, body: body, block: at.Block}
	if q.out.Straight() {
		p.put(&c.out, &f)
		return
	}
	fate := q.out.Send(now, size)
	if fate.Copies == 0 {
		p.stats.Dropped[fate.Dropped]++
		return
	}
	p.stats.Count(&fate)
	for i := range fate.Copies {
		f.hold, f.reordered = fate.Due[i]-now, fate.Reordered[i]
		f.head, f.stamped = q.out.Stamp(fate.Due[i], head)
		p.put(&c.out, &f)
	}
}

func (p *port) put(w *writer, f *outgoing) {
	if !w.send(f) {
		p.stats.Dropped[netsim.DropFull]++
	} else if !w.dirty {
		w.dirty = true
		p.dirty = append(p.dirty, w)
	}
}

func (p *port) Flush(smr.Time) {
	for i, w := range p.dirty {
		w.flush()
		w.dirty = false
		p.dirty[i] = nil
	}
	p.dirty = p.dirty[:0]
}

func (p *port) Due() smr.Time { return p.held.Due() }

func (p *port) PeerChanges(f func(id smr.NodeID, up bool)) {
	if !p.changed.Load() {
		return
	}
	p.changed.Store(false)
	for id, q := range p.peers.All() {
		p.mu.Lock()
		up, flapped := q.conn.Load() != nil, q.flapped
		q.flapped = false
		p.mu.Unlock()
		if q.reported && (flapped || !up) {
			q.reported = false
			f(id, false)
		}
		if up && !q.reported {
			q.reported = true
			f(id, true)
		}
	}
}

func (p *port) Stats() netsim.Stats {
	stats := p.stats
	if read := p.net.opt.LinkStats; read != nil {
		links := read(p.id)
		stats.Delay = links.Delay - p.linksAtOpen.Delay
		stats.Waited = links.Waited - p.linksAtOpen.Waited
		for id, busy := range links.Transmitting {
			stats.Transmitting[id] = busy - p.linksAtOpen.Transmitting[id]
		}
	}
	return stats
}

func (p *port) Close() error {
	p.mu.Lock()
	if p.closed {
		p.mu.Unlock()
		return nil
	}
	p.closed = true
	socks := slices.Collect(maps.Keys(p.socks))
	p.mu.Unlock()
	for _, sock := range socks {
		reset(sock) // outside mu, because reset waits for a read that may be about to call deliver
	}
	p.cancel()
	for _, q := range p.peers.All() {
		if c := q.conn.Load(); c != nil {
			c.kill()
		}
	}
	p.wg.Wait()
	p.net.mu.Lock()
	delete(p.net.ports, p.id)
	p.net.mu.Unlock()
	return nil
}
