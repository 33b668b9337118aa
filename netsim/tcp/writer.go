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
	held    []*arena.Block // the retained block of each body, or nil if it was not lent
	dirty   bool           // this writer is in port.dirty
	written int            // bytes of parts that the socket has accepted

	// Callbacks for conn.raw, allocated once instead of on every call.
	writeParts, writeQueue func(fd uintptr)

	// The overflow queue holds the bytes that the socket did not accept. Only the event loop
	// sets busy, which is cleared when the socket has accepted everything. While it is set,
	// new frames go directly to the queue.
	busy   atomic.Bool
	mu     sync.Mutex
	filled sync.Cond
	queue  overflow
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
		return w.enqueue(header, f)
	}
	w.copied = append(append(w.copied, header...), f.head...)
	if len(f.body) < directSize {
		if w.copied = append(w.copied, f.body...); len(w.copied) >= gatherSize {
			w.flush()
		}
		return true
	}
	w.parts, w.cut = append(w.parts, w.copied[w.cut:], f.body), len(w.copied)
	w.held = append(w.held, f.block)
	if f.block != nil {
		f.block.Hold()
	}
	if f.block == nil || len(w.parts) == maxParts {
		w.flush()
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
	w.queueUnwritten()
	for _, b := range w.held {
		if b != nil {
			b.Release()
		}
	}
	clear(w.parts)
	w.copied, w.cut, w.parts, w.held = w.copied[:0], 0, w.parts[:0], w.held[:0]
}

// queueUnwritten adds the bytes of parts that the socket has not accepted to the overflow queue.
func (w *writer) queueUnwritten() {
	first, skip := 0, w.written
	for first < len(w.parts) && skip >= len(w.parts[first]) {
		skip -= len(w.parts[first])
		first++
	}
	if first == len(w.parts) {
		return
	}
	w.parts[first] = w.parts[first][skip:]
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := first; i < len(w.parts); i++ {
		var block *arena.Block
		if isBody := i%2 == 1; isBody {
			block = w.held[i/2]
		}
		w.add(w.parts[i], block)
	}
}

// enqueue appends a frame to the overflow queue, and reports whether there was room.
func (w *writer) enqueue(header []byte, f *outgoing) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.fits(len(header) + len(f.head) + len(f.body)) {
		return false
	}
	w.add(header, nil)
	w.add(f.head, nil)
	if len(f.body) < directSize {
		w.add(f.body, nil)
	} else {
		w.add(f.body, f.block)
	}
	return true
}

// fits reports whether the overflow queue has room for size more bytes. It is called under mu.
func (w *writer) fits(size int) bool {
	return w.queue.size+size <= w.conn.port.net.opt.QueueBound
}

// add appends data to the overflow queue; see [overflow.add]. It is called under mu.
func (w *writer) add(data []byte, block *arena.Block) {
	if w.dead {
		return // lost with the connection, like the data in the socket
	}
	if w.conn.raw == nil { // Without writev, a retained body would cost an extra write for its header.
		block = nil
	}
	w.queue.add(data, block)
	if !w.busy.Swap(true) {
		w.filled.Signal()
	}
}

// next reports whether there is data to write, and clears busy if there is none. It is called
// under mu.
func (w *writer) next() bool {
	if w.queue.size == 0 {
		w.busy.Store(false)
	}
	return w.queue.size > 0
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
		default: // without raw, no other goroutine removes bytes from the queue
			data := w.queue.pieces.Front().data
			w.mu.Unlock()
			_, err = c.stream.Write(data)
			w.mu.Lock()
			w.queue.remove(len(data))
		}
	}
}

// drain writes as much of the queue as the socket accepts. It returns false if the socket
// is full.
func (w *writer) drain(fd uintptr) (done bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var parts [maxParts][]byte
	for !w.dead && w.next() {
		n, err := writeNow(fd, w.queue.front(parts[:0])...)
		if n == 0 && err == nil {
			return false
		}
		w.queue.remove(n)
		w.dead = err != nil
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
