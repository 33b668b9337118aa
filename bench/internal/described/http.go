package described

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
)

const (
	// maxReplyHead is the most bytes in the status lines and the headers that answer one request.
	maxReplyHead = 10 << 20

	endOfLine = "\r\n"
)

// httpHead is the request line and the headers of a request, without Content-Length if the request has a body.
type httpHead struct {
	template
	hasBody bool
	sample  *http.Request // with its method and headers
}

// newHTTPHead lets package http write a request once, so that it escapes the path and chooses the headers. A random word
// stands for each operand in the path.
func newHTTPHead(method, address string, path template, header http.Header, hasBody bool) (httpHead, error) {
	marker := rand.Text()
	var url strings.Builder
	for _, p := range path.parts {
		url.WriteString(p.before + marker)
	}
	sampleBody := ""
	if hasBody {
		sampleBody = "x"
	}
	sample, err := http.NewRequest(method, "http://"+address+url.String()+path.tail, strings.NewReader(sampleBody))
	if err != nil {
		return httpHead{}, cmp.Or(errors.Unwrap(err), err) // The outer error repeats the URL.
	}
	sample.Header = header
	sample.Host = cmp.Or(header.Get("Host"), sample.Host) // Package http takes this header only from the field.
	sample.Close = strings.EqualFold(header.Get("Connection"), "close")
	var written strings.Builder
	if err := sample.Write(&written); err != nil {
		return httpHead{}, err
	}
	text := strings.TrimSuffix(written.String(), endOfLine+sampleBody)
	text = strings.Replace(text, endOfLine+"Content-Length: 1"+endOfLine, endOfLine, 1)

	head := httpHead{hasBody: hasBody, sample: sample}
	pieces := strings.Split(text, marker) // An operand after a # is not sent.
	for i, before := range pieces[:len(pieces)-1] {
		p := path.parts[i]
		p.before = before
		head.parts = append(head.parts, p)
	}
	head.tail = pieces[len(pieces)-1]
	return head, nil
}

// httpConnection speaks HTTP/1.1. It follows no redirects, so that requests go only to the ports that consbench has
// assigned.
type httpConnection struct {
	*socket
	limited       io.LimitedReader // of the socket
	in            *bufio.Reader    // of limited
	request, body []byte           // buffers
	lastHeads     map[*request]*replyHead
}

// replyHead is the status line and the headers of a reply of known length, and what package http has found in them. Most
// servers repeat them byte for byte until their Date changes, and they then need not be parsed again.
type replyHead struct {
	text           []byte // empty if the last reply cannot be recognized like this
	status, length int
}

func newHTTPConnection(s *socket) *httpConnection {
	conn := &httpConnection{socket: s, limited: io.LimitedReader{R: s}, lastHeads: map[*request]*replyHead{}}
	conn.in = bufio.NewReader(&conn.limited)
	return conn
}

func (conn *httpConnection) exchange(c *call, r *request) (reusable bool, err error) {
	conn.begin(c)
	if err := conn.send(conn.encode(r, c)); err != nil {
		return false, conn.failed(c, err)
	}
	status, staysOpen, err := conn.receive(c, r)
	if err != nil {
		return false, conn.failed(c, err)
	}
	c.reply = reply{status: status, failed: status/100 != 2, empty: status == http.StatusNotFound, body: bytes.TrimSpace(c.body)}
	if r.token != nil {
		r.token.check(c.token, &c.reply)
	}
	hasSurplus := conn.in.Buffered() > 0
	return staysOpen && !hasSurplus && !r.head.sample.Close && conn.hasSentAll(), nil
}

// encode returns the bytes of a request. They are valid until the next call.
func (conn *httpConnection) encode(r *request, c *call) []byte {
	request, body := r.head.appendTo(conn.request, c.operands), r.words[1].appendTo(conn.body, c.operands)
	if r.token != nil {
		request = append(request, *c.token...)
	}
	if r.head.hasBody {
		request = append(request, "Content-Length: "...)
		request = strconv.AppendInt(request, int64(len(body)), 10)
		request = append(request, endOfLine...)
	}
	request = append(request, endOfLine...)
	request = append(request, body...)
	conn.request, conn.body = Recycle(request), Recycle(body)
	return request
}

// receive reads a reply, and leaves its body in c. staysOpen is set if the server accepts a further request.
func (conn *httpConnection) receive(c *call, r *request) (status int, staysOpen bool, err error) {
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
		c.body = append(c.body[:0], arrived[len(last.text):end]...)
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
	if staysOpen && isFirst && hadArrived && length >= 0 && length <= maxReply {
		last.text = append(last.text, arrived[:len(arrived)-conn.in.Buffered()]...)
		last.status, last.length = parsed.StatusCode, int(length)
	}
	conn.limited.N = math.MaxInt64
	body := bytes.NewBuffer(c.body[:0])
	_, err = body.ReadFrom(http.MaxBytesReader(nil, parsed.Body, maxReply))
	c.body = body.Bytes()
	if _, isTooLong := errors.AsType[*http.MaxBytesError](err); isTooLong {
		err = sqlclient.ErrLongReply
	}
	return parsed.StatusCode, staysOpen, err
}

// parseHead reads up to the body of the final reply. isFirst is set unless an informational reply came before it, such
// as 100 Continue.
func (conn *httpConnection) parseHead(r *request) (parsed *http.Response, isFirst bool, err error) {
	for isFirst = true; ; isFirst = false {
		parsed, err = http.ReadResponse(conn.in, r.head.sample)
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
