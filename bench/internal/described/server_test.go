package described

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
)

// at returns a layout in which node i+1 has only the address addresses[i].
func at(addresses ...string) *Layout {
	address := func(id smr.NodeID, _ string) string { return addresses[id-1] }
	l := &Layout{Dirs: make([]string, len(addresses)), First: 1, Listen: address, Advertised: address}
	for i := range addresses {
		l.Members = append(l.Members, smr.NodeID(i+1))
	}
	return l
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func serve(t *testing.T, handler http.HandlerFunc) (address string) {
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// echo answers with the status in the key, and the value as its body.
func echo(w http.ResponseWriter, r *http.Request) {
	status, _ := strconv.Atoi(r.URL.Path[1:4])
	w.Header().Set("Location", "/200")
	w.WriteHeader(status)
	io.WriteString(w, r.URL.Path[4:])
}

func TestOutcomes(t *testing.T) {
	const plain = `{start: s, refused: [307, busy], read: {http: "GET /{key}"}, write: {http: "PUT /{key}", body: "{value}"}}`
	const strict = `{start: s, refused: busy,
read: {http: "GET /{key}", value: "$.v[1].x", decode: base64, absent: $.v},
write: {http: "PUT /{key}", body: "{value}", ok: ^done},
cas: {http: "PUT /{key}", body: "{value}{expected}", ok: $.won, mismatch: [412, $.now], absent: 404}}`
	const redirecting = `{start: s, read: {http: "GET /{key}", ok: [200, 404]},
write: {http: "PUT /{key}", body: "{value}", ok: [303, ^done]},
cas: {http: "PUT /{key}", body: "{value}{expected}", ok: [200, 412], mismatch: 412}}`
	address := serve(t, echo)
	for _, c := range []struct {
		text  string
		op    command.Op
		reply string
		want  Outcome
		value string
	}{
		{plain, command.Write, "204", Done, ""},
		{plain, command.Write, "404", Unknown, ""},
		{plain, command.Write, "500", Unknown, ""},
		{plain, command.Write, "302", Unknown, ""},
		{plain, command.Write, "307", Refused, ""},
		{plain, command.Write, "200busy", Refused, ""},
		{plain, command.Read, "200 7a\n", Done, "7a"},
		{plain, command.Read, "404", Absent, ""},
		{plain, command.Read, "404busy", Refused, ""},
		{strict, command.Write, "200Error: locked", Unknown, ""},
		{strict, command.Write, "500done", Unknown, ""},
		{strict, command.Write, "200done, busy", Done, "done, busy"},
		{strict, command.Read, `200{"v":[0,{"x":"N2E="}]}`, Done, "7a"},
		{strict, command.Read, `200{"v":[0,{"x":"N2E\u003d"}]}`, Done, "7a"},
		{strict, command.Read, `200{"v":[0,{"x":"7a!"}]}`, Done, "7a!"},
		{strict, command.Read, `200{"v":[0,{"x":null}]}`, Absent, ""},
		{strict, command.Read, "404", Unknown, ""},
		{strict, command.CompareAndSwap, `200{"won":true,"now":1}`, Done, `{"won":true,"now":1}`},
		{strict, command.CompareAndSwap, `200{"won":false,"now":1}`, Mismatch, ""},
		{strict, command.CompareAndSwap, "412", Mismatch, ""},
		{strict, command.CompareAndSwap, "404", Absent, ""},
		{redirecting, command.Write, "303", Done, ""},
		{redirecting, command.Write, "302", Unknown, ""},
		{redirecting, command.Write, "500done", Unknown, ""},
		{redirecting, command.Read, "404", Absent, ""},
		{redirecting, command.CompareAndSwap, "412", Mismatch, ""},
	} {
		_, s := mustServer(t, c.text, at(address), 1)
		if a := s.Do(t.Context(), c.op, Operands{Key: c.reply}); a.Outcome != c.want || string(a.Value) != c.value {
			t.Errorf("%v with the reply %q: got outcome %d and %q, want %d and %q", c.op, c.reply, a.Outcome, a.Value, c.want, c.value)
		}
	}
}

// The pool of net/http would repeat this GET, because its connection has been used before.
func TestRequestIsSentOnce(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 2 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer server.Close()
	_, s := mustServer(t, strings.Replace(minimal, `"PUT /{key}", body: "{value}"`, `"GET /{key}/{value}"`, 1),
		at(server.Listener.Addr().String()), 1)
	for i, want := range []Outcome{Done, Unknown, Done} {
		if a := s.Do(t.Context(), command.Write, Operands{Key: "1", Value: "2"}); a.Outcome != want || int(requests.Load()) != i+1 {
			t.Fatalf("write %d: outcome %d after %d requests, want %d", i+1, a.Outcome, requests.Load(), want)
		}
	}
}

// serveRedis answers the commands of one connection with the given replies, and returns what it has received.
func serveRedis(t *testing.T, replies ...string) (address string, received <-chan string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	commands := make(chan string, len(replies))
	go func() {
		conn, err := listener.Accept()
		listener.Close()
		if err != nil {
			return
		}
		defer conn.Close()
		lines := bufio.NewScanner(conn)
		for _, reply := range replies {
			lines.Scan()
			count, _ := strconv.Atoi(strings.TrimPrefix(lines.Text(), "*"))
			var arguments []string
			for range count {
				lines.Scan() // This is the length.
				lines.Scan()
				arguments = append(arguments, lines.Text())
			}
			commands <- strings.Join(arguments, "|")
			io.WriteString(conn, reply)
		}
	}()
	return listener.Addr().String(), commands
}

func TestRedis(t *testing.T) {
	address, received := serveRedis(t, "+OK\r\n", "-READONLY x\r\n", "-ERR y\r\n", "$2\r\n7a\r\n", "$-1\r\n",
		"*3\r\n$6\r\nmaster\r\n:42\r\n*1\r\n+x\r\n", "")
	_, s := mustServer(t, `{start: s, refused: ^READONLY, write: {redis: "SET k{key} {value}"}, read: {redis: [GET, "a {key}"]},
status: {redis: ROLE, leads: ^master, applied: '\n(\d+)\nx'}}`, at(address), 1)
	if s.status[0].pool == s.read.pool {
		t.Error("the status has no connection of its own")
	}
	s.status[0].pool = s.read.pool // This server accepts only one connection.
	expect := func(op command.Op, want Outcome, text string) {
		t.Helper()
		if a := s.Do(t.Context(), op, Operands{Key: "1", Value: "7a"}); a.Outcome != want || !strings.HasPrefix(a.Text(), text) {
			t.Errorf("%v: got outcome %d and %q, want %d and %q", op, a.Outcome, a.Text(), want, text)
		}
	}
	expect(command.Write, Done, "OK")
	expect(command.Write, Refused, "READONLY x")
	expect(command.Write, Unknown, "ERR y")
	expect(command.Read, Done, "7a")
	expect(command.Read, Absent, "(nil)")
	if status, err := s.Status(t.Context()); status != (Status{Leads: true, Applied: 42}) || err != nil {
		t.Errorf("got the status %+v and the error %v", status, err)
	}
	expect(command.Write, Unknown, "no reply")
	expect(command.Write, Refused, "no reply: cannot connect")
	for _, want := range []string{"SET|k1|7a", "SET|k1|7a", "SET|k1|7a", "GET|a 1"} {
		if got := <-received; got != want {
			t.Errorf("the server got %q, want %q", got, want)
		}
	}
}

func TestStatusFromCommands(t *testing.T) {
	if !child.HasJobControl {
		t.Skip("it needs a Unix shell")
	}
	const named = `status: {command: 'echo noise >&2; echo 2 {id} 7', leader: '^\d', id: ' (\d)', term: '\d$'}`
	for id, want := range map[smr.NodeID]Status{1: {Term: 7}, 2: {Leads: true, Term: 7}} {
		_, s := mustServer(t, minimal+named, testLayout("/2"), id)
		if got, err := s.Status(t.Context()); got != want || err != nil {
			t.Errorf("%v has the status %+v (%v), want %+v", id, got, err, want)
		}
	}
	for text, want := range map[string]string{
		`{command: 'echo why >&2; false'}`:      "did not tell its status; .* status 0 at followers too: why$",
		`{command: echo x, applied: '\d'}`:      "applied finds no number; .*: x$",
		`{command: echo x, leader: y, id: 'y'}`: "id finds nothing; .*: x$",
	} {
		_, s := mustServer(t, minimal+"status: "+text, testLayout("/2"), 1)
		_, err := s.Status(t.Context())
		if f, ok := errors.AsType[*Failure](err); !ok || !regexp.MustCompile(want).MatchString(f.What+": "+f.Reply) {
			t.Errorf("%s: got the error %v, want %q", text, err, want)
		}
	}
}

// storeAPI is a description of [store]. Its requests are on the lines 2 to 7.
const storeAPI = `start: s
write: {http: "PUT /kv/{key}", body: "{value}"}
read: {http: "GET /kv/{key}"}
cas: {http: "PUT /kv/{key}?if={expected}", body: "{value}", mismatch: 412}
status: {http: GET /status, leads: "leader={name}"}
joined: {http: GET /status, voters: voter}
setup: {http: POST /create}
`

// store returns the handler of a key-value store that works once it has been set up.
func store() http.HandlerFunc {
	var mu sync.Mutex
	var values map[string]string
	return func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		body, _ := io.ReadAll(r.Body)
		value, found := values[r.URL.Path]
		switch expected := r.URL.Query().Get("if"); {
		case r.URL.Path == "/create":
			values = map[string]string{}
		case r.URL.Path == "/status":
			fmt.Fprint(w, "leader=n1 voter voter")
		case !strings.HasPrefix(r.URL.Path, "/kv/") || r.Method == http.MethodGet && !found:
			http.NotFound(w, r)
		case r.Method == http.MethodGet:
			fmt.Fprint(w, value)
		case found && r.URL.Query().Has("insert"):
			w.WriteHeader(http.StatusConflict)
		case found && r.URL.Query().Has("ignore"):
		case expected != "" && expected != value:
			w.WriteHeader(http.StatusPreconditionFailed)
		default:
			values[r.URL.Path] = string(body)
		}
	}
}

// once returns the patience with which each step gets one attempt.
func once() Patience {
	return Patience{Deadline: time.Now(), Attempt: time.Minute, Request: time.Minute}
}

func TestTrial(t *testing.T) {
	for _, c := range []struct{ old, with, want string }{
		{"", "", ""},
		{"PUT /kv/{key}\"", "PUT /vk/{key}\"", "s.yaml:2:8: write: n1 did not acknowledge a write"},
		{`GET /kv/{key}"`, `GET /kv/{key}", value: '\d'`, "s.yaml:3:7: read: n1 did not return the value"},
		{`GET /kv/{key}"`, `GET /kv/{key}", absent: 410`, "read: n1 gave a reply for a key without a value"},
		{`PUT /kv/{key}"`, `PUT /kv/{key}?insert"`, "s.yaml:2:8: write: n1 did not acknowledge the second write of a key"},
		{`PUT /kv/{key}"`, `PUT /kv/{key}?ignore"`, "s.yaml:2:8: write: n1 did not return the value 2trialBB of the second write"},
		{"start: s", "start: s\nrefused: 404", "read: n1 refused to read a key without a value"},
		{"leader={name}", "nobody", "0 nodes appear to lead, instead of one; correct the key leads or leader, or remove it"},
		{"?if=", "?fi=", "s.yaml:4:6: cas: n1 gave a reply to a wrong expected value"},
		{"?if=", "?if=x", "cas: n1 did not acknowledge a compare-and-set"},
		{"leader={name}", "leader", "s.yaml:5:9: status: n1 is in a cluster in which 2 nodes appear to lead"},
		{"voters: voter", "voters: leader", "s.yaml:6:9: joined: n1 lists 1 of the 2 nodes as voters"},
		{"voters: voter", "ok: member", "joined: n1 has not joined the cluster"},
		{"/create", "/make", "s.yaml:7:8: setup: n1 did not accept the request"},
		{"start: s", "start: apart", "read: n2 has not joined the cluster: it lacks a write that n1 has acknowledged"},
	} {
		addresses := []string{serve(t, store()), serve(t, store())}
		if c.with != "start: apart" {
			addresses[1] = addresses[0]
		}
		text := strings.Replace(storeAPI, c.old, c.with, 1)
		d, first := mustServer(t, text, at(addresses...), 1)
		_, second := mustServer(t, text, at(addresses...), 2)
		found, err := d.Try(t.Context(), []*Server{first, second}, once())
		f, failed := errors.AsType[*Failure](err)
		switch {
		case c.want == "" && err == nil && !found.OnlyLeaderReads:
		case !failed || c.want == "" || !strings.Contains(f.Error(), c.want):
			t.Errorf("with %s: got the error %v, want %q", c.with, err, c.want)
		case !strings.Contains(f.Request, " http://127.0.0.1:") || !strings.HasPrefix(f.Reply, "HTTP "):
			t.Errorf("with %s: the failure has the request %q and the reply %q", c.with, f.Request, f.Reply)
		}
	}
}

func TestTrialWithAFollowerThatRefuses(t *testing.T) {
	layout := at(serve(t, store()), serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(421) }))
	for refused, want := range map[string]string{"refused: 421": "", "": "n2 neither served nor refused a read"} {
		text := strings.NewReplacer("status:", "#", "joined:", "#").Replace(storeAPI) + refused
		d, leader := mustServer(t, text, layout, 1)
		_, follower := mustServer(t, text, layout, 2)
		found, err := d.Try(t.Context(), []*Server{leader, follower}, once())
		if found.OnlyLeaderReads != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("with %q: got %v and the error %v, want %q", refused, found, err, want)
		}
	}
}
