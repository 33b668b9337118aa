package described

import (
	"context"
	"errors"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// Admission is what has become of an attempt to use a new connection.
type Admission uint8

// The admissions.
const (
	Admitted Admission = iota
	NotAdmitted
	AdmissionTimedOut
	LoginRejected // because of the login or of a quota, so that further attempts could harm the account or other users
)

// Attempt is the result of trying a new connection.
type Attempt struct {
	Admission    Admission
	Reply        string          // empty if it was admitted
	SessionEnded <-chan struct{} // see [Answer.SessionEnded]
}

// HasConnections reports whether the reads of the server use connections, and not commands.
func (s *Server) HasConnections() bool { return s.read.pool != nil }

// BlocksHosts reports whether the server may block a host that often abandons a handshake.
func (s *Server) BlocksHosts() bool { return s.read.protocol.BlocksHosts }

// TryNewConnection connects, logs in, reads a key that has no value, and closes the connection in good order.
func (s *Server) TryNewConnection(ctx context.Context) Attempt {
	read := s.read.alone()
	read.pool.connectLimit = s.read.pool.connectLimit
	ctx, cancel := context.WithTimeout(ctx, read.pool.connectLimit+connectLimit) // The read gets some time too.
	defer cancel()
	defer read.pool.close()
	a := s.ask(ctx, read, trialOperands(0))
	if a.Outcome == Done || a.Outcome == Absent {
		s.reportIdentity(ctx, read.pool)
		return Attempt{Admission: Admitted}
	}
	return failedAttempt(ctx, &a)
}

// TryLogin connects, logs in and closes the connection, as a driver does at a host that precedes the primary in its
// connection string. It waits as long as that driver would; see [Description.TriesHostsInOrder].
func (s *Server) TryLogin(ctx context.Context) Attempt {
	read := s.read.alone()
	read.pool.connectLimit, _ = s.Description.TriesHostsInOrder()
	conn, err := read.pool.open(ctx)
	if err != nil {
		return failedAttempt(ctx, &Answer{request: read, err: protocol.NotSent(err)})
	}
	read.pool.discard(conn)
	return Attempt{Admission: Admitted}
}

func failedAttempt(ctx context.Context, a *Answer) Attempt {
	attempt := Attempt{Admission: NotAdmitted, Reply: a.Text(), SessionEnded: a.SessionEnded}
	switch cause := a.cause(); {
	case cause.WrongLogin || cause.WrongCertificate || cause.OverQuota:
		attempt.Admission = LoginRejected
	case isTimeout(a.err) || ctx.Err() != nil:
		attempt.Admission = AdmissionTimedOut
	}
	return attempt
}

// LookUpBeforeConnecting makes the clients call lookUp before each new connection, which fails if that returns an error.
// [Server.Reconnect] ends this, so that the final checks and the cleanup do not depend on it.
func (s *Server) LookUpBeforeConnecting(lookUp func(context.Context) error) {
	for _, p := range []*pool{s.write.pool, s.read.pool} {
		if p != nil {
			p.lookUp.Store(&lookUp)
		}
	}
}

// lookUpError is the error of such a look-up.
type lookUpError struct{ error }

// awaitsOpenConnection waits for a connection that is in use if a look-up has prevented a further one, and reports whether
// to try again. An application that needs no further connection stays with its server, even if that is no longer named
// as the primary, and so loses the most writes.
func (p *pool) awaitsOpenConnection(ctx context.Context, err error) bool {
	const lookUpPause = 100 * time.Millisecond
	if _, isLookUp := errors.AsType[lookUpError](err); !isLookUp || p.opened.Load() == 0 {
		return false
	}
	select {
	case <-p.freed:
	case <-time.After(lookUpPause):
	case <-ctx.Done():
		return false
	}
	return true
}
