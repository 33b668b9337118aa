//go:build linux || darwin

package tcp

import (
	"bytes"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr/arena"
)

// lendFrames sends count frames of size bytes to node 2, each from its own block, and returns their contents.
func lendFrames(from *port, count, size int) (frames [][]byte) {
	var memory arena.Classes
	for i := range count {
		frames = append(frames, bytes.Repeat([]byte{byte(i)}, size))
		at := arena.Place{Block: memory.Get(size)}
		copy(at.Bytes(size), frames[i])
		from.Lend(0, 2, 0, nil, at.Bytes(size), at)
		at.Block.Release()
	}
	from.Flush(0)
	return frames
}

// TestOverflowCopiesNoLentBody checks that a full socket costs the sender only copies of headers.
func TestOverflowCopiesNoLentBody(t *testing.T) {
	const count, size = 128, 64 << 10
	one, two := unattended(t)
	frames := lendFrames(one.port, count, size)
	queue := &one.out.queue
	copied := 0
	for _, p := range queue.pieces.Items() {
		if len(p.block.Bytes) != size { // The queue's first own block is smaller.
			copied += len(p.data)
		}
	}
	if queue.size < size || copied > count*headerSize {
		t.Errorf("%d of the %d queued bytes are copies", copied, queue.size)
	}
	fetchFrames(t, one.port, two.port, frames...)
	if queue.size != 0 || queue.pieces.Len() != 0 {
		t.Errorf("%d bytes in %d pieces are still queued", queue.size, queue.pieces.Len())
	}
}

// TestOverflowJoinsCopies checks that many small frames need few writes, also after a partial write.
func TestOverflowJoinsCopies(t *testing.T) {
	var queue overflow
	queue.add([]byte("abc"), nil)
	queue.remove(1)
	queue.add([]byte("de"), nil)
	parts := queue.front(make([][]byte, 0, maxParts))
	if len(parts) != 1 || string(parts[0]) != "bcde" || queue.size != 4 {
		t.Errorf("the queue has %d bytes: %q", queue.size, parts)
	}
}

// TestLargeFramesAreNotMoved reads a backlog in which every read fills its buffer, and counts the bytes that
// are moved from one chunk to the next. The first chunks show the reader how large the frames are.
func TestLargeFramesAreNotMoved(t *testing.T) {
	const learning = 4 // frames
	for _, size := range []int{20 << 10, 64 << 10, 100 << 10, 200 << 10, 1 << 20} {
		_, two := unattended(t)
		r := &two.in
		frame := make([]byte, headerSize+size)
		putHeader(frame, size, 0, 0, false, false, nil)
		count := learning + (4<<20)/size
		backlog := bytes.NewReader(bytes.Repeat(frame, count))
		received, moved := 0, 0
		for backlog.Len() > 0 {
			if r.chunk == nil && received*size >= max(learning*size, 2*two.port.net.opt.ChunkSize) {
				moved = max(moved, len(r.partial))
			}
			if !r.makeRoom() {
				t.Fatal("the port holds all chunks")
			}
			r.handleRead(backlog.Read(r.space()))
			two.port.Poll(0)
			for _, ok := two.port.Next(); ok; _, ok = two.port.Next() {
				received++
			}
			two.port.Poll(0)
		}
		if received != count || moved >= minRead {
			t.Errorf("%d of %d frames of %d bytes arrived, and up to %d bytes were moved at once", received, count, size, moved)
		}
	}
}

// TestWaitingReaderDoesNotBlockFetch checks that the goroutine of a connection leaves the socket to the event
// loop while it waits for a chunk. Otherwise this replica would fall behind without a fault.
func TestWaitingReaderDoesNotBlockFetch(t *testing.T) {
	one, two := unattended(t)
	frames := lendFrames(one.port, 32, 64<<10)
	go two.in.run()
	for begin := time.Now(); two.port.starving.Load() == 0; time.Sleep(time.Millisecond) {
		one.port.Fetch()
		if time.Since(begin) > generous {
			t.Fatal("the reader never ran out of chunks")
		}
	}
	if !two.in.reading.TryLock() {
		t.Fatal("the waiting reader holds the lock that Fetch needs")
	}
	two.in.reading.Unlock()
	fetchFrames(t, one.port, two.port, frames...)
}
