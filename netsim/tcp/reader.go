package tcp

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"

	"github.com/consbench/consbench/bench/support/sockerr"
)

// minRead is the minimum free space in a chunk that is worth a read.
const minRead = 16 << 10

// readsPerFetch limits the reads from one socket between two event-loop iterations. They fill about two chunks.
const readsPerFetch = 4

// chunk is a read buffer. The reader owns it until it retires the chunk. The port then owns
// it until it has read the last segment.
type chunk struct {
	mem    []byte
	reader *reader
}

// segment is a part of a chunk that holds complete, verified frames.
type segment struct {
	chunk *chunk
	data  []byte
	last  bool // the reader is done with the chunk
}

// reader is the receiving side of a connection.
type reader struct {
	conn *conn

	mu      sync.Mutex
	freed   sync.Cond
	free    []*chunk // reused in LIFO order, because recently used memory is in the cache
	made    int      // number of allocated chunks
	stopped bool

	// reading is held during a read, by run or by the event loop in fetch. It guards the
	// fields below and is acquired before mu.
	reading sync.Mutex
	chunk   *chunk // current read buffer; nil if a new one is needed
	partial []byte // received part of an incomplete frame; ends at chunk.mem[end] if chunk is set
	end     int
	need    int   // total size of that frame, as far as it is known
	largest int   // largest frame completed over several reads; headers are trusted up to this size
	more    bool  // the last read filled its buffer, so the socket may have more data
	err     error // the error that ended reading

	readSocket func(fd uintptr) // callback for conn.raw, allocated once
}

func (r *reader) init(c *conn) {
	r.conn, r.freed.L = c, &r.mu
	r.readSocket = func(fd uintptr) {
		for range readsPerFetch {
			r.read(fd)
			if !r.more {
				return
			}
		}
	}
}

// run reads until the connection ends.
func (r *reader) run() {
	c := r.conn
	defer c.kill()
	read := func(fd uintptr) bool {
		r.reading.Lock()
		defer r.reading.Unlock()
		return r.read(fd)
	}
	r.reading.Lock()
	defer r.reading.Unlock()
	for open := true; open && r.err == nil; {
		if !r.makeRoom() {
			// Polling event loops run this goroutine only now and then. If it kept the lock, fetch could
			// not read in the meantime, and this replica would fall behind the others.
			r.reading.Unlock()
			open = r.awaitChunk()
			r.reading.Lock()
			continue
		}
		if c.raw == nil {
			r.handleRead(c.stream.Read(r.space()))
			continue
		}
		r.reading.Unlock()
		err := c.raw.Read(read)
		r.reading.Lock()
		r.err = cmp.Or(r.err, err)
	}
	if r.err != nil && !isClosed(r.err) {
		c.port.net.opt.Report(fmt.Errorf("tcp: connection between %v and %v: %w", c.port.id, c.peer.id, r.err))
	}
}

// fetch reads on behalf of run, unless run is reading. Data that fetch leaves in the socket
// still wakes run, which sleeps only after it has found the socket empty.
func (r *reader) fetch() {
	if !r.reading.TryLock() {
		return
	}
	_ = r.conn.raw.Control(r.readSocket) // an error means that the connection is already closed
	failed := r.err != nil
	r.reading.Unlock()
	if failed {
		r.conn.kill() // run wakes up and reports it
	}
}

// read reads once, without waiting for the socket or for a chunk. It reports false if the socket is empty.
func (r *reader) read(fd uintptr) bool {
	r.more = false
	if r.err != nil || !r.makeRoom() {
		return true
	}
	space := r.space()
	n, err := readNow(fd, space)
	if n == 0 && err == nil {
		return false
	}
	r.more = n == len(space)
	r.handleRead(n, err)
	return true
}

// reserve returns how many bytes at the end of a chunk of the given size serve only to complete a frame.
// A large frame that began there would not fit, and would have to be moved to the next chunk.
func (r *reader) reserve(size int) int { return min(r.largest, size/2) }

