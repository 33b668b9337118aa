//go:build unix

package described

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/httpclient"
	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// serveConnections calls handle for each connection, and closes that afterwards.
func serveConnections(t testing.TB, handle func(net.Conn)) (address string, accepted *atomic.Int32) {
	listener := listen(t)
	accepted = new(atomic.Int32)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			accepted.Add(1)
			go func() {
				defer conn.Close()
				handle(conn)
			}()
		}
	}()
	return listener.Addr().String(), accepted
}

// readRequest reads an HTTP request with its body, and reports whether there was one.
func readRequest(in *bufio.Reader) bool {
	r, err := http.ReadRequest(in)
	if err == nil {
		_, err = io.Copy(io.Discard, r.Body)
	}
	return err == nil
}

// Each reply is given three times, so that a head is also recognized without being parsed.
func TestFormsOfReplies(t *testing.T) {
	const ok, times = "HTTP/1.1 200 OK\r\n", 3
	const plain = ok + "Content-Length: 2\r\n\r\nv#" // # stands for the number of the reply.
	long := ok + "Content-Length: 100000\r\n\r\nv#" + strings.Repeat(" ", 100_000-2)
	for _, c := range []struct {
		name, method, reply string
		closes              bool // the server closes the connection after the reply
		want                Outcome
		value               string
		connections         int32
	}{
		{"with a length", "GET", plain, false, Done, "v#", 1},
		{"longer than the buffer", "GET", long, false, Done, "v#", 1},
		{"with long headers", "GET", ok + "X: " + strings.Repeat("x", 9000) + "\r\n" + plain[len(ok):], false, Done, "v#", 1},
		{"chunked", "GET", ok + "Transfer-Encoding: chunked\r\n\r\n1\r\nv\r\n1\r\n#\r\n0\r\nX: y\r\n\r\n", false, Done, "v#", 1},
		{"up to the end", "GET", ok + "\r\nv#", true, Done, "v#", times},
		{"HTTP/1.0", "GET", strings.Replace(plain, "1.1", "1.0", 1), false, Done, "v#", times},
		{"informational first", "GET", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\n\r\n" + plain, false, Done, "v#", 1},
		{"another protocol", "GET", "HTTP/1.1 101 Switching\r\n\r\n", false, Unknown, "", times},
		{"HEAD", "HEAD", ok + "Content-Length: 2\r\n\r\n", false, Done, "", 1},
		{"no content", "GET", "HTTP/1.1 204 No Content\r\n\r\n", false, Done, "", 1},
		{"Connection: close", "GET", ok + "Connection: close\r\n" + plain[len(ok):], false, Done, "v#", times},
		{"followed by another", "GET", plain + ok + "Content-Length: 1\r\n\r\nx", false, Done, "v#", times},
		{"cut short", "GET", plain[:len(plain)-1], true, Unknown, "", times},
		{"not HTTP", "GET", "-ERR unknown command\r\n", false, Unknown, "", times},
	} {
		var replies atomic.Int32
		address, accepted := serveConnections(t, func(conn net.Conn) {
			for in := bufio.NewReader(conn); readRequest(in); {
				io.WriteString(conn, strings.Replace(c.reply, "#", fmt.Sprint(replies.Add(1)), 1))
				if c.closes {
					return
				}
			}
		})
		_, s := mustServer(t, strings.Replace(minimal, "GET", c.method, 1), at(address), 1)
		for i := 1; i <= times; i++ {
			a := s.Do(t.Context(), command.Read, Operands{Key: "1"})
			if want := strings.Replace(c.value, "#", fmt.Sprint(i), 1); a.Outcome != c.want || string(a.Value) != want {
				t.Errorf("%s: read %d got outcome %d and %.80q, want %d and %q", c.name, i, a.Outcome, a.Text(), c.want, want)
			}
		}
		if accepted.Load() != c.connections || replies.Load() != times {
			t.Errorf("%s: %d requests on %d connections, want %d on %d", c.name, replies.Load(), accepted.Load(), times, c.connections)
		}
	}
}

func TestOversizedRepliesAreNotRead(t *testing.T) {
	for _, start := range []string{"HTTP/1.1 200 OK\r\nX: ", "HTTP/1.1 200 OK\r\n\r\n"} {
		address, _ := serveConnections(t, func(conn net.Conn) {
			readRequest(bufio.NewReader(conn))
			io.WriteString(conn, start+strings.Repeat("x", protocol.MaxReply)+"\r\n\r\n")
		})
		_, s := mustServer(t, minimal, at(address), 1)
		if a := s.Do(t.Context(), command.Read, Operands{Key: "1"}); a.Outcome != Unknown {
			t.Errorf("%q: got outcome %d", start, a.Outcome)
		}
	}
}

func TestChangedHeadIsParsed(t *testing.T) {
	_, s := mustServer(t, minimal, at(serve(t, echo)), 1)
	for i, c := range []struct {
		reply string
		want  Outcome
	}{{"200a", Done}, {"200b", Done}, {"200cc", Done}, {"404dd", Absent}, {"500dd", Unknown}, {"200e", Done}} {
		a := s.Do(t.Context(), command.Read, Operands{Key: c.reply})
		if a.Outcome != c.want || string(a.reply.Body) != c.reply[3:] {
			t.Errorf("read %d got outcome %d and %q, want %d and %q", i, a.Outcome, a.Text(), c.want, c.reply)
		}
	}
}

func TestBytesOfRequests(t *testing.T) {
	const usual = " HTTP/1.1\r\nHost: 127.0.0.1:1\r\nUser-Agent: Go-http-client/1.1\r\n"
	for write, want := range map[string]string{
		`http: "PUT /{key}", body: "v={value}"`:        "PUT /k" + usual + "Content-Length: 7\r\n\r\nv=a\r\nb/",
		`http: "PUT /{key}?v={value}"`:                 "PUT /k?v=a%0D%0Ab%2F" + usual + "Content-Length: 0\r\n\r\n",
		`http: "GET /é{key:json}/{value}#{key}"`:       "GET /%C3%A9%22k%22/a%0D%0Ab%2F" + usual + "\r\n",
		`http: "GET /{key}/{value:base64}", body: "x"`: "GET /k/YQ0KYi8%3D" + usual + "Content-Length: 1\r\n\r\nx",

		`http: "PUT /{key}", body: "{value}", headers: {host: "{name}.test", user-agent: u, content-length: 9, x: "y\n"}`: "" +
			"PUT /k HTTP/1.1\r\nHost: n1.test\r\nUser-Agent: u\r\nX: y\r\nContent-Length: 5\r\n\r\na\r\nb/",
	} {
		_, s := mustServer(t, `{start: s, read: {http: "GET /{key}"}, write: {`+write+`}}`, at("127.0.0.1:1"), 1)
		client, server := net.Pipe()
		go func() {
			conn, _ := httpclient.Protocol.Open(t.Context(), protocol.NewSocket(client), nil)
			conn.Exchange(&protocol.Call{Context: t.Context(), Operands: Operands{Key: "k", Value: "a\r\nb/"}}, s.write.message)
		}()
		got := make([]byte, 1000)
		n, _ := server.Read(got)
		server.Close()
		if got = got[:n]; string(got) != want {
			t.Errorf("%s:\n got %q\nwant %q", write, got, want)
		}
	}
}
