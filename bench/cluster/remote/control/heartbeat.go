package control

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/support/async"
)

// Hosts and their processes send heartbeats from a goroutine that does nothing else. Slow requests
// and paused replicas therefore do not look frozen.
const (
	heartbeatEvery = 500 * time.Millisecond
	watchEvery     = 250 * time.Millisecond

	// SilenceLimit is how long a host may send nothing before it counts as silent. It must exceed
	// freeLimit, because a server sends no heartbeats before it has accepted a run.
	SilenceLimit = 7 * time.Second

	// interruptedLimit is how long a host may send nothing after the run was interrupted.
	interruptedLimit = 3 * time.Second

	// A host withholds its own heartbeats once its process has sent nothing for processLimit. The run
	// therefore treats a frozen process like a frozen host.
	processLimit = 2 * heartbeatEvery
)

// ErrFrozen is wrapped by the error of a connection that ended while its host was silent.
var ErrFrozen = errors.New("frozen or unreachable")

// Patience lets a connection outlast a silence of its host, such as a network outage.
type Patience struct {
	// Interrupted is closed when the user no longer wants to wait. It may be nil.
	Interrupted <-chan struct{}
	// Silent is called when a silence has lasted for SilenceLimit.
	Silent func()
	// Resumed is called with the length of that silence if the host is heard again.
	Resumed func(time.Duration)
}

// SetPatience makes the connection wait up to AnswerLimit for a silent host. Without it, the
// connection ends after SilenceLimit.
func (c *Conn) SetPatience(p Patience) { c.patience.Store(&p) }

// limit returns how long a silence may last.
func (p *Patience) limit() time.Duration {
	switch {
	case p == nil:
		return SilenceLimit
	case async.IsClosed(p.Interrupted):
		return interruptedLimit
	}
	return AnswerLimit
}

// watchHost reports the silences of the host, and ends the connection if one lasts too long.
func (c *Conn) watchHost() {
	c.watched.watch(c.open.Done(), func(before, now time.Duration) {
		switch p := c.patience.Load(); {
		case now >= p.limit():
			c.end(frozenError(now))
		case p == nil:
		case before < SilenceLimit && now >= SilenceLimit:
			p.Silent()
		case before >= SilenceLimit && now == 0:
			p.Resumed(before)
		}
	})
}

func frozenError(silence time.Duration) error {
	return fmt.Errorf("no heartbeat for %v, so it is %w", silence.Round(time.Second), ErrFrozen)
}

// sendHeartbeats calls send periodically until done is closed.
func sendHeartbeats(done <-chan struct{}, send func(Message)) {
	for range async.Ticks(done, heartbeatEvery) {
		send(Message{Kind: heartbeat})
	}
}

// WithHeartbeats sends heartbeats to w, the output of a [Host]'s process, until stop is called. The
// process must send its own messages to the returned writer, each in a single call.
func WithHeartbeats(w io.Writer) (shared io.Writer, stop func()) {
	shared, done := &async.Writer{To: w}, make(chan struct{})
	// If the host is gone, the process finds out from the end of its input.
	go sendHeartbeats(done, func(m Message) { _ = Write(shared, m) })
	return shared, func() { close(done) }
}

// watchedReader detects a sender that has gone silent.
type watchedReader struct {
	r      io.Reader
	edges  atomic.Uint64 // counts the starts and ends of reads, so it is odd during a read
	silent atomic.Int64  // see silence
}

// silence returns how long the current read has been blocked, as last measured by watch.
func (w *watchedReader) silence() time.Duration { return time.Duration(w.silent.Load()) }

func (w *watchedReader) Read(b []byte) (int, error) {
	w.edges.Add(1)
	defer w.edges.Add(1)
	return w.r.Read(b)
}

// watch measures the silence until done is closed, and passes each measurement and the one before it
// to measured, which may be nil. Time in which this process is not reading does not count. Nor does
// time in which it is suspended or starved of CPU, because the sender may have been held up as well.
func (w *watchedReader) watch(done <-chan struct{}, measured func(before, now time.Duration)) {
	var seen uint64
	for range async.Ticks(done, watchEvery) {
		before, now, edges := w.silence(), time.Duration(0), w.edges.Load()
		if edges == seen && edges%2 == 1 {
			now = before + watchEvery
		}
		seen = edges
		w.silent.Store(int64(now))
		if measured != nil {
			measured(before, now)
		}
	}
}
