package servers

import (
	"sync/atomic"
	"time"
)

// backlog follows the requests that pile up during an outage. While it exists, a wait for a connection is a result of
// that outage, and not a limit of the client. Its methods are safe for concurrent use.
type backlog struct {
	lastTrouble atomic.Pointer[time.Time] // nil if there is no backlog
}

// begin records that a request has failed or was very slow.
func (b *backlog) begin(now time.Time) { b.lastTrouble.Store(&now) }

// noteIdleServer records that a request has found all connections to its server free. Soon after a failure, that does
// not end the backlog, because the waiting clients have yet to turn to that server, and other requests may still hang.
func (b *backlog) noteIdleServer(now time.Time) {
	if last := b.lastTrouble.Load(); last != nil && now.Sub(*last) > usualRequestLimit {
		b.lastTrouble.CompareAndSwap(last, nil)
	}
}

func (b *backlog) exists() bool { return b.lastTrouble.Load() != nil }
