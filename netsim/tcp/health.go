package tcp

import (
	"net"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

const (
	// sampleInterval is how often a port reads the state of its sockets. It is a prime number of milliseconds, so
	// that the samples do not keep in step with heartbeats.
	sampleInterval = 43 * time.Millisecond
	// samplePerPeer lengthens that interval in a large cluster, which may have all its sockets in one process.
	samplePerPeer = 5 * time.Millisecond
)

// socketState is what the kernel reports about the sending side of a connection.
type socketState struct {
	// These are cumulative, and the counts of segments wrap around.
	ackedBytes                    uint64
	received, sent, retransmitted uint32 // segments; only received includes those without data
	sendBuffer, receiveWindow     time.Duration

	inFlight, unsent int  // bytes in the socket's buffer
	congestionWindow int  // in bytes
	timedOut         bool // it is recovering from a retransmission timeout
	peerHasRoom      bool // the peer's window is open; always false before Linux 5.4
}

// health follows the samples of one connection.
type health struct {
	last       socketState
	stalled    time.Duration // the time since the last progress
	seesWindow bool          // the kernel reports the peer's window
}

// dead reports whether the connection should be replaced.
func (h *health) dead() bool { return h.stalled >= netsim.TCPDeadAfter }

// update adds to stats what has happened in the time that has elapsed since the last sample. overflowing says
// whether data is waiting for room in the socket.
func (h *health) update(s socketState, elapsed time.Duration, overflowing bool, stats *netsim.TCPStats) {
	last := h.last
	h.last = s
	stats.Segments += uint64(s.sent - last.sent)
	stats.Retransmitted += uint64(s.retransmitted - last.retransmitted)

	// The kernel of an idle or paused peer acknowledges no data, but it sends and answers keepalives.
	peerIsFull := h.seesWindow && !s.peerHasRoom
	awaitsAck := s.inFlight > 0 && !peerIsFull
	heard := s.received != last.received
	if s.ackedBytes != last.ackedBytes || heard && !awaitsAck {
		h.stalled = 0
	} else {
		h.stalled += min(elapsed, netsim.TCPKeepalive) // After a longer time, this machine itself was suspended.
	}
	idle := s.inFlight+s.unsent == 0
	stats.Up = idle || h.stalled < netsim.TCPStalledAfter
	if !stats.Up {
		return
	}

	// The kernel times the waits for both buffers. The rest of the interval is judged by the state at its end.
	receiveWindow := s.receiveWindow - last.receiveWindow
	sendBuffer := s.sendBuffer - last.sendBuffer
	rest := max(elapsed-receiveWindow-sendBuffer, 0)
	// With pacing, some data is always unsent, and the kernel then does not count a full buffer as the limit.
	bufferIsInFlight := overflowing && s.inFlight > s.unsent && s.inFlight+s.unsent < s.congestionWindow
	switch {
	case idle || peerIsFull:
	case bufferIsInFlight:
		sendBuffer += rest
	case s.unsent > 0 || s.timedOut:
		stats.Limited[netsim.TCPCongestion] += smr.Time(rest)
	}
	stats.Limited[netsim.TCPSendBuffer] += smr.Time(sendBuffer)
	stats.Limited[netsim.TCPReceiveWindow] += smr.Time(receiveWindow)
}

// detectFailure makes sure that c ends if the network stops delivering its packets. If an option cannot be set,
// the connection still works with the timeouts of the system.
//
// Where the state of a socket can be read, [port.watch] decides. Linux's TCP_USER_TIMEOUT would also end a
// connection whose peer has a closed window for that long (see tcp(7)), and so again and again during a pause.
func (c *conn) detectFailure() {
	keepalive := net.KeepAliveConfig{Enable: true, Idle: netsim.TCPKeepalive, Interval: netsim.TCPKeepalive}
	state, readable := c.state.read()
	c.health.seesWindow = state.peerHasRoom // The window of a new connection is open.
	if !readable {
		keepalive.Count = int(netsim.TCPDeadAfter/netsim.TCPKeepalive) - 1 // The idle time precedes them.
		_ = c.state.raw.Control(limitRetransmissions)
	}
	_ = c.sock.SetKeepAliveConfig(keepalive)
}

// watch samples the connections of the port until it is closed, and kills those that are dead.
func (p *port) watch() {
	ticker := time.NewTicker(max(sampleInterval, samplePerPeer*time.Duration(len(p.net.opt.Addrs))))
	defer ticker.Stop()
	for last := time.Now(); ; {
		select {
		case <-p.ctx.Done():
			return
		case <-ticker.C:
		}
		now := time.Now()
		for _, q := range p.peers.All() {
			q.sample(now.Sub(last))
		}
		last = now
		// All links are published together, so that a reader can compare them over the same interval.
		p.mu.Lock()
		for _, q := range p.peers.All() {
			q.published = q.sampled
		}
		p.mu.Unlock()
	}
}

// sample updates q.sampled, and kills the connection to q if it is dead.
func (q *peer) sample(elapsed time.Duration) {
	q.sampled.Up = false
	c := q.conn.Load()
	if c == nil {
		return
	}
	state, ok := c.state.read()
	if !ok {
		return
	}
	c.health.update(state, elapsed, c.out.busy.Load(), &q.sampled)
	if c.health.dead() {
		q.sampled.Abandoned++
		c.kill()
	}
}

// TCPStats implements [netsim.TCPReporter]. The statistics are zero on systems other than Linux.
func (p *port) TCPStats(peers []smr.NodeID, stats []netsim.TCPStats) {
	clear(stats)
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, id := range peers {
		if q := p.peers.Get(id); q != nil {
			stats[i] = q.published
		}
	}
}

// stateReader reads the state of a socket without allocating.
type stateReader struct {
	raw   syscall.RawConn
	fill  func(fd uintptr) // sets state and ok
	state socketState
	ok    bool
}

func (r *stateReader) init(raw syscall.RawConn) {
	r.raw = raw
	r.fill = func(fd uintptr) { r.state, r.ok = readState(fd) }
}

// read returns false if the socket is closed, or if the system does not report its state.
func (r *stateReader) read() (socketState, bool) {
	err := r.raw.Control(r.fill)
	return r.state, r.ok && err == nil
}
