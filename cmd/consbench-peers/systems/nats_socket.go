package systems

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// This file limits what a NATS server may send. The client library allocates whatever length a message announces, and
// keeps a line of any length.

const (
	natsMaxMessage = 64 << 20 // the highest max_payload of a server
	natsMaxLine    = 1 << 20  // enough for the INFO of a large cluster
)

var errNATSLongReply = fmt.Errorf("the server sent a message of more than %d MiB, or a line of more than %d MiB; "+
	"check that --endpoints leads to NATS", natsMaxMessage>>20, natsMaxLine>>20)

// natsSocket is a connection whose reads fail before the library sees a length that is too large.
type natsSocket struct {
	net.Conn
	fail func(error) // is told why

	line    []byte // the part of the current line that has arrived
	payload int    // the bytes of the current message that are still to come
}

// Read implements [net.Conn].
func (s *natsSocket) Read(data []byte) (int, error) {
	n, err := s.Conn.Read(data)
	if !s.scan(data[:n]) {
		s.fail(errNATSLongReply)
		return 0, errNATSLongReply
	}
	return n, err
}

// scan follows the lines and the payloads in the next bytes, and reports whether they are within the limits.
func (s *natsSocket) scan(data []byte) bool {
	for len(data) > 0 {
		skipped := min(s.payload, len(data))
		s.payload -= skipped
		part, rest, isComplete := bytes.Cut(data[skipped:], []byte("\n"))
		s.line, data = append(s.line, part...), rest
		if len(s.line) > natsMaxLine {
			return false
		}
		if isComplete {
			s.payload, s.line = announcedLength(s.line), s.line[:0]
		}
		if s.payload > natsMaxMessage {
			return false
		}
	}
	return true
}

// announcedLength returns the length of the payload that follows a line. Only MSG and HMSG have one, in their last field.
func announcedLength(line []byte) int {
	if len(line) == 0 || strings.IndexByte("MmHh", line[0]) < 0 {
		return 0
	}
	line = bytes.TrimSpace(line)
	length, _ := strconv.Atoi(string(line[bytes.LastIndexAny(line, " \t\r")+1:])) // A number out of range gives the largest one.
	return max(length, 0)
}

// SkipTLSHandshake is called by the library when the connection is to be encrypted. The dialer does that itself, so that
// its [natsSocket] sees the plain text.
//
// If the server greets before the handshake, an earlier call asks whether that greeting was already protected. It was not,
// so the library must not trust the addresses in it.
func (d *natsDialer) SkipTLSHandshake() bool {
	isAboutGreeting := !d.options.TLSHandshakeFirst && !d.wasAsked
	d.wasAsked = true
	if d.limited == nil || isAboutGreeting {
		return false
	}
	if d.err = d.encrypt(); d.err != nil {
		_ = d.limited.Close() // Nothing must be sent in plain text.
	}
	return true
}

// encrypt adds TLS with the options of the library. The handshake waits for the next read or write, so the calls of
// [natsDialer.SkipTLSHandshake] that follow a failure have no effect.
func (d *natsDialer) encrypt() (err error) {
	o, config := d.options, new(tls.Config)
	if o.TLSConfig != nil {
		config = o.TLSConfig.Clone()
	}
	if config.ServerName == "" {
		config.ServerName = d.host
	}
	if o.TLSCertCB != nil {
		config.Certificates = make([]tls.Certificate, 1)
		if config.Certificates[0], err = o.TLSCertCB(); err != nil {
			return err
		}
	}
	if o.RootCAsCB != nil {
		if config.RootCAs, err = o.RootCAsCB(); err != nil {
			return err
		}
	}
	d.limited.Conn = tls.Client(d.limited.Conn, config)
	return nil
}
