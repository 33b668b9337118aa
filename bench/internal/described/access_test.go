//go:build unix

package described

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

func TestLoginGoesOnlyWhereItBelongs(t *testing.T) {
	const text = `start: s
ports: [api, sentinel]
tls: {ports: [client, api]}
redis: {user: file, password: "{env.NOT_SET}", ports: client}
write: {redis: "SET {key} {value}"}
read: {redis: "GET {key}"}
status: [{http: GET /, port: api}, {redis: ROLE, port: sentinel}, {redis: ROLE, port: sentinel, password: own}]
`
	l := testLayout("/2")
	s := certificates("").server(t, text, &Access{User: "flag", Password: "word"}, l)
	var got []string
	for _, r := range append([]*request{s.write}, s.status...) {
		got = append(got, fmt.Sprint(r.pool.login.User, ":", r.pool.login.Password, " ", r.pool.login.TLS != nil))
	}
	if want := []string{"flag:word true", ": true", ": false", ":own false"}; !slices.Equal(got, want) {
		t.Errorf("got the logins %q, want %q", got, want)
	}
	if got := slices.Compact(s.exposure.Unencrypted); !slices.Equal(got, []string{l.Listen(1, "sentinel")}) {
		t.Errorf("secrets go without TLS to %q", got)
	}
}

func TestHTTPLogins(t *testing.T) {
	var logins, valid, writes atomic.Int32
	address := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		user, password, _ := r.BasicAuth()
		switch {
		case r.URL.Path == "/login" && string(body) == `bench "a\"b"`:
			valid.Store(logins.Add(1))
			fmt.Fprintf(w, `{"token": "t%d"}`, valid.Load())
		case user == "bench" && password == `a"b`, r.Header.Get("X-Token") == fmt.Sprint("Bearer t", valid.Load()) && user == "":
			writes.Add(1)
		case valid.Load() < 0:
			http.Error(w, "old revision", http.StatusBadRequest)
		default:
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	expect := func(s *Server, want Outcome, wantLogins, wantWrites int32) {
		t.Helper()
		a := s.Do(t.Context(), command.Write, Operands{Key: "1", Value: "2"})
		if a.Outcome != want || logins.Load() != wantLogins || writes.Load() != wantWrites {
			t.Errorf("got outcome %d after %d logins and %d writes: %s", a.Outcome, logins.Load(), writes.Load(), a.Text())
		}
	}
	const login = `http: {user: bench, password: 'a"b'`
	_, basic := mustServer(t, minimal+login+"}", at(address), 1)
	expect(basic, Done, 0, 1)
	_, s := mustServer(t, minimal+login+`,
  login: {http: POST /login, body: "{user} {password:json}", token: $.token, expired: old revision,
    header: "X-Token: Bearer {token}"}}`, at(address), 1)
	expect(s, Done, 1, 2)
	s.Disconnect()
	expect(s, Done, 1, 3)
	valid.Store(0) // The token expires.
	expect(s, Refused, 1, 3)
	expect(s, Done, 2, 4)
	valid.Store(-1) // The server rejects it with another status.
	expect(s, Refused, 2, 4)
	expect(s, Done, 3, 5)
}

func TestVariablesStaySecret(t *testing.T) {
	const value = `hunter's "2"/+`
	t.Setenv("WORD", value)
	var received atomic.Value
	address := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		received.Store(r.URL.Query().Get("q"))
		http.Error(w, "x"+r.URL.RawQuery+string(body)+r.Header.Get("Authorization"), http.StatusInternalServerError)
	})
	_, s := mustServer(t, `start: s -p{env.WORD}
files: {s.conf: "word {env.WORD}"}
commands: {show: "echo {env.WORD}"}
http: {user: bench, password: "{env.WORD}"}
write: {http: "PUT /{key}?q={env.WORD}", body: "{value} {env.WORD:base64} {env.WORD:json} "}
read: {http: "GET /{key}"}`, at(address), 1)
	a := s.Do(t.Context(), command.Write, Operands{Key: "1", Value: "2"})
	if received.Load() != value || s.Files["s.conf"] != "word "+value || !strings.Contains(s.Start[0], "hunter") {
		t.Errorf("the server got %q, the file %q and the command %q", received.Load(), s.Files, s.Start)
	}
	f, shown := s.failure(&a, "failed"), s.Unexpanded()
	got := []string{f.Request, f.Reply, shown.Start[0], shown.Files["s.conf"], s.Redact("+ " + s.Start[0])}
	want := []string{
		"PUT http://" + address + "/1?q={env.WORD} 2 {env.WORD:base64} {env.WORD:json} ", "HTTP 500 xq=***2 *** *** Basic ***",
		"s -p{env.WORD}", "word {env.WORD}", "+ s -p***",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%q, want\n%q", got, want)
	}
	show, err := s.Command(t.Context(), "show", 1)
	if err == nil {
		_, err = show.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, output := show.Wait(); show.Text != "echo {env.WORD}" || output != "***" {
		t.Errorf("the command %q printed %q", show.Text, output)
	}
	_, err = parse("s.yaml", []byte(minimal+"join: s {env.NOT_SET}"))
	if err == nil || !strings.Contains(err.Error(), "s.yaml:4:9: join: {env.NOT_SET}: the environment variable NOT_SET is not set") {
		t.Errorf("a missing variable gives the error %v", err)
	}
}

func TestOwnNamesComeBeforeNewPlaceholders(t *testing.T) {
	t.Setenv("port", "wrong")
	t.Setenv("name", "wrong")
	for text, want := range map[string]string{
		"ports: env\nrestart: s {env.port}":                   "s 301",
		"witnesses: {env: {start: w}}\nrestart: s {env.name}": "s n4",
		"lists: {env: '{id}'}\nrestart: s {env} {env.name}":   "s 1,2,3 wrong",
	} {
		if _, s := mustServer(t, minimal+text, testLayout("/2"), 1); s.Restart[0] != want {
			t.Errorf("%s: got %q, want %q", text, s.Restart[0], want)
		}
	}
}
