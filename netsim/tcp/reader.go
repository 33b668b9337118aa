package tcp

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
)

// minRead is the least room in a chunk that is worth a read.
const minRead = 16 << 10

// chunk is a piece of memory that is read into. Its owner is the reader until it is
// retired, then the port until the port has read the last of it.
type chunk struct {
	mem    []byte
	reader *reader
}

// segment is a part of a chunk that holds whole, valid frames.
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
	free    []*chunk // the one used last is used first: its memory is in the cache
	made    int      // chunks in existence
	stopped bool

	// Whoever reads holds reading: run, or the turn in fetch. It comes before mu.
	reading sync.Mutex
	chunk   *chunk // that is read into; nil: another is needed
	partial []byte // what has come of a frame that is cut off; ends at chunk.mem[end] if there is a chunk
	end     int
	need    int   // bytes of that frame in all, as far as can be told
	largest int   // of the frames that were cut off and have come whole: a claim up to this size is believed
	err     error // why nothing more is read

	readSocket func(fd uintptr) // for conn.raw, made once
}

func (r *reader) init(c *conn) {
	r.conn, r.freed.L = c, &r.mu
	r.readSocket = func(fd uintptr) {
		if r.read(fd); r.chunk == nil { // the end of a chunk says nothing of that of the mail
			r.read(fd)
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
	for r.err == nil && r.makeRoom(true) {
		if c.raw == nil {
			r.got(c.stream.Read(r.chunk.mem[r.end:]))
			continue
		}
		r.reading.Unlock()
		err := c.raw.Read(read)
		r.reading.Lock()
		r.err = cmp.Or(r.err, err)
	}
	if r.err != nil && !isOver(r.err) {
		c.port.net.opt.Report(fmt.Errorf("tcp: connection of %v with %v: %w", c.port.id, c.peer.id, r.err))
	}
}

// fetch reads in the place of run, unless that is at it. What it leaves in the socket still wakes run,
// which sleeps only when it has found the socket empty.
func (r *reader) fetch() {
	if !r.reading.TryLock() {
		return
	}
	_ = r.conn.raw.Control(r.readSocket) // an error says that the connection has ended already
	failed := r.err != nil
	r.reading.Unlock()
	if failed {
		r.conn.kill() // run wakes up and reports it
	}
}

// read reads once, without waiting for the socket or for a chunk. It reports false if the socket is empty.
func (r *reader) read(fd uintptr) bool {
	if r.err != nil || !r.makeRoom(false) {
		return true
	}
	n, err := readNow(fd, r.chunk.mem[r.end:])
	if n == 0 && err == nil {
		return false
	}
	r.got(n, err)
	return true
}

// makeRoom reports whether there is a chunk to read into; see take.
func (r *reader) makeRoom(wait bool) bool {
	if r.chunk != nil {
		return true
	}
	if r.chunk = r.take(len(r.partial), r.need, wait); r.chunk == nil {
		return false
	}
	r.end = copy(r.chunk.mem, r.partial) // it may be the old chunk again: copy works on itself
	r.partial = r.chunk.mem[:r.end]
	return true
}

// got takes the outcome of a read into the chunk, and passes whole frames to the port.
func (r *reader) got(n int, err error) {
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

// isOver reports whether an error says no more than that a connection has ended.
func isOver(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || // the second within a record of TLS
		errors.Is(err, net.ErrClosed) || errors.Is(err, syscall.ECONNRESET)
}

// retire decides whether to go on in another chunk. The frame that begins at cut
// takes need bytes in all and has come up to end.
func (r *reader) retire(size, cut, end, need int) bool {
	if cut+need > size { // it ends elsewhere: move it now, or fill up if it needs several
		return need <= max(r.conn.port.net.opt.ChunkSize, r.largest) || end == size
	}
	return size-end < minRead && end-cut < minRead
}

// take returns a chunk that has room for have bytes of a frame and more, if
// possible for all of its need bytes. It does not trust a need that is larger than
// all frames before: memory then at most doubles with what has come. It returns nil
// when the connection has ended, and if the port has all chunks and is not to be waited for.
func (r *reader) take(have, need int, wait bool) *chunk {
	opt := &r.conn.port.net.opt
	size := max(opt.ChunkSize, min(need, max(2*have, r.largest)))
	r.mu.Lock()
	defer r.mu.Unlock()
	for !r.stopped {
		for i := len(r.free) - 1; i >= 0; i-- {
			if ch := r.free[i]; len(ch.mem) >= size {
				r.free = append(r.free[:i], r.free[i+1:]...)
				return ch
			}
		}
		if len(r.free) > 0 && r.made == opt.Chunks {
			r.free = r.free[1:] // too small, as all that are free: to be replaced
			r.made--
		}
		if r.made < opt.Chunks {
			r.made++
			return &chunk{make([]byte, size), r}
		}
		// The port gives back what it has read when it polls. It may have to poll
		// twice, first to take what it then gives back.
		if !wait {
			r.conn.port.waker.Wake()
			break
		}
		r.conn.port.starving.Add(1)
		r.conn.port.waker.Wake()
		r.freed.Wait()
		r.conn.port.starving.Add(-1)
	}
	return nil
}

// give is called by the port.
func (r *reader) give(ch *chunk) {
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
