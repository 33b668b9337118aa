package proxy

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/park"
)

const (
	maxSegment = 32 << 10

	// window limits the bytes in flight in one stream. Further bytes wait in the sockets, and then block the
	// sender. It is the default limit of a TCP send buffer on Linux.
	window = 4 << 20

	// sendAhead is how far in advance a stream may reserve bandwidth. It covers late timers, and limits
	// how long a change of the bandwidth takes to apply.
	sendAhead = 10 * time.Millisecond
)

// segment describes bytes that arrive together. An empty segment ends its stream.
type segment struct {
	due  smr.Time
	size int
}

// stream is one direction of a connection. One goroutine runs receive, and another runs deliver.
type stream struct {
	from, to *net.TCPConn
	link     *link
	clock    *park.Clock
	parker   *park.Parker  // parks deliver
	room     chan struct{} // wakes receive when a segment has left the queue
	broken   bool          // the sender reset the connection; set before the empty segment is queued

	mu    sync.Mutex
	queue bytes.Buffer // for each segment in flight: its due time in 8 bytes, its size in 4, and its data
}

func newStream(from, to *net.TCPConn, l *link, clock *park.Clock) *stream {
	parker := park.New(clock, park.Options{Precise: true, Yields: -1})
	return &stream{from: from, to: to, link: l, clock: clock, parker: parker, room: make(chan struct{}, 1)}
}

// relay runs both streams of a connection and then closes its sockets. It resets them if ctx ends first.
func relay(ctx context.Context, streams ...*stream) {
	ctx, abort := context.WithCancel(ctx)
	var delivering, others sync.WaitGroup
	for _, s := range streams {
		delivering.Go(func() { s.deliver(ctx, abort) })
		others.Go(func() { s.receive(ctx) })
		others.Go(func() {
			<-ctx.Done()
			reset(s.to)
			s.parker.Wake()
		})
	}
	delivering.Wait()
	if ctx.Err() == nil {
		for _, s := range streams {
			s.to.Close() // A reset would discard the bytes that the node has not read yet.
		}
	}
	abort()
	others.Wait()
}

// receive sends the sender's bytes over the link, and then the end of the stream.
func (s *stream) receive(ctx context.Context) {
	buffer := make([]byte, maxSegment)
	for ctx.Err() == nil {
		n, err := s.from.Read(buffer)
		for data := buffer[:n]; len(data) > 0 && ctx.Err() == nil; {
			data = s.send(ctx, data)
		}
		if err != nil {
			s.broken = err != io.EOF
			s.send(ctx, nil)
			return
		}
	}
}

// send queues one segment from the start of data as soon as the link can take it, and returns the rest.
func (s *stream) send(ctx context.Context, data []byte) (rest []byte) {
	for s.inFlight() >= window && ctx.Err() == nil {
		select {
		case <-s.room:
		case <-ctx.Done():
		}
	}
	s.link.awaitHealing(ctx)
	if ctx.Err() != nil {
		return data
	}
	now := s.clock.Now()
	sent, transmitted := s.link.send(now, len(data))
	s.push(sent.due, data[:sent.size])
	s.parker.Wake()
	sleep(ctx, time.Duration(transmitted-now)-sendAhead)
	return data[sent.size:]
}

// deliver writes each segment to the receiver when it arrives. It calls abort to pass on a reset.
func (s *stream) deliver(ctx context.Context, abort func()) {
	defer s.parker.Close()
	buffer := make([]byte, maxSegment)
	for ctx.Err() == nil {
		next, ok := s.pop(buffer)
		if !ok {
			s.parker.Park(smr.Never)
			continue
		}
		if !s.awaitArrival(ctx, next.due) {
			return
		}
		if next.size == 0 && s.broken {
			abort()
			return
		}
		if next.size == 0 {
			_ = s.to.CloseWrite()
			return
		}
		if _, err := s.to.Write(buffer[:next.size]); err != nil {
			return // The receiver is gone, and the opposite stream tells the sender.
		}
	}
}

// awaitArrival waits until a segment arrives, and returns false if ctx ends first. A segment that is due
// during a cut is retransmitted when the link heals.
func (s *stream) awaitArrival(ctx context.Context, due smr.Time) bool {
	for ctx.Err() == nil {
		switch {
		case s.clock.Now() < due:
			s.parker.Park(due)
		case s.link.awaitHealing(ctx):
			due = s.clock.Now() + smr.Time(s.link.delay())
		default:
			return ctx.Err() == nil
		}
	}
	return false
}

func (s *stream) inFlight() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queue.Len()
}

func (s *stream) push(due smr.Time, data []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var header [12]byte
	binary.LittleEndian.PutUint64(header[:], uint64(due))
	binary.LittleEndian.PutUint32(header[8:], uint32(len(data)))
	s.queue.Write(header[:])
	s.queue.Write(data)
}

// pop removes the first segment, if there is one, and copies its data to buffer.
func (s *stream) pop(buffer []byte) (first segment, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queue.Len() == 0 {
		return first, false
	}
	first.due = smr.Time(binary.LittleEndian.Uint64(s.queue.Next(8)))
	first.size = int(binary.LittleEndian.Uint32(s.queue.Next(4)))
	copy(buffer, s.queue.Next(first.size))
	select {
	case s.room <- struct{}{}:
	default:
	}
	return first, true
}
