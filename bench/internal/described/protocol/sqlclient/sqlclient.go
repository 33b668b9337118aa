// Package sqlclient has what the client protocols of SQL databases share: statements with bound parameters, and replies
// that consist of rows.
//
// Those protocols use the drivers below package database/sql, whose pool would repeat statements. A driver must dial no
// address and read no configuration. It uses only the socket and the login that it is given.
package sqlclient

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"unsafe"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// Schema is the JSON schema of a statement.
const Schema = `{"description": "One SQL statement. {key}, {value} and {expected} are bound parameters.", "type": "string"}`

// Result is the result of a statement that has succeeded.
type Result struct {
	Rows    [][][]byte // the values as text; nil stands for NULL
	Matched bool       // it has returned a row or matched one, even if it left that row unchanged
	IsHex   bool       // the first column has bytes, which may be written as \x and hexadecimal digits

	overhead int // the bytes of the slices in Rows, without their values
}

// AddRow appends a row to the result. It limits the number of values, because a NULL takes far more memory in a row than
// in the reply.
func (r *Result) AddRow(row [][]byte) error {
	const bytesPerSlice = int(unsafe.Sizeof(row))
	if r.overhead += (len(row) + 1) * bytesPerSlice; r.overhead > protocol.MaxReply {
		return protocol.ErrLongReply
	}
	r.Rows = append(r.Rows, row)
	return nil
}

// decodeBytes replaces the hexadecimal text in a first column of bytes by those bytes.
func (r *Result) decodeBytes() {
	if !r.IsHex {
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

	// Execute sends a statement once. One with parameters must have been prepared. If the error is not a
	// [*protocol.ServerError], the outcome is unknown and the connection must be closed. It does not keep the parameters.
	Execute(statement string, parameters [][]byte) (Result, error)

	// IsClosed reports whether an error has ended the session.
	IsClosed() bool
	// Close ends the session and closes its socket.
	Close() error
}

// LongestSettingIn returns the longest name of a setting that occurs in a message, or "". One name can be a part of
// another, or of the message's other words.
func LongestSettingIn(message string, settings []protocol.Setting) (longest string) {
	for _, s := range settings {
		if len(s.Name) > len(longest) && strings.Contains(strings.ToLower(message), strings.ToLower(s.Name)) {
			longest = s.Name
		}
	}
	return longest
}

// IsWrongLogin reports whether the SQLSTATE of a failed login points to the login, and not to the state of the server.
func IsWrongLogin(state string) bool {
	// These classes are a data exception, an invalid authorization, an invalid database, and an access rule violation.
	classes := []string{"22", "28", "3D", "42"}
	return slices.Contains(classes, state[:min(len(state), 2)])
}

// DialOnce returns a dial function that provides the socket, and fails afterwards. That also keeps pgx from cancelling
// a statement after a timeout, which would end a commit's wait for its standby and make it visible.
func DialOnce(socket net.Conn) func(context.Context, string, string) (net.Conn, error) {
	var used atomic.Bool
	return func(context.Context, string, string) (net.Conn, error) {
		if used.Swap(true) {
			return nil, errors.New("a session has only one connection")
		}
		return socket, nil
	}
}