// space returns the part of the chunk that the next read may fill. It includes the header of the frame
// after the incomplete one, which tells take how large the next chunk must be.
func (r *reader) space() []byte {
	size := len(r.chunk.mem)
	frameEnd := r.end - len(r.partial) + r.need
	limit := max(size-r.reserve(size), frameEnd+headerSize)
	return r.chunk.mem[r.end:min(limit, size)]
}

// makeRoom gets a chunk to read into if there is none, and reports whether it succeeded;
// see take.
func (r *reader) makeRoom() bool {
	if r.chunk != nil {
		return true
	}
	if r.chunk = r.take(len(r.partial), r.need); r.chunk == nil {
		return false
	}
	r.end = copy(r.chunk.mem, r.partial) // this may be the old chunk again; copy handles overlap
	r.partial = r.chunk.mem[:r.end]
	return true
}

// handleRead processes the result of a read into the chunk, and passes complete frames to
// the port.
func (r *reader) handleRead(n int, err error) {
	p, data := r.conn.port, r.chunk.mem[r.end-len(r.partial):r.end+n]
	whole, need, bad := scan(data, p.net.opt.MaxFrame)
	if r.err = cmp.Or(bad, err); bad != nil {
		return
	}
	if whole > 0 {
		r.largest = max(r.largest, r.need)
	}
	r.partial, r.end, r.need = data[whole:], r.end+n, need
	full := r.retire(len(r.chunk.mem), r.end-len(r.partial), r.end, need)
	if whole > 0 || full {
		p.deliver(r.conn, segment{r.chunk, data[:whole:whole], full})
	}
	if full {
		r.chunk = nil
	}
}

// isClosed reports whether err only means that the connection was closed, or that the kernel has given it up.
func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || // the latter occurs inside a TLS record
		errors.Is(err, net.ErrClosed) || sockerr.Is(err, syscall.ECONNRESET) || sockerr.Is(err, syscall.ETIMEDOUT)
}

// retire reports whether reading should continue in another chunk. The current chunk has
// size bytes and is filled up to end. The incomplete frame starts at cut and has need bytes
// in total.
func (r *reader) retire(size, cut, end, need int) bool {
	if cut+need > size { // the frame does not fit: move it now, unless its size is not trusted yet
		return need <= max(r.conn.port.net.opt.ChunkSize, r.largest) || end == size
	}
	used := size-end < minRead || size-end <= r.reserve(size)
	return used && end-cut < minRead
}

// take returns a chunk for an incomplete frame of need bytes, of which have bytes were
// received. If need exceeds the size of all earlier frames, take does not trust it, and
// allocates only twice the received size or ChunkSize. It returns nil if the connection is
// closed, or if the port holds all chunks.
func (r *reader) take(have, need int) *chunk {
	opt := &r.conn.port.net.opt
	size := max(opt.ChunkSize, min(need, max(2*have, r.largest)))
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return nil
	}
	for i := len(r.free) - 1; i >= 0; i-- {
		if ch := r.free[i]; len(ch.mem) >= size {
			r.free = append(r.free[:i], r.free[i+1:]...)
			return ch
		}
	}
	if len(r.free) > 0 && r.made == opt.Chunks {
		r.free = r.free[1:] // all free chunks are too small, so replace one
		r.made--
	}
	if r.made < opt.Chunks {
		r.made++
		return &chunk{make([]byte, size), r}
	}
	r.conn.port.waker.Wake() // The port returns chunks when it polls.
	return nil
}

// awaitChunk waits until the port has returned a chunk, and reports whether the connection is still open.
func (r *reader) awaitChunk() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.free) == 0 && !r.stopped {
		// The port may need two polls: one to collect the segments and one to return their chunks.
		r.conn.port.starving.Add(1)
		r.conn.port.waker.Wake()
		r.freed.Wait()
		r.conn.port.starving.Add(-1)
	}
	return !r.stopped
}

// returnChunk makes a chunk available again after the port has read it.
func (r *reader) returnChunk(ch *chunk) {
	r.mu.Lock()
	r.free = append(r.free, ch)
	r.mu.Unlock()
	r.freed.Signal()
}

func (r *reader) stop() {
	r.mu.Lock()
	r.stopped = true
	r.mu.Unlock()
	r.freed.Signal()
}
