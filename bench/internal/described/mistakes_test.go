package described

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// pipeListener accepts connections in memory, so that a test can simulate time.
type pipeListener struct {
	net.Listener
	conns  chan net.Conn
	closed <-chan struct{}
}

func (l pipeListener) Close() error   { return nil }
func (l pipeListener) Addr() net.Addr { return new(net.TCPAddr) }

func (l pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// A behaviour serves the connections of one node, whose usual requests go to the given handler.
type behaviour func(net.Listener, http.Handler)

func servesHTTP(l net.Listener, h http.Handler) {
	(&http.Server{Handler: h, ErrorLog: log.New(io.Discard, "", 0)}).Serve(l)
}

// answers returns a node that gives the requests with a prefix, such as "GET /kv", to another handler.
func answers(prefix string, other http.HandlerFunc) behaviour {
	return func(l net.Listener, usual http.Handler) {
		servesHTTP(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.Method+" "+r.URL.Path, prefix) {
				other(w, r)
			} else {
				usual.ServeHTTP(w, r)
			}
		}))
	}
}

func withError(status int, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, text, status) }
}

func never(_ http.ResponseWriter, r *http.Request) {
	io.Copy(io.Discard, r.Body)
	<-r.Context().Done()
}

func byClosing(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// eachConnection returns a node that calls serve for each connection, and then closes it.
func eachConnection(serve func(net.Conn)) behaviour {
	return func(l net.Listener, _ http.Handler) {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() {
				defer conn.Close()
				serve(conn)
			}()
		}
	}
}

// simulateStart starts two nodes that share a [store], in simulated time and with the usual limits. A nil behaviour
// stands for a node that does not listen.
func simulateStart(t *testing.T, text string, nodes [2]behaviour, waiting func(*Failure)) ([]*Server, error) {
	addresses := []string{"127.0.0.1:1", "127.0.0.1:2"}
	listeners, shared := map[string]pipeListener{}, store()
	var servers []*Server
	for i, serve := range nodes {
		_, s := mustServer(t, text, at(addresses...), smr.NodeID(i+1))
		servers = append(servers, s)
		if serve != nil {
			l := pipeListener{conns: make(chan net.Conn), closed: t.Context().Done()}
			listeners[addresses[i]] = l
			go serve(l, shared)
		}
	}
	realDial := dial
	t.Cleanup(func() { dial = realDial })
	dial = func(_ context.Context, _, address string) (net.Conn, error) {
		l, listens := listeners[address]
		if !listens {
			return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
		}
		client, server := net.Pipe()
		l.conns <- server
		return client, nil
	}
	d := servers[0].Description
	p := Patience{
		Deadline: time.Now().Add(max(time.Minute, d.StartTimeout)), Mistake: MistakeLimit,
		Attempt: AttemptLimit, Request: 10 * time.Second,
	}
	told := map[string]bool{}
	p.Waiting = func(f *Failure) {
		if f != nil && waiting != nil && !told[f.Error()] {
			told[f.Error()] = true
			waiting(f)
		}
	}
	if err := AwaitStarted(t.Context(), servers, p); err != nil {
		return servers, err
	}
	_, err := d.Try(t.Context(), servers, p)
	return servers, err
}

