package tcp

import (
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
)

const (
	// directSize is from which size on a body is written from where it lies. Below, it is copied.
	directSize = 16 << 10
	// gatherSize is how many copied bytes are written before the turn ends.
	gatherSize = 64 << 10
	// maxParts is how many pieces of memory one system call writes: four bodies, and what is before
	// each. The receiver should not wait longer for the first.
	maxParts = 8
)

// outgoing is a frame that is being sent.
type outgoing struct {
	channel    uint8
	hold       smr.Time
	reordered  bool
	head, body []byte
	block      *arena.Block // that body is in; nil: body is only borrowed
}

// writer is the sending side of a connection.
type writer struct {
	conn *conn

	// The turn's side. What it has gathered is parts, and then copied[cut:].
	header  [headerSize]byte // a local variable would be garbage: crc32 makes it escape
	copied  []byte           // headers, heads and small bodies
	cut     int
	parts   [][]byte       // a piece of copied and a large body, in turn; fewer than maxParts
	held    []*arena.Block // of these bodies
	dirty   bool           // it is in the port's list
	written int            // bytes of parts that the socket has taken

	// For conn.raw, made once: a closure for each call would be garbage.
	writeParts, writeQueue func(fd uintptr)

	// The queue for what the socket did not take: rest, and then queue. Only the turn sets busy, and
	// it is cleared when the socket has taken everything. As long as it is set nothing is gathered.
	busy   atomic.Bool
	mu     sync.Mutex
	filled sync.Cond
	batch  []byte // the queue before this one
	rest   []byte // of batch
	queue  []byte
	dead   bool
}

func (w *writer) init(c *conn) {
	w.conn, w.filled.L = c, &w.mu
	w.writeQueue = func(fd uintptr) { w.drain(fd) }
	w.writeParts = func(fd uintptr) {
		var err error
		if w.written, err = writeNow(fd, w.parts...); err != nil {
			w.stop()
		}
	}
}

// send takes one frame. It reports false if there is no room for it.
func (w *writer) send(f *outgoing) bool {
	header := w.header[:]
	putHeader(header, len(f.head)+len(f.body), f.channel, f.hold, f.reordered, f.head)
	if w.busy.Load() {
		return w.enqueue(header, f.head, f.body)
	}
	w.copied = append(append(w.copied, header...), f.head...)
	if len(f.body) < directSize {
		if w.copied = append(w.copied, f.body...); len(w.copied) >= gatherSize {
			w.flush()
		}
		return true
	}
	w.parts, w.cut = append(w.parts, w.copied[w.cut:], f.body), len(w.copied)
	if f.block == nil || len(w.parts) == maxParts {
		w.flush()
	} else {
		f.block.Hold()
		w.held = append(w.held, f.block)
	}
	return true
}

// flush writes what was gathered. What the socket does not take becomes the queue, which is empty.
func (w *writer) flush() {
	if len(w.copied) == 0 {
		return
	}
	if w.cut < len(w.copied) {
		w.parts = append(w.parts, w.copied[w.cut:])
	}
	if w.written = 0; w.conn.raw != nil {
		_ = w.conn.raw.Control(w.writeParts) // an error says that the connection has ended already
	}
	left, n := w.parts, w.written
	for len(left) > 0 && n >= len(left[0]) {
		left, n = left[1:], n-len(left[0])
	}
	if len(left) > 0 {
		left[0] = left[0][n:]
		w.mu.Lock()
		w.add(left...)
		w.mu.Unlock()
	}
	for _, b := range w.held {
		b.Release()
	}
	clear(w.parts)
	w.copied, w.cut, w.parts, w.held = w.copied[:0], 0, w.parts[:0], w.held[:0]
}

// enqueue puts a frame behind what waits for the socket, if there is room.
func (w *writer) enqueue(header, head, body []byte) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.rest)+len(w.queue)+len(header)+len(head)+len(body) > w.conn.port.net.opt.QueueBound {
		return false
	}
	w.add(header, head, body)
	return true
}

// add copies into the queue. It is called under mu.
func (w *writer) add(parts ...[]byte) {
	if w.dead {
		return // lost with the connection, as is what the socket had
	}
	for _, part := range parts {
		w.queue = append(w.queue, part...)
	}
	if !w.busy.Swap(true) {
		w.filled.Signal()
	}
}

// next reports whether there is a rest to be written. It is called under mu.
func (w *writer) next() bool {
	if len(w.rest) == 0 {
		w.batch, w.rest, w.queue = w.queue, w.queue, w.batch[:0]
		w.busy.Store(len(w.rest) > 0)
	}
	return len(w.rest) > 0
}

// run writes the queue whenever there is one, and ends the connection when a write has failed.
func (w *writer) run() {
	c, drain := w.conn, w.drain
	defer c.kill()
	w.mu.Lock()
	defer w.mu.Unlock()
	for err := error(nil); err == nil && !w.dead; {
		switch {
		case !w.next():
			w.filled.Wait()
		case c.raw != nil:
			w.mu.Unlock()
			err = c.raw.Write(drain)
			w.mu.Lock()
		default: // without raw nobody else changes rest
			w.mu.Unlock()
			_, err = c.stream.Write(w.rest)
			w.mu.Lock()
			w.rest = nil
		}
	}
}

// drain writes as much of the queue as the socket takes. It reports false if the socket is full.
func (w *writer) drain(fd uintptr) (done bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.dead && w.next() {
		n, err := writeNow(fd, w.rest)
		if n == 0 && err == nil {
			return false
		}
		w.rest, w.dead = w.rest[n:], err != nil
	}
	return true
}

// drainNow is drain for the turn.
func (w *writer) drainNow() {
	_ = w.conn.raw.Control(w.writeQueue) // an error says that the connection has ended already
}

// stop makes run end.
func (w *writer) stop() {
	w.mu.Lock()
	w.dead = true
	w.mu.Unlock()
	w.filled.Signal()
}
