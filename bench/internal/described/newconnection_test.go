package described

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// runningRedis returns a running server that gives the same reply to every command. login precedes its address.
func runningRedis(t *testing.T, login, reply string) *Server {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	answer := func(socket net.Conn) {
		defer socket.Close()
		conn := redis.NewConn(socket, 0, 0) // A command has the format of a reply.
		for _, err := conn.Receive(); err == nil; _, err = conn.Receive() {
			io.WriteString(socket, reply+"\r\n")
		}
	}
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			go answer(socket)
		}
	}()
	endpoints, err := ParseEndpoints([]string{"redis://" + login + listener.Addr().String()})
	must(t, err)
	d, err := LoadRunning("redis", endpoints, Access{})
	must(t, err)
	layout := NewVisit(endpoints, 1000).Layout()
	s, err := d.Server(&layout, 1)
	must(t, err)
	t.Cleanup(s.Disconnect)
	return s
}

func TestOnlyARejectedLoginStopsTheProbe(t *testing.T) {
	const full = "-ERR max number of clients reached"
	for _, tc := range []struct {
		login, reply string
		want         Admission
	}{
		{"", "$-1", Admitted},
		{"", full, NotAdmitted},
		{"app:password1@", full, NotAdmitted},
		{"app:password1@", "-WRONGPASS invalid username-password pair", LoginRejected},
	} {
		if got := runningRedis(t, tc.login, tc.reply).TryNewConnection(t.Context()); got.Admission != tc.want {
			t.Errorf("%+v: got %+v", tc, got)
		}
	}
}

func TestANewConnectionNeedsItsLookUp(t *testing.T) {
	s := runningRedis(t, "", "$-1")
	read := func() Outcome { return s.Do(t.Context(), command.Read, trialOperands(0)).Outcome }
	inUse, err := s.read.pool.open(t.Context())
	must(t, err)
	endRequest := sync.OnceFunc(func() { s.read.pool.put(inUse) })
	s.LookUpBeforeConnecting(func(context.Context) error {
		endRequest()
		return errors.New("no primary")
	})
	if got := read(); got != Absent {
		t.Errorf("a read that could wait for an open connection has the outcome %d", got)
	}
	s.Disconnect()
	if got := read(); got != Refused {
		t.Errorf("a read without an open connection has the outcome %d", got)
	}
	s.Reconnect()
	if got := read(); got != Absent {
		t.Errorf("a read of the final checks has the outcome %d", got)
	}
}

func TestAFailureShowsItsRequestOnlyIfThatMatters(t *testing.T) {
	for _, tc := range []struct {
		login, reply string
		showsRequest bool
	}{
		{"app:password1@", "-WRONGPASS invalid username-password pair", false},
		{"", "-NOAUTH Authentication required.", false},
		{"", "-NOPERM this user has no permissions to run the 'eval' command", true},
	} {
		s := runningRedis(t, tc.login, tc.reply)
		patience := Patience{Deadline: time.Now(), Attempt: time.Minute, Request: time.Minute}
		_, err := s.Description.Try(t.Context(), []*Server{s}, patience)
		if f, ok := errors.AsType[*Failure](err); !ok || (f.Request != "") != tc.showsRequest {
			t.Errorf("%+v: the start ended with %#v", tc, err)
		}
	}
}
