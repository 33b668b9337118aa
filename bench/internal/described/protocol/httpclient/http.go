// Package httpclient is the client protocol HTTP/1.1.
package httpclient

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

const (
	// maxReplyHead is the most bytes in the status lines and the headers that answer one request.
	maxReplyHead = 10 << 20

	endOfLine = "\r\n"
)

// Protocol is HTTP/1.1.
var Protocol = &protocol.Protocol{
	Key: "http", Title: "HTTP/1.1",
	Schema: map[string]string{
		"http":    `{"description": "A method and a path, such as GET /kv/{key}.", "type": "string", "pattern": "^[A-Z]+ +/\\S*$"}`,
		"body":    `{"description": "The body of an HTTP request.", "type": ["string", "number"]}`,
		"headers": `{"description": "The headers of an HTTP request.", "type": "object", "additionalProperties": {"type": ["string", "number"]}}`,
	},
	Compile: compile, Connect: connect,
	Greeting: "OPTIONS * HTTP/1.0\r\n\r\n", FirstBytes: "H",
	HasLogin: true, HasTokens: true,
}

// session speaks HTTP/1.1. It follows no redirects, so that requests go only to the ports that consbench has
// assigned.
type session struct {
	*protocol.Socket
	limited       io.LimitedReader // of the socket
	in            *bufio.Reader    // of limited
	request, body []byte           // buffers
	lastHeads     map[*message]*replyHead
}

// replyHead is the status line and the headers of a reply of known length, and what package http has found in them. Most
// servers repeat them byte for byte until their Date changes, and they then need not be parsed again.
type replyHead struct {
	text           []byte // empty if the last reply cannot be recognized like this
	status, length int
}

func connect(_ context.Context, s *protocol.Socket, _ *protocol.Login) (protocol.Session, error) {
	conn := &session{Socket: s, limited: io.LimitedReader{R: s}, lastHeads: map[*message]*replyHead{}}
	conn.in = bufio.NewReader(&conn.limited)
	return conn, nil
}

func (conn *session) Exchange(c *protocol.Call, m protocol.Message) (reusable bool, err error) {
	r := m.(*message)
	if err := conn.Send(conn.encode(r, c)); err != nil {
		return false, err
	}
	status, staysOpen, err := conn.receive(c, r)
	if err != nil {
		return false, err
	}
	c.Reply = protocol.Reply{
		Body: bytes.TrimSpace(c.Buffer), Status: status, Failed: status/100 != 2, Empty: status == http.StatusNotFound,
		Cause: protocol.Cause{
			NeedsLogin: status == http.StatusUnauthorized,
			Forbidden:  status == http.StatusForbidden && r.hasLogin,

			// etcd answers like this without a login, and some servers do if they get plain text.
			MayNeedLogin: status == http.StatusBadRequest, MayNeedTLS: status == http.StatusBadRequest,
		},
	}
	hasSurplus := conn.in.Buffered() > 0
	return staysOpen && !hasSurplus && !r.sample.Close, nil
}

// encode returns the bytes of a request. They are valid until the next call.
func (conn *session) encode(r *message, c *protocol.Call) []byte {
	request, body := r.head.AppendTo(conn.request, c.Operands), r.body.AppendTo(conn.body, c.Operands)
	if c.Token != nil {
		request = append(request, *c.Token...)
		request = append(request, endOfLine...)
	}
	if r.hasBody {
		request = append(request, "Content-Length: "...)
		request = strconv.AppendInt(request, int64(len(body)), 10)
		request = append(request, endOfLine...)
	}
	request = append(request, endOfLine...)
	request = append(request, body...)
	conn.request, conn.body = protocol.Recycle(request), protocol.Recycle(body)
	return request
}

// receive reads a reply, and leaves its body in c. staysOpen is set if the server accepts a further request.
func (conn *session) receive(c *protocol.Call, r *message) (status int, staysOpen bool, err error) {
	conn.limited.N = maxReplyHead
	if _, err := conn.in.Peek(1); err != nil {
		return 0, false, err
	}
	arrived, _ := conn.in.Peek(conn.in.Buffered())
	last := conn.lastHeads[r]
	if last == nil {
		last = new(replyHead)
		conn.lastHeads[r] = last
	}
	isRepeated := len(last.text) > 0 && bytes.HasPrefix(arrived, last.text)
	if end := len(last.text) + last.length; isRepeated && end <= len(arrived) {
		c.Buffer = append(c.Buffer[:0], arrived[len(last.text):end]...)
		_, err = conn.in.Discard(end)
		return last.status, true, err
	}

	unread := conn.limited.N
	parsed, isFirst, err := conn.parseHead(r)
	if err != nil {
		return 0, false, err
	}
	staysOpen = !parsed.Close && parsed.StatusCode != http.StatusSwitchingProtocols
	length := parsed.ContentLength
	if parsed.Body == http.NoBody { // The length in a reply to HEAD is that of another reply.
		length = 0
	}
	last.text = last.text[:0]
	hadArrived := conn.limited.N == unread // A further read has overwritten those bytes.
	if staysOpen && isFirst && hadArrived && length >= 0 && length <= protocol.MaxReply {
		last.text = append(last.text, arrived[:len(arrived)-conn.in.Buffered()]...)
		last.status, last.length = parsed.StatusCode, int(length)
	}
	conn.limited.N = math.MaxInt64
	body := bytes.NewBuffer(c.Buffer[:0])
	_, err = body.ReadFrom(http.MaxBytesReader(nil, parsed.Body, protocol.MaxReply))
	c.Buffer = body.Bytes()
	if _, isTooLong := errors.AsType[*http.MaxBytesError](err); isTooLong {
		err = protocol.ErrLongReply
	}
	return parsed.StatusCode, staysOpen, err
}

// parseHead reads up to the body of the final reply. isFirst is set unless an informational reply came before it, such
// as 100 Continue.
func (conn *session) parseHead(r *message) (parsed *http.Response, isFirst bool, err error) {
	for isFirst = true; ; isFirst = false {
		parsed, err = http.ReadResponse(conn.in, r.sample)
		if err != nil && conn.limited.N == 0 {
			return nil, false, fmt.Errorf("the headers of the reply exceed %d MiB", maxReplyHead>>20)
		}
		if err != nil {
			return nil, false, err
		}
		if parsed.StatusCode/100 != 1 || parsed.StatusCode == http.StatusSwitchingProtocols {
			return parsed, isFirst, nil
		}
	}
}
