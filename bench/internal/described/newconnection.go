package described

import "context"

// Admission is what has become of an attempt to use a new connection.
type Admission uint8

// The admissions.
const (
	Admitted Admission = iota
	NotAdmitted
	AdmissionTimedOut
	LoginRejected // because of the login or of a quota, so that further attempts could harm the account or other users
)

// HasConnections reports whether the reads of the server use connections, and not commands.
func (s *Server) HasConnections() bool { return s.read.pool != nil }

// TryNewConnection connects, logs in, reads a key that has no value, and closes the connection in good order. Unless that
// succeeds, it also returns the reply, and any [Answer.SessionEnded].
func (s *Server) TryNewConnection(ctx context.Context) (_ Admission, reply string, sessionEnded <-chan struct{}) {
	read := s.read.alone()
	read.pool.connectLimit = s.read.pool.connectLimit
	ctx, cancel := context.WithTimeout(ctx, read.pool.connectLimit+connectLimit) // The read gets some time too.
	defer cancel()
	defer read.pool.close()
	a := s.ask(ctx, read, trialOperands(0))
	switch cause := a.cause(); {
	case a.Outcome == Done || a.Outcome == Absent:
		return Admitted, "", nil
	case cause.WrongLogin || cause.WrongCertificate || cause.TooManyConnections:
		return LoginRejected, a.Text(), a.SessionEnded
	case isTimeout(a.err) || ctx.Err() != nil:
		return AdmissionTimedOut, a.Text(), a.SessionEnded
	}
	return NotAdmitted, a.Text(), a.SessionEnded
}
