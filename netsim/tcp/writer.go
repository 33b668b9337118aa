package tcp

import (
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
)

const (
	// directSize is the size from which a body is written in place. Smaller bodies are
	// copied.
	directSize = 16 << 10
	// gatherSize is the number of copied bytes that triggers a write before Flush.
	gatherSize = 64 << 10
	// maxParts is the number of buffers in one writev: four bodies and the bytes that
	// precede each. A larger batch would delay the first frame too long.
	maxParts = 8
)

// outgoing is a frame that is being sent.
type outgoing struct {
	channel    uint8
	hold       smr.Time
	reordered  bool
	stamped    bool // head begins with a stamp
	head, body []byte
	block      *arena.Block // block that contains body; nil if body is valid only during the call
}

// writer is the sending side of a connection.
type writer struct {
	conn *conn

	// Only the event loop uses these fields. The buffered output is parts, followed by
	// copied[cut:].
	header  [headerSize]byte // a field, because a local variable would escape to the heap through crc32
	copied  []byte           // headers, heads and small bodies
	cut     int
	parts   [][]byte       // alternately a slice of copied and a large body; fewer than maxParts
	held    []*arena.Block // retained blocks of those bodies
	dirty   bool           // this writer is in port.dirty
	written int            // bytes of parts that the socket has accepted

	// Callbacks for conn.raw, allocated once instead of on every call.
	writeParts, writeQueue func(fd uintptr)

	// The overflow queue holds the bytes that the socket did not accept: rest, followed by
	// queue. Only the event loop sets busy, which is cleared when the socket has accepted
	// everything. While it is set, new frames go directly to the queue.
	busy   atomic.Bool
	mu     sync.Mutex
	filled sync.Cond
	batch  []byte // the previous queue, which is being written
	rest   []byte // unwritten part of batch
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

// send buffers or writes one frame. It returns false if there is no room for it.
func (w *writer) send(f *outgoing) bool {
	header := w.header[:]
	putHeader(header, len(f.head)+len(f.body), f.channel, f.hold, f.reordered, f.stamped, f.head)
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

// flush writes the buffered output. Bytes that the socket does not accept go to the
// overflow queue, which is empty at that point.
func (w *writer) flush() {
	if len(w.copied) == 0 {
		return
	}
	if w.cut < len(w.copied) {
		w.parts = append(w.parts, w.copied[w.cut:])
	}
	if w.written = 0; w.conn.raw != nil {
		_ = w.conn.raw.Control(w.writeParts) // an error means that the connection is already closed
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

// enqueue appends a frame to the overflow queue, and reports whether there was room.
func (w *writer) enqueue(header, head, body []byte) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.fits(len(header) + len(head) + len(body)) {
		return false
	}
	w.add(header, head, body)
	return true
}

// fits reports whether the overflow queue has room for size more bytes. It is called under mu.
func (w *writer) fits(size int) bool {
	return len(w.rest)+len(w.queue)+size <= w.conn.port.net.opt.QueueBound
}

// add copies parts to the overflow queue. It is called under mu.
func (w *writer) add(parts ...[]byte) {
	if w.dead {
		return // lost with the connection, like the data in the socket
	}
	for _, part := range parts {
		w.queue = append(w.queue, part...)
	}
	if !w.busy.Swap(true) {
		w.filled.Signal()
	}
}

// next refills rest from the queue if it is empty, and reports whether there is data to
// write. It is called under mu.
func (w *writer) next() bool {
	if len(w.rest) == 0 {
		w.batch, w.rest, w.queue = w.queue, w.queue, w.batch[:0]
		w.busy.Store(len(w.rest) > 0)
	}
	return len(w.rest) > 0
}

// run writes the overflow queue whenever it is not empty, and kills the connection if a
// write fails.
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
		default: // without raw, no other goroutine changes rest
			w.mu.Unlock()
			_, err = c.stream.Write(w.rest)
			w.mu.Lock()
			w.rest = nil
		}
	}
}

// drain writes as much of the queue as the socket accepts. It returns false if the socket
// is full.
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

// drainNow calls drain from the event loop.
func (w *writer) drainNow() {
	_ = w.conn.raw.Control(w.writeQueue) // an error means that the connection is already closed
}

// stop makes run return.
func (w *writer) stop() {
	w.mu.Lock()
	w.dead = true
	w.mu.Unlock()
	w.filled.Signal()
}
