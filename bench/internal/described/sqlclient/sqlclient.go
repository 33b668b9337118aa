// Package sqlclient sends single SQL statements over the protocols of PostgreSQL and MySQL, and knows which errors
// mean that a statement had no effect.
//
// It uses the drivers below package database/sql, whose pool would repeat statements. It dials no address and reads no
// configuration: a connection uses only the socket and the [Login] that its caller provides.
package sqlclient

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"net"
	"sync/atomic"
)

// Protocol is the wire protocol of a database.
type Protocol string

// The protocols.
const (
	Postgres Protocol = "postgres"
	MySQL    Protocol = "mysql"
)

// Login holds the properties of a session.
type Login struct {
	User     string // by default postgres or root
	Password string
	Database string // by default the server's choice
	Settings []Setting
	TLS      *tls.Config // nil for plain text; otherwise the server must accept TLS

	// MayBePooled says that a pooler may give each statement another session of PostgreSQL, and share those sessions
	// with other clients. No statement then gets a name, so the server parses it each time.
	MayBePooled bool
}

// Setting is the value of a session variable.
type Setting struct{ Name, Value string }

// Result is the result of a statement that has succeeded.
type Result struct {
	Rows    [][][]byte // the values as text; nil stands for NULL
	Matched bool       // it has returned a row or matched one, even if it left that row unchanged

	isBytea  bool // the first column has that type of PostgreSQL
	overhead int  // the bytes of the slices in Rows, without their values
}

// DecodeBytes replaces the hexadecimal text in which PostgreSQL returns a first column of the type bytea by its bytes.
func (r *Result) DecodeBytes() {
	if !r.isBytea {
		return
	}
	for _, row := range r.Rows {
		digits, isHex := bytes.CutPrefix(row[0], []byte(`\x`)) // With bytea_output=escape, letters stand for themselves.
		if decoded, err := hex.AppendDecode([]byte{}, digits); isHex && err == nil {
			row[0] = decoded
		}
	}
}

// Conn is a session in which each statement commits by itself. It runs one statement at a time. Only the deadline of its
// socket limits a wait, because the drivers would watch a context with another goroutine, which adds to each latency.
type Conn interface {
	// Prepare prepares a statement, unless the session already has. It has no effect on the data.
	Prepare(statement string) error

	// Execute sends a statement once. One with parameters must have been prepared. If the error is not an [*Error], the
	// outcome is unknown and the connection must be closed.
	Execute(statement string, parameters []string) (Result, error)

	// IsClosed reports whether an error has ended the session.
	IsClosed() bool
	// Close ends the session and closes its socket.
	Close() error
}

// ErrNoTLS is the error of [Open] if the login has TLS, and the server says that it has none.
var ErrNoTLS = errors.New("the server does not offer TLS")

// Open begins a session on a TCP socket. If that fails, it closes the socket.
func Open(ctx context.Context, p Protocol, socket net.Conn, login *Login) (Conn, error) {
	open := openPostgres
	if p == MySQL {
		open = openMySQL
	}
	conn, err := open(ctx, &limitedSocket{Conn: socket}, login)
	if err != nil {
		socket.Close()
		return nil, err
	}
	return conn, nil
}

// dialOnce returns a dial function that provides the socket, and fails afterwards. That also keeps pgx from cancelling
// a statement after a timeout, which would end a commit's wait for its standby and make it visible.
func dialOnce(socket net.Conn) func(context.Context, string, string) (net.Conn, error) {
	var used atomic.Bool
	return func(context.Context, string, string) (net.Conn, error) {
		if used.Swap(true) {
			return nil, errors.New("a session has only one connection")
		}
		return socket, nil
	}
}
