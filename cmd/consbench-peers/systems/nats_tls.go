package systems

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// This file adapts a link to the TLS set-up of its server.

// natsGreetingLimit is how long a server may take to greet a client before the TLS handshake. A
// server with handshake_first never does.
const natsGreetingLimit = 300 * time.Millisecond

// dial makes one attempt to connect. If detect is set, it finds out whether the server expects the
// TLS handshake first.
//
// Servers advertise each other by IP address, but their certificates often have only host names. Like
// the client library, dial then accepts a certificate for the endpoint that advertised the server.
func (l *natsLink) dial(ctx context.Context, o nats.Options, detect bool) (*natsConn, error) {
	a, host := l.address, ""
	usesTLS := a.scheme == "tls" || o.Secure || o.RootCAsCB != nil || o.TLSCertCB != nil
	if detect && usesTLS && !strings.HasPrefix(a.scheme, "ws") {
		host = a.host
	}
	conn, err := dialNATS(ctx, o, host)
	if wrong, ok := errors.AsType[x509.HostnameError](err); ok && a.via != "" && net.ParseIP(wrong.Host) != nil {
		o.TLSConfig = &tls.Config{ServerName: a.via, MinVersion: tls.VersionTLS12}
		return dialNATS(ctx, o, host)
	}
	return conn, err
}

// awaitGreeting opens the socket for the next call of Dial, and reports whether the server stays
// silent on it.
func (d *natsDialer) awaitGreeting(host string) (silent bool, err error) {
	socket, err := d.dial("tcp", host)
	if err != nil {
		return false, err
	}
	peeked := peekedConn{socket, bufio.NewReader(socket)}
	if err := socket.SetReadDeadline(time.Now().Add(natsGreetingLimit)); err != nil {
		return false, err
	}
	_, err = peeked.reader.Peek(1) // the library reports any other error when it reads
	d.open = peeked
	return errors.Is(err, os.ErrDeadlineExceeded), socket.SetReadDeadline(time.Time{})
}

// peekedConn is a connection of which some bytes may already have been read into a buffer.
type peekedConn struct {
	net.Conn
	reader *bufio.Reader
}

// Read implements [net.Conn].
func (c peekedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }
