package protocol

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"time"
)

// ErrHandshake is wrapped by the error of a TLS handshake that has failed.
var ErrHandshake = errors.New("TLS handshake")

// Encrypt performs a TLS handshake on a new socket. Its reads and writes are encrypted afterwards.
func (s *Socket) Encrypt(ctx context.Context, config *tls.Config) error {
	s.records = &recordStream{Conn: s.Conn, raw: s.raw}
	s.records.peek = func(fd uintptr) { s.records.isReadable = canRead(fd) }
	conn := tls.Client(s.records, config)
	if err := conn.HandshakeContext(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrHandshake, err)
	}
	s.Conn = conn
	return nil
}

// recordStream is the TCP connection below TLS.
type recordStream struct {
	net.Conn
	raw        syscall.RawConn  // nil if the connection is simulated
	polls      bool             // a read fails at once if nothing has arrived
	peek       func(fd uintptr) // sets isReadable
	isReadable bool
	surplus    [1]byte // a buffer for [Socket.hasEnded]
	isClosing  atomic.Bool
}

// errNoInput is the error of a read that polls. Package tls can go on after a timeout.
var errNoInput = os.ErrDeadlineExceeded

func (r *recordStream) Read(data []byte) (int, error) {
	if r.polls {
		if err := r.raw.Control(r.peek); err == nil && !r.isReadable {
			return 0, errNoInput
		}
	}
	return r.Conn.Read(data)
}

// SetWriteDeadline shortens the 5 s for which package tls tries to send its closing alert to a server that does not read.
func (r *recordStream) SetWriteDeadline(t time.Time) error {
	if r.isClosing.Load() {
		t = time.Now().Add(10 * time.Millisecond)
	}
	return r.Conn.SetWriteDeadline(t)
}

// hasEnded reports whether the server has closed an idle TLS connection, or has sent data that answers no request.
// The descriptor does not show that: a session ticket makes it readable too, and package tls may already have taken
// the closing alert from it together with the last reply. So package tls processes all records that have arrived.
func (s *Socket) hasEnded() bool {
	if s.raw == nil {
		return false
	}
	s.records.polls = true
	_, err := s.Read(s.records.surplus[:])
	s.records.polls = false
	return !errors.Is(err, errNoInput)
}

// sendEncrypted is [Socket.Send] with TLS. It does not wait for the reply.
func (s *Socket) sendEncrypted(request []byte) error {
	const fitsSocketBuffer = 16 << 10
	if s.wasIdle && s.hasEnded() {
		return ErrClosedWhileIdle
	}
	if len(request) > fitsSocketBuffer {
		s.sendInBackground(request)
		return nil
	}
	_, err := s.Write(request)
	if err != nil && !s.wasIdle { // The server may have said why it has closed the connection.
		if _, alert := s.Read(s.records.surplus[:]); RejectsCertificate(alert) {
			return alert
		}
	}
	return err
}

// certificateAlerts has the alerts of RFC 8446 with which a server ends a handshake because of the client's certificate.
var certificateAlerts = []tls.AlertError{
	42,  // bad_certificate
	43,  // unsupported_certificate
	44,  // certificate_revoked
	45,  // certificate_expired
	46,  // certificate_unknown
	48,  // unknown_ca
	51,  // decrypt_error, which is an invalid signature
	116, // certificate_required
}

// RemoteAlert returns the text of the TLS alert that the server has sent, or "" if err has another cause. Package tls
// does not export its type.
func RemoteAlert(err error) string {
	if e, ok := errors.AsType[*net.OpError](err); ok && e.Op == "remote error" {
		return e.Err.Error()
	}
	return ""
}

// RejectsCertificate reports whether the server has refused the client's certificate, or misses one.
func RejectsCertificate(err error) bool {
	text := RemoteAlert(err)
	return slices.ContainsFunc(certificateAlerts, func(a tls.AlertError) bool { return a.Error() == text })
}
