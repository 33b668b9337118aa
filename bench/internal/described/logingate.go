package described

import (
	"sync"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// mostRejections is the number of times in a row that a running server may reject the login. A single rejection can be a
// part of a failover, but many can lock the account.
const mostRejections = 3

// loginGate keeps a run from repeating a login that a running server rejects, as it does after a change of the password.
// A nil gate admits every attempt. It is safe for concurrent use.
type loginGate struct {
	mu         sync.Mutex
	rejection  error // the latest one; nil once a login has succeeded
	rejections int
	rejectedAt time.Time
	next       time.Time // the earliest time for another attempt
}

// admit returns the latest rejection unless a login may be tried now.
func (g *loginGate) admit() error {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.rejection == nil {
		return nil
	}
	if g.rejections >= mostRejections || time.Now().Before(g.next) {
		return g.rejection
	}
	g.next = time.Now().Add(loginPause)
	return nil
}

// note takes the outcome of a login that began at the given time.
func (g *loginGate) note(began time.Time, err error) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case err == nil:
		g.rejection, g.rejections = nil, 0
	case protocol.CauseOf(err).WrongLogin:
		if began.After(g.rejectedAt) { // Attempts that overlap count once.
			g.rejections++
		}
		g.rejection, g.rejectedAt = err, time.Now()
		g.next = g.rejectedAt.Add(loginPause)
	}
}

// allowAnother admits one further attempt at once, because the password may be valid again.
func (g *loginGate) allowAnother() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.rejections, g.next = min(g.rejections, mostRejections-1), time.Time{}
}

// IsLockedOut reports whether a request has failed because the run no longer tries to log in at the server.
func (s *Server) IsLockedOut(a *Answer) bool {
	s.logins.mu.Lock()
	defer s.logins.mu.Unlock()
	return a.err != nil && a.cause().WrongLogin && s.logins.rejections >= mostRejections
}