// TestMistakesShowWithinTenSeconds requires that the first message and the final error name the cause of a mistake.
// A mistake that a slow start resembles must not end the start before its deadline.
func TestMistakesShowWithinTenSeconds(t *testing.T) {
	example := httptest.NewTLSServer(nil)
	example.Close()
	certified := &tls.Config{Certificates: example.TLS.Certificates}
	var (
		usual        = [2]behaviour{servesHTTP, servesHTTP}
		all          = func(b behaviour) [2]behaviour { return [2]behaviour{b, b} }
		follower     = func(b behaviour) [2]behaviour { return [2]behaviour{servesHTTP, b} }
		https        = func(l net.Listener, h http.Handler) { servesHTTP(tls.NewListener(l, certified), h) }
		silentTLS    = eachConnection(func(conn net.Conn) { tls.Server(conn, certified).Handshake() })
		alertingTLS  = eachConnection(func(conn net.Conn) { tls.Server(conn, new(tls.Config)).Handshake() })
		redisServer  = eachConnection(func(conn net.Conn) { conn.Read(make([]byte, 1<<12)); io.WriteString(conn, "-ERR x\r\n") })
		separate     = func(l net.Listener, _ http.Handler) { servesHTTP(l, store()) }
		refusesReads = answers("GET /kv", withError(421, "not the leader"))
		standby      = answers("GET /status", withError(429, "standby"))
	)
	const (
		end, refused = "/create}\n", "/create}\nrefused: [421, 429]"
		leads        = `leads: "leader={name}"`
		waits, ends  = true, false
	)
	for _, c := range []struct {
		name    string
		replace []string // pairs of texts in storeAPI
		nodes   [2]behaviour
		waits   bool
		want    string
	}{
		{"another port", nil, follower(nil), waits, ":2:8: write: n2 does not listen on {client}"},
		{"HTTPS", nil, all(https), ends, ":7:8: setup: n1 expects TLS on {client}"},
		{"TLS without a reply", nil, all(silentTLS), ends, ":7:8: setup: n1 expects TLS on {client}"},
		{"TLS with an alert", nil, all(alertingTLS), ends, ":7:8: setup: n1 expects TLS on {client}"},
		{"TLS for Redis", []string{"http: POST /create", "redis: PING"}, all(silentTLS), ends, "setup: n1 expects TLS"},
		{"another protocol", nil, all(redisServer), waits, "setup: n1 closes the connection, or does not speak HTTP/1.1"},
		{"bad request", nil, all(answers("PUT", withError(400, "no JSON"))), ends, "write: n1 did not acknowledge a write"},
		{"wrong setup", []string{"/create", "/make"}, usual, ends, ":7:8: setup: n1 did not accept the request; correct"},
		{"wrong setup and start-timeout", []string{end, "/make}\nstart-timeout: 3m"}, usual, waits, "setup: n1 did not accept"},
		{"unanswered setup", nil, all(answers("POST", never)), waits, ":7:8: setup: n1 does not answer this request"},
		{"wrong voters", []string{": voter", ": leader"}, usual, waits, ":6:9: joined: n1 lists 1 of the 2 nodes as voters; correct"},
		{"wrong joined", []string{"voters: voter", "ok: member"}, usual, waits, "joined: n1 has not joined the cluster; correct"},
		{"wrong status", []string{"status, leads", "state, leads"}, usual, ends, ":5:9: status: n1 did not tell its status; correct"},
		{"follower's status", []string{"joined:", "#"}, follower(standby), ends, "n2 did not tell its status; correct the request, or if"},
		{"follower's refused status", []string{"joined:", "#", end, refused}, follower(standby), waits, "HTTP statuses under ok"},
		{"no leader", []string{leads, "leads: $.leads"}, usual, waits, ":5:9: status: n1 is in a cluster in which 0 nodes appear to lead"},
		{"two leaders", []string{leads, "leads: 200"}, usual, waits, "2 nodes appear to lead, instead of one; correct the key leads"},
		{"wrong term", []string{leads, leads + ", term: $.term"}, usual, ends, "term finds no number; correct that selector"},
		{"wrong write", []string{`PUT /kv/{key}"`, `PUT /{key}"`}, usual, ends, ":2:8: write: n1 did not acknowledge a write; correct"},
		{"no quorum", nil, all(answers("PUT", never)), waits, ":2:8: write: n1 does not answer this request"},
		{"wrong leader", []string{end, refused}, all(answers("PUT", withError(421, "no"))), waits, "n1 refuses writes; it appears to lead"},
		{"wrong value", []string{`GET /kv/{key}"`, `GET /kv/{key}", value: $.v`}, usual, ends, ":3:7: read: n1 did not return the value"},
		{"wrong absent", []string{`GET /kv/{key}"`, `GET /kv/{key}", absent: 410`}, usual, ends, "not recognized as such; if that reply says so, set absent"},
		{"refused absent", []string{end, end + "refused: 404"}, usual, waits, "refused must not match that reply"},
		{"unlisted refusal", nil, follower(refusesReads), ends, ":3:7: read: n2 neither served nor refused a read; list the reply"},
		{"refusal with 404", nil, follower(answers("GET /kv", withError(404, "no"))), waits, "list its text under refused"},
		{"refusal by closing", nil, follower(answers("GET /kv", byClosing)), waits, "read: n2 closes the connection"},
		{"refusal by silence", nil, follower(answers("GET /kv", never)), waits, "read: n2 does not answer this request"},
		{"refusal without status", []string{"status:", "#", end, refused}, [2]behaviour{refusesReads, servesHTTP}, waits,
			":3:7: read: n1 refuses reads; if only the leader serves them, add status with the key leads"},
		{"separate clusters", nil, follower(separate), waits, "read: n2 has not joined the cluster: it lacks a write"},
		{"insert", []string{`PUT /kv/{key}"`, `PUT /kv/{key}?insert"`}, usual, ends, "as an upsert does"},
		{"wrong mismatch", []string{"412", "409"}, usual, ends, ":4:6: cas: n1 gave a reply to a wrong expected value"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				var messages []string
				tell := func(f *Failure) {
					if messages == nil && time.Since(began) > 10*time.Second {
						t.Errorf("the first message came after %v", time.Since(began))
					}
					if !strings.Contains(f.Error(), c.want) || f.Request == "" || f.Reply == "" {
						t.Errorf("got %v with the request %q and the reply %q, want %q", f, f.Request, f.Reply, c.want)
					}
					messages = append(messages, f.Error())
				}
				_, err := simulateStart(t, strings.NewReplacer(c.replace...).Replace(storeAPI), c.nodes, tell)
				if strings.Contains(c.want, "does not listen") && !strings.Contains(messages[0], "may still be starting") {
					t.Errorf("the warning %q does not allow for a slow start", messages[0])
				}
				f, failed := errors.AsType[*Failure](err)
				if !failed {
					t.Fatalf("the start ended with %v", err)
				}
				tell(f)
				waited := f.Late && time.Since(began) >= time.Minute
				if waited != c.waits || len(messages) > 2 {
					t.Errorf("the start ended after %v with the messages %q", time.Since(began), messages)
				}
			})
		})
	}
}

