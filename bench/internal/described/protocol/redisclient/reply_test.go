package redisclient

import (
	"bufio"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

func TestRedisReplies(t *testing.T) {
	long := strings.Repeat("x", 5000) // This exceeds the buffer of the reader.
	for _, c := range []struct {
		text, body    string
		failed, empty bool
		err           error
	}{
		{text: "+" + long + "\r\n", body: long + "\n"},
		{text: "$4\r\na\r\nb\r\n", body: "a\r\nb\n"},
		{text: "$0\r\n\r\n", body: "\n"},
		{text: "*-1\r\n", body: "\n", empty: true},
		{text: "*0\r\n"},
		{text: "*3\r\n$-1\r\n*2\r\n-ERR a\r\n*0\r\n:-7\r\n", body: "\nERR a\n-7\n"},
		{text: "-ERR a\r\n", body: "ERR a\n", failed: true},
		{text: "HTTP/1.1 400\r\n", err: errNotRedis},
		{text: "+OK\n", err: errNotRedis},
		{text: "$-2\r\n", err: errNotRedis},
		{text: "$1\r\nabc", err: errNotRedis},
		{text: "*2\r\n:1\r\n", err: io.EOF},
		{text: "$99999999999999999999\r\n", err: protocol.ErrLongReply},
		{text: "*9000000\r\n*9000000\r\n", err: protocol.ErrLongReply},
	} {
		r := reader{in: bufio.NewReader(strings.NewReader(c.text))}
		got, err := r.read(nil)
		if !errors.Is(err, c.err) || string(got.Body) != c.body || got.Failed != c.failed || got.Empty != c.empty {
			t.Errorf("%.40q: got %+v and the error %v", c.text, got, err)
		}
	}
}
