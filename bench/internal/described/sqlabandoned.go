package described

import (
	"errors"
	"sync/atomic"
)

// abandonedSessions counts the SQL sessions that a pool has closed because their statements got no reply in time. A
// database keeps such a session until its statement ends, which a partition can prevent for as long as it lasts. It is
// safe for concurrent use.
type abandonedSessions struct {
	count      atomic.Int32
	lackedRoom atomic.Bool // the server's limit on connections was reached without any such session
}

func (a *abandonedSessions) add() { a.count.Add(1) }

// reset is called when the server has ended, and its sessions with it.
func (a *abandonedSessions) reset() {
	a.count.Store(0)
	a.lackedRoom.Store(false)
}

// explain takes the error with which a server has rejected a login because of its limit on connections. It adds the
// abandoned sessions to it, unless the limit was too low even without them.
func (a *abandonedSessions) explain(rejection error) error {
	count := a.count.Load()
	if count == 0 {
		a.lackedRoom.Store(true)
	}
	if a.lackedRoom.Load() {
		return rejection
	}
	return &filledError{rejection, int(count)}
}

// filledError is the rejection of a login by a server whose limit abandoned sessions have filled.
type filledError struct {
	error
	sessions int
}

func (e *filledError) Unwrap() error { return e.error }

// AbandonedSessions returns how many sessions the clients had abandoned at the server, if that explains
// [Answer.ConnectionLimit]. Otherwise it returns 0.
func (a *Answer) AbandonedSessions() int {
	if e, ok := errors.AsType[*filledError](a.limit); ok {
		return e.sessions
	}
	return 0
}
