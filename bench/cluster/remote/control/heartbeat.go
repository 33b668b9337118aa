package control

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// Hosts and their processes send heartbeats from a goroutine that does nothing else. Slow requests
// and paused replicas therefore do not look frozen.
const (
	heartbeatEvery = 500 * time.Millisecond
	watchEvery     = 250 * time.Millisecond

	// SilenceLimit is how long a host or a process may send nothing before it counts as frozen. It
	// must exceed freeLimit, because a server sends no heartbeats before it has accepted a run.
	SilenceLimit = 7 * time.Second
)

// ErrFrozen is wrapped by the errors about a host or a process that has stopped sending heartbeats.
var ErrFrozen = fmt.Errorf("no heartbeat for %v, so it is frozen or unreachable", SilenceLimit)

// sendHeartbeats calls send periodically until done is closed.
func sendHeartbeats(done <-chan struct{}, send func(Message)) {
	tick := time.NewTicker(heartbeatEvery)
	defer tick.Stop()
	for {
		select {
		case <-done:
			return
		case <-tick.C:
			send(Message{Kind: heartbeat})
		}
	}
}

// WithHeartbeats sends heartbeats to w, the output of a [Host]'s process, until stop is called. The
// process must send its own messages to the returned writer, each in a single call.
func WithHeartbeats(w io.Writer) (shared io.Writer, stop func()) {
	shared, done := &lockedWriter{w: w}, make(chan struct{})
	// If the host is gone, the process finds out from the end of its input.
	go sendHeartbeats(done, func(m Message) { _ = Write(shared, m) })
	return shared, func() { close(done) }
}

type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lockedWriter) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(b)
}

// watchedReader detects a sender that has gone silent.
type watchedReader struct {
	r     io.Reader
	edges atomic.Uint64 // counts the starts and ends of reads, so it is odd during a read
}

func (w *watchedReader) Read(b []byte) (int, error) {
	w.edges.Add(1)
	defer w.edges.Add(1)
	return w.r.Read(b)
}

// watch calls frozen if a single read blocks for SilenceLimit before done is closed. Time in which
// this process is not reading does not count. Nor does time in which it is suspended or starved of
// CPU, because the sender may have been held up as well.
func (w *watchedReader) watch(done <-chan struct{}, frozen func()) {
	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	var seen uint64
	for silent := time.Duration(0); silent < SilenceLimit; {
		select {
		case <-done:
			return
		case <-tick.C:
		}
		if edges := w.edges.Load(); edges == seen && edges%2 == 1 {
			silent += watchEvery
		} else {
			seen, silent = edges, 0
		}
	}
	frozen()
}
