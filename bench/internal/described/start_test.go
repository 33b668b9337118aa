//go:build unix

package described

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gomodule/redigo/redis"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// try runs the trial of a description at the given addresses.
func try(t *testing.T, text string, p Patience, addresses ...string) *Failure {
	t.Helper()
	var servers []*Server
	for i := range addresses {
		_, s := mustServer(t, text, at(addresses...), smr.NodeID(i+1))
		servers = append(servers, s)
	}
	_, err := servers[0].Description.Try(t.Context(), servers, p)
	f, isFailure := errors.AsType[*Failure](err)
	if err != nil && !isFailure {
		t.Fatal(err)
	}
	return f
}

func wantFailure(t *testing.T, f *Failure, want string) {
	t.Helper()
	if f == nil || !strings.Contains(f.Error(), want) {
		t.Fatalf("got the failure %v, want %q", f, want)
	}
}

func TestSetupIsNotLimitedLikeAnAttempt(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	_, s := mustServer(t, minimal+"setup: {command: 'echo began >>"+log+"; sleep 0.05'}", testLayout("/2"), 1)
	p := Patience{Deadline: time.Now().Add(time.Minute), Attempt: time.Nanosecond, Request: time.Minute}
	err := (&trial{Description: s.Description, servers: []*Server{s}}).setUp(t.Context(), 0, p)
	if text, _ := os.ReadFile(log); err != nil || string(text) != "began\n" {
		t.Errorf("got the error %v, and the command logged %q", err, text)
	}
}

func TestStartTimeoutAppliesToSetupCommands(t *testing.T) {
	const setup = "setup: {command: sleep 0.2}\n"
	p := Patience{Request: time.Millisecond}
	_, s := mustServer(t, minimal+setup, testLayout("/2"), 1)
	if f := s.sendSetup(t.Context(), 0, p); f == nil || !strings.Contains(f.Reply, "consbench killed the command") {
		t.Errorf("got the failure %+v without start-timeout", f)
	}
	_, s = mustServer(t, minimal+setup+"start-timeout: 1m", testLayout("/2"), 1)
	if f := s.sendSetup(t.Context(), 0, p); f != nil {
		t.Errorf("got the failure %+v with start-timeout", f)
	}
}

func TestSetupShowsEarlierReplies(t *testing.T) {
	made := filepath.Join(t.TempDir(), "made")
	text := minimal + fmt.Sprintf("setup: {command: 'if [ -e %[1]s ]; then echo not empty; else touch %[1]s; echo the cause; fi; false'}", made)
	_, s := mustServer(t, text, testLayout("/2"), 1)
	synctest.Test(t, func(t *testing.T) { // Time passes only between the attempts.
		p := Patience{Mistake: attemptPause, Request: time.Hour}
		err := (&trial{Description: s.Description, servers: []*Server{s}}).setUp(t.Context(), 0, p)
		f, _ := errors.AsType[*Failure](err)
		if f == nil || f.Reply != "not empty" || len(f.Earlier) != 1 || f.Earlier[0].Reply != "the cause" {
			t.Errorf("got the failure %+v", f)
		}
	})
}

func TestSetupFindsTheLeader(t *testing.T) {
	for _, status := range []string{"status:", "#"} {
		handler := store()
		follower := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/create" {
				http.Error(w, "not leader", http.StatusBadRequest)
				return
			}
			handler(w, r)
		})
		text := strings.NewReplacer("status:", status, `"leader={name}"`, `"leader=n1 {name}|^$"`).Replace(storeAPI)
		leader := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/status" {
				io.WriteString(w, "leader=n1 n2 voter voter")
				return
			}
			handler(w, r)
		})
		if f := try(t, text, once(), follower, leader); f != nil {
			t.Errorf("with %q: got the failure %v", status, f)
		}
	}
}

func TestSlowStepGetsMoreTime(t *testing.T) {
	for takes, wantLate := range map[time.Duration]bool{5 * time.Second: false, 11 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			p := Patience{Deadline: began.Add(90 * time.Second), Attempt: AttemptLimit, Request: 10 * time.Second}
			err := p.repeat(t.Context(), func(ctx context.Context) error {
				select {
				case <-time.After(takes):
					return nil
				case <-ctx.Done():
					return &Failure{Passing: true}
				}
			})
			f, failed := errors.AsType[*Failure](err)
			endsInTime := time.Since(began) >= 90*time.Second && time.Since(began) <= 90*time.Second+AttemptLimit
			if failed != wantLate || failed && !(f.Late && endsInTime) {
				t.Errorf("a step of %v ended after %v with %+v", takes, time.Since(began), f)
			}
		})
	}
}

// Such a connection would block a server that waits for its first bytes before it accepts the next.
func TestNoSilentConnectionStaysOpen(t *testing.T) {
	listener := listen(t)
	_, s := mustServer(t, minimal, at(listener.Addr().String()), 1)
	if err := s.AwaitListening(t.Context(), once()); err != nil {
		t.Fatal(err)
	}
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := conn.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("the server's read returned %v, want the end of the connection", err)
	}
}

const redisAPI = `start: s
write: {redis: "SET {key} {value}"}
read: {redis: "GET {key}"}
`

// redisStore is a Redis server that replies MOVED for the keys that end with one of the characters in foreign.
type redisStore struct {
	foreign string

	mu     sync.Mutex
	values map[string]string
	conns  []net.Conn
}

func (s *redisStore) serve(t *testing.T) (address string) {
	listener := listen(t)
	s.values = map[string]string{}
	t.Cleanup(s.closeConnections)
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			s.mu.Lock()
			s.conns = append(s.conns, socket)
			s.mu.Unlock()
			go func() {
				conn := redis.NewConn(socket, 0, 0) // A command has the format of a reply.
				for words, err := redis.Strings(conn.Receive()); err == nil; words, err = redis.Strings(conn.Receive()) {
					io.WriteString(socket, s.reply(words)+"\r\n")
				}
			}()
		}
	}()
	return listener.Addr().String()
}

func (s *redisStore) reply(words []string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := words[1]
	value, found := s.values[key]
	switch {
	case strings.ContainsAny(key[len(key)-1:], s.foreign):
		return "-MOVED 42 127.0.0.1:1"
	case words[0] == "SET":
		s.values[key] = words[2]
		return "+OK"
	case found:
		return "+" + value
	}
	return "$-1"
}

func (s *redisStore) closeConnections() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, conn := range s.conns {
		conn.Close()
	}
}

func TestShardsAreNamed(t *testing.T) {
	for _, foreign := range []string{"0", "3"} {
		for _, refused := range []string{"", "refused: ^MOVED"} {
			f := try(t, redisAPI+refused, once(), (&redisStore{foreign: foreign}).serve(t))
			if wantFailure(t, f, "the cluster has several shards"); f.Passing {
				t.Errorf("the trial would wait for %v to pass", f)
			}
		}
	}
}

func TestDataOfAnEarlierRunIsFound(t *testing.T) {
	address := new(redisStore).serve(t)
	if f := try(t, redisAPI, once(), address); f != nil {
		t.Fatal(f)
	}
	_, s := mustServer(t, redisAPI, at(address), 1)
	s.Do(t.Context(), command.Write, Operands{Key: "0", Value: "2a"}) // Each run begins with this key.
	wantFailure(t, try(t, redisAPI, once(), address), "n1 has data from an earlier run; the server config does not use {dir}")
	wantFailure(t, try(t, redisAPI+"restart: s {dir}", once(), address), "make it keep all its data in {dir}")
}