func TestSlowReplicaIsAwaited(t *testing.T) {
	for copying, want := range map[time.Duration]int{4 * time.Second: 0, 55 * time.Second: 1} {
		synctest.Test(t, func(t *testing.T) {
			began, messages := time.Now(), 0
			replica := func(l net.Listener, usual http.Handler) {
				answers("GET /kv", func(w http.ResponseWriter, r *http.Request) {
					if time.Since(began) < copying {
						http.Error(w, fmt.Sprint("copied for ", time.Since(began)), http.StatusNotFound)
						return
					}
					usual.ServeHTTP(w, r)
				})(l, usual)
			}
			_, err := simulateStart(t, storeAPI, [2]behaviour{servesHTTP, replica}, func(*Failure) { messages++ })
			if err != nil || messages != want {
				t.Errorf("a copy of %v gave %d messages and the error %v, want %d and none", copying, messages, err, want)
			}
		})
	}
}

func TestSlowNodeDoesNotHideTheOthers(t *testing.T) {
	for _, c := range []struct {
		first behaviour
		want  [2]Stage
	}{
		{nil, [2]Stage{Starting, Started}},
		{answers("GET /status", never), [2]Stage{Started, Joined}},
	} {
		synctest.Test(t, func(t *testing.T) {
			servers, _ := simulateStart(t, storeAPI, [2]behaviour{c.first, servesHTTP}, nil)
			if got := [2]Stage{servers[0].Stage(), servers[1].Stage()}; got != c.want {
				t.Errorf("got the stages %v, want %v", got, c.want)
			}
		})
	}
}

func TestHealthEndpointAsStatus(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
		for _, selectors := range []string{"leads: 200", "ok: [200, 429, 503], leads: leader"} {
			for _, refused := range []string{"refused: 421", "refused: [421, 429, 503]"} {
				synctest.Test(t, func(t *testing.T) {
					text := strings.NewReplacer(`leads: "leader={name}"`, selectors, "joined:", "#").Replace(storeAPI) + refused
					standby := func(l net.Listener, _ http.Handler) {
						answers("GET /status", withError(status, "standby"))(l, withError(421, "ask n1"))
					}
					servers, err := simulateStart(t, text, [2]behaviour{servesHTTP, standby}, nil)
					if err != nil {
						t.Fatalf("with %d, %s and %s: %v", status, selectors, refused, err)
					}
					ctx, cancel := context.WithTimeout(t.Context(), time.Second)
					defer cancel()
					if !servers[1].AwaitSuccess(ctx) {
						t.Errorf("with %d, %s and %s: a follower could survive a crash unnoticed", status, selectors, refused)
					}
				})
			}
		}
	}
}
