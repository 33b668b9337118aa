package inproc

import (
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
)

// frame is one that waits for a port or is read there.
type frame struct {
	head, body []byte       // the body only if it is lent: else it is behind the head
	own        *arena.Block // that head is in; held for the frame
	lender     *arena.Block // that body is in, likewise; nil = it is not lent
	due        smr.Time     // 0 = at once
	from       smr.NodeID
	channel    uint8
	reordered  bool
}

func (f *frame) release() {
	f.own.Release()
	if f.lender != nil {
		f.lender.Release()
	}
}

// frameCost is what a frame counts for in a bound, beside its bytes.
const frameCost = 64

// inbox is what waits for a port. Senders put frames into it under a short lock.
type inbox struct {
	mu     sync.Mutex
	memory *arena.Arena
	frames []frame
	size   int // of frames, in bytes
	bound  int

	full atomic.Bool // there are frames: lets the port look without the lock
}

// put takes a frame. It copies what is not lent, and reports whether there was room.
func (b *inbox) put(f *frame) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	size := len(f.head) + len(f.body)
	if size+frameCost > b.bound-b.size {
		return false
	}
	if len(b.frames) == 0 {
		b.memory.Rewind()
	}
	b.size += size + frameCost
	if f.lender != nil {
		f.lender.Hold()
		size = len(f.head)
	}
	at := b.memory.Take(size)
	data := at.Bytes(size)
	n := copy(data, f.head)
	b.frames = append(b.frames, *f)
	kept := &b.frames[len(b.frames)-1]
	kept.own, kept.head = at.Block, data
	if f.lender == nil {
		copy(data[n:], f.body)
		kept.body = nil
	}
	if !b.full.Load() {
		b.full.Store(true)
	}
	return true
}

// take returns everything that waits, in order. read is what it returned before, whose blocks
// the caller has released.
func (b *inbox) take(read []frame) []frame {
	if !b.full.Load() {
		return read[:0]
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	read, b.frames = b.frames, read[:0]
	b.size = 0
	b.full.Store(false)
	return read
}

// close drops everything, also what comes from then on.
func (b *inbox) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.bound, b.frames = 0, nil
	b.full.Store(false)
}
