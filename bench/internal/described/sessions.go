package described

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// A database keeps the session of a statement that hangs, even if its client has closed the connection. A closed socket
// thus proves nothing, least of all behind a proxy. So the server is asked which statements of the run it still executes.

const (
	// sessionPoll is the time between two such questions. It limits what waiting for the answer adds to an outage.
	sessionPoll = 25 * time.Millisecond

	// sessionPollsPerLogin is the number of questions after which a new connection is used, because the address may by then
	// lead to a successor, which has none of the sessions.
	sessionPollsPerLogin = 10
)

// lingering has the sessions that the run has given up at one running server, and that may not have ended. It is safe for
// concurrent use.
type lingering struct {
	query *request      // lists the IDs of the sessions that execute a statement of the run
	added chan struct{} // has room for one signal

	mu       sync.Mutex
	sessions []lingerer // the oldest first
	suspects []string   // the IDs that all answers since the last addition had
	isListed bool       // there has been such an answer
}

// lingerer is one such session.
type lingerer struct {
	ended     chan struct{}
	wasClosed bool // the server or a proxy has closed its connection
}

// trackSessions prepares a running database for [Server.WatchSessions].
func (s *Server) trackSessions() {
	if s.write == nil || !s.write.isSQL() {
		return
	}
	r := &request{protocol: s.write.protocol, section: roomSection, secrets: s.write.secrets}
	r.message = r.protocol.ListSessions(s.visit.RunID)
	r.pool = s.poolFor(r, s.write.pool.address, s.write.pool.login)
	s.lingering = &lingering{query: r, added: make(chan struct{}, 1)}
}

// add records a session, and returns the channel that is closed once it is known to have ended.
func (l *lingering) add(wasClosed bool) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	session := lingerer{make(chan struct{}), wasClosed}
	l.sessions, l.isListed = append(l.sessions, session), false
	select {
	case l.added <- struct{}{}:
	default:
	}
	return session.ended
}

func (l *lingering) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.sessions)
}

// settle takes the IDs from a question that was sent when there were the given number of sessions. A statement that hangs
// is in every answer, while those of the clients come and go.
func (l *lingering) settle(asked int, ids []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isListed {
		ids = lists.Filter(ids, func(id string) bool { return slices.Contains(l.suspects, id) })
	}
	l.suspects, l.isListed = ids, len(l.sessions) == asked
	ended := max(asked-len(ids), 0)
	for _, session := range l.sessions[:ended] {
		close(session.ended)
	}
	l.sessions = l.sessions[ended:]
}

// trustClosings is for a server that cannot list its sessions. It takes those to have ended whose connections it has closed.
func (l *lingering) trustClosings() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sessions = slices.DeleteFunc(l.sessions, func(session lingerer) bool {
		if session.wasClosed {
			close(session.ended)
		}
		return session.wasClosed
	})
}

// WatchSessions closes each [Answer.SessionEnded] when that is known, until ctx ends. It writes nothing. If the server
// cannot tell, a recovery would go unnoticed once sessions take up the given number of connections, so it returns an error.
func (s *Server) WatchSessions(ctx context.Context, connections int) error {
	l := s.lingering
	for polls := 0; l != nil && ctx.Err() == nil; polls++ {
		asked := l.count()
		if asked == 0 {
			select {
			case <-l.added:
			case <-ctx.Done():
			}
			polls = -1
			continue
		}
		if polls%sessionPollsPerLogin == 0 {
			l.query.pool.close()
		}
		a := s.askBriefly(ctx, l.query)
		switch cause := a.cause(); {
		case a.Outcome == Done:
			l.settle(asked, strings.Fields(string(a.reply.Body)))
		case a.err == nil && (cause.Forbidden || cause.MissingTable):
			if l.trustClosings(); l.count() >= connections {
				return fmt.Errorf("%v has left %d statements unanswered, and does not tell whether their sessions have ended (%s)",
					s.ID, l.count(), a.Text())
			}
		}
		async.Sleep(ctx, sessionPoll)
	}
	return nil
}
