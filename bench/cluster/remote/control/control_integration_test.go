//go:build long

package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"
)

// TestRaceHost checks that a host starts a process, relays messages in both directions, kills
// and restarts the process, and stops it by closing its input.
func TestRaceHost(t *testing.T) {
	heard := make(chan string, 1)
	c := Local(host("echoes"), func(k Kind, body []byte) error {
		heard <- string(body)
		return nil
	})
	defer c.Close()
	if _, err := c.Call(repeat, nil); err == nil || !strings.Contains(err.Error(), "no process") {
		t.Errorf("before there was a process: %v", err)
	}
	for range 2 {
		if got := call(t, c, Start, "first"); got != "first" {
			t.Errorf("%q", got)
		}
		if _, err := c.Call(Start, nil); err == nil || !strings.Contains(err.Error(), "already") {
			t.Errorf("a second process: %v", err)
		}
		call(t, c, tell, "news")
		if got := <-heard; got != "news" {
			t.Errorf("%q", got)
		}
		open := c.Ask(nothing, nil)
		e, err := c.Ask(Kill, nil).Exit()
		if err != nil || !strings.Contains(e.State, "killed") {
			t.Errorf("%+v, %v", e, err)
		}
		if _, err := open.Wait(); err == nil {
			t.Error("a process that was killed has answered")
		}
	}
	call(t, c, Start, "third")
	if e, err := c.Ask(End, nil).Exit(); err != nil || e.State != "exit status 0" {
		t.Errorf("%+v, %v", e, err)
	}
}

// TestIntegrationUnexpectedExit checks that the run is notified when a process exits by itself, and
// receives its error output.
func TestIntegrationUnexpectedExit(t *testing.T) {
	heard := make(chan string, 1)
	c := Local(host("echoes"), func(k Kind, body []byte) error {
		if k == Exited {
			heard <- string(body)
		}
		return nil
	})
	defer c.Close()
	call(t, c, Start, "")
	if _, err := c.Call(quit, nil); err == nil || !strings.Contains(err.Error(), "exit status 7; its error output was:\nthat was it") {
		t.Errorf("%v", err)
	}
	if got := <-heard; !strings.Contains(got, "exit status 7") {
		t.Errorf("%q", got)
	}
}

// TestIntegrationNoMessages checks that a process with malformed output is stopped.
func TestIntegrationNoMessages(t *testing.T) {
	c := Local(host("babbles"), ignore)
	defer c.Close()
	if _, err := c.Call(Start, nil); err == nil || !strings.Contains(err.Error(), "was stopped: malformed control message") {
		t.Errorf("%v", err)
	}
}

// TestRaceHanging checks that a hung process can be killed even if its request queue is full.
func TestRaceHanging(t *testing.T) {
	c := Local(host("hangs"), ignore)
	defer c.Close()
	first := c.Ask(Start, nil)
	for range maxQueuedRequests + 1000 {
		c.Ask(repeat, make([]byte, 1<<10))
	}
	if _, err := c.Ask(Kill, nil).Exit(); err != nil {
		t.Error(err)
	}
	if _, err := first.Wait(); err == nil {
		t.Error("the hung process responded")
	}
}

// A host whose process sends no heartbeats goes silent too, and kills the process as soon as the run
// gives up on it.
func TestIntegrationFrozenProcess(t *testing.T) {
	t.Parallel()
	h, ended, interrupted := host("echoes"), make(chan *Exit, 1), make(chan struct{})
	h.Ended = func(e *Exit) { ended <- e }
	c := Local(h, ignore)
	defer c.Close()
	call(t, c, Start, "first")
	close(interrupted)
	c.SetPatience(Patience{Interrupted: interrupted})
	if _, err := c.Call(nothing, nil); !errors.Is(err, ErrFrozen) {
		t.Errorf("got %v, want ErrFrozen", err)
	}
	if e := <-ended; !strings.Contains(e.State, "killed") {
		t.Errorf("the process ended with %s", e.State)
	}
}

// TestIntegrationAt checks that a scheduled request does not run early or block other requests.
func TestIntegrationAt(t *testing.T) {
	c := Local(host("echoes"), ignore)
	defer c.Close()
	call(t, c, Start, "")
	when := Now() + int64(20*time.Millisecond)
	killed := c.At(when, Kill, nil)
	if got := call(t, c, repeat, "still here"); got != "still here" {
		t.Errorf("%q", got)
	}
	if _, err := killed.Wait(); err != nil || Now() < when {
		t.Errorf("%v, %d ns before its time", err, when-Now())
	}
}

// serve runs s on a loopback port until the test ends, and returns its address.
func serve(t *testing.T, s *Server) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := s.Serve(ctx, l); err != nil {
			t.Error(err)
		}
	}()
	t.Cleanup(func() { cancel(); <-done })
	return l.Addr().String()
}

// TestRaceServer checks that a server serves consecutive runs over TCP, and rejects other
// versions, purposes and protocols with a reason.
func TestRaceServer(t *testing.T) {
	refused := make(chan error, 10)
	h := host("echoes")
	addr := serve(t, &Server{
		Version: "1", Purpose: "replica", Welcome: Welcome{Advertise: "here"},
		Session: func(_ Hello, stream io.ReadWriteCloser) { h.Serve(stream) },
		Refused: func(_ net.Addr, why error) { refused <- why },
	})
	ctx := context.Background()
	for range 2 { // the second begins when the first is over
		c, w, err := Dial(ctx, addr, nil, Hello{Version: "1", Purpose: "replica", Run: "test"}, ignore)
		if err != nil || w.Advertise != "here" {
			t.Fatalf("%+v, %v", w, err)
		}
		if got := call(t, c, Start, "hello"); got != "hello" {
			t.Errorf("%q", got)
		}
		if o, err := c.Offset(); err != nil || o.Error <= 0 || max(o.Ahead, -o.Ahead) > o.Error {
			t.Errorf("the same clock is ahead by %d ns, give or take %d: %v", o.Ahead, o.Error, err)
		}
		c.Close()
	}
	for _, test := range []struct {
		hello Hello
		want  string
	}{
		{Hello{Version: "2", Purpose: "replica"}, "must be the same"},
		{Hello{Version: "1", Purpose: "load"}, "needs a load server"},
	} {
		if _, _, err := Dial(ctx, addr, nil, test.hello, ignore); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v", test.hello, err)
		}
		if why := <-refused; !strings.Contains(why.Error(), test.want) {
			t.Errorf("noted: %v", why)
		}
	}
	for _, version := range []string{"1", fmt.Sprint("1 with control protocol ", Protocol+1)} {
		stream, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		c := NewConn(stream, ignore)
		_, err = c.Call(hello, fmt.Appendf(nil, `{"Version": %q, "Purpose": "replica"}`, version))
		c.Close()
		if err == nil || !strings.Contains(err.Error(), "must be the same build") {
			t.Fatalf("a run with the version %q: got %v, want a refusal", version, err)
		}
		<-refused
	}
	browser, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer browser.Close()
	fmt.Fprint(browser, "GET / HTTP/1.1\r\nHost: consbench\r\n\r\n")
	if why := <-refused; !errors.Is(why, ErrMessage) {
		t.Errorf("a browser: %v", why)
	}
}
