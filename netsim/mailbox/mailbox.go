// Package mailbox provides the input queue of a goroutine in a live run. Many goroutines
// write bytes to it, and one reads them.
//
// A [Box] has two buffers. Writers append to one of them under a briefly held lock. The
// reader swaps the buffers and reads in place without the lock. The reader therefore locks
// once per batch, and a batch is contiguous memory without pointers. Framing is up to the
// writers and the reader.
//
//	box.Begin()                     // frames, commands, acknowledgements
//	if b := box.Reserve(n); b != nil {
//		... // write all n bytes of b
//	}
//	box.Commit()
//	...                             // at the end of the writer's iteration:
//	waker.Wake()                    // once, not for each message
//
// The capacity is limited. A write that does not fit is refused. The buffers
// double in size up to the limit and never shrink.
package mailbox

import (
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
)

// Box is a bounded queue of bytes with many writers and one reader.
type Box struct {
	mu    sync.Mutex
	in    []byte // being filled; guarded by mu
	bound int

	confined bool // see Confine; full then stays false

	clock    func() smr.Time // nil unless arrivals are timed
	arrivals Arrivals        // of the committed bytes of in; guarded by mu

	full    atomic.Bool // in is not empty; the reader can check this without the lock
	_       [64]byte    // keeps out off the writers' cache line
	out     []byte      // being read; only the reader uses it
	arrived smr.Time    // the mean time at which the bytes of out were committed
	_       [64]byte    // and off that of the next Box
}

// pageSize is the distance between the bytes that New touches.
const pageSize = 4 << 10

// New returns a box whose two buffers each hold up to bound bytes. It allocates and touches
// initial bytes for each buffer immediately.
func New(initial, bound int) *Box {
	initial = min(initial, bound)
	return &Box{in: touched(initial), out: touched(initial), bound: bound, arrived: smr.Never}
}

func touched(n int) []byte {
	b := make([]byte, n)
	for i := 0; i < n; i += pageSize {
		b[i] = 1 // take the page fault now, because it costs microseconds
	}
	return b[:0]
}

// TimeArrivals makes the box read clock once per Commit, for [Box.Arrived]. It must be called before the box is used.
func (b *Box) TimeArrivals(clock func() smr.Time) { b.clock = clock }

// Confine promises that one goroutine is the reader and the only writer, which saves the locks. It must be
// called before the box is used.
func (b *Box) Confine() { b.confined = true }

// Arrived returns the mean time at which the bytes of the last Swap were committed. It returns Never unless
// arrivals are timed. Only the reader may call it.
func (b *Box) Arrived() smr.Time { return b.arrived }

// Begin locks the box for Reserve. The caller must do nothing slow before Commit.
func (b *Box) Begin() {
	if !b.confined {
		b.mu.Lock()
	}
}

// Reserve appends n bytes to the queue and returns them. It must be called between Begin
// and Commit, and the caller must write all n bytes before it calls Reserve again. If there
// is no room, Reserve returns nil.
func (b *Box) Reserve(n int) []byte {
	used := len(b.in)
	if n > cap(b.in)-used && !b.grow(n) {
		return nil
	}
	b.in = b.in[:used+n]
	return b.in[used : used+n : used+n]
}

func (b *Box) grow(n int) bool {
	need := len(b.in) + n
	if n > b.bound-len(b.in) {
		return false
	}
	in := make([]byte, len(b.in), min(max(2*cap(b.in), need), b.bound))
	copy(in, b.in)
	b.in = in
	return true
}

// Commit unlocks the box and makes the reserved bytes available to the reader.
func (b *Box) Commit() {
	if b.clock != nil {
		b.arrivals.Add(b.clock(), len(b.in)-b.arrivals.bytes)
	}
	if b.confined {
		return
	}
	if len(b.in) > 0 && !b.full.Load() {
		b.full.Store(true)
	}
	b.mu.Unlock()
}

// Append adds x followed by y to the queue, and reports whether there was room. If there
// was not, it adds neither.
func (b *Box) Append(x, y []byte) bool {
	b.Begin()
	dst := b.Reserve(len(x) + len(y))
	if dst != nil {
		copy(dst[copy(dst, x):], y)
	}
	b.Commit()
	return dst != nil
}

// Len returns the number of unread bytes.
func (b *Box) Len() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.in)
}

// Peek calls look with the unread bytes, without removing them. Writers wait until it returns.
func (b *Box) Peek(look func(unread []byte)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	look(b.in)
}

// Swap removes and returns all bytes in the queue. The previous batch becomes invalid. If
// the queue is empty, Swap costs one atomic load.
func (b *Box) Swap() []byte {
	switch {
	case b.confined && len(b.in) > 0:
		b.swap()
	case b.full.Load():
		b.mu.Lock()
		b.swap()
		b.full.Store(false)
		b.mu.Unlock()
	default:
		return nil
	}
	return b.out
}

func (b *Box) swap() {
	b.in, b.out = b.out[:0], b.in
	b.arrived = b.arrivals.Mean()
	b.arrivals = Arrivals{}
}
