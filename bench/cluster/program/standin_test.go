//go:build long && unix

package program_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

const standInDescription = `
start-timeout: 5s
write: {http: "PUT /{run_id}/{key}/{value}"}
read: {http: "GET /{run_id}/{key}"}
cleanup: {http: "DELETE /{run_id}"}
refused: 503
identity: {http: GET /identity, id: .+}
status: {http: GET /status, leads: $.leads, term: $.term, applied: $.applied}
`

// standIn is a running cluster with a primary, which copies each write to the nodes that do not lead. Its script is driven
// by the number of writes, so that a busy machine changes no outcome.
type standIn struct {
	mu     sync.Mutex
	n1, n2 *standInNode
	writes int            // of the clients, so far
	script map[int]func() // by the number of the write before which it is called
	atEnd  func()         // is called before the write that follows the load; it may be nil
	held   int            // the requests that a node holds without an answer
	onHeld func()         // is called when a further one arrives; it may be nil

	// demoted has the clients' addresses of the connections that refuse writes, as at a former primary behind a proxy.
	demoted     map[string]bool
	connections map[string]bool // the same of all that have carried a write
	onDemoted   trouble         // replaces the refusal, unless it is healthy

	identity func() string // of the server behind a single address; it may be nil

	events  []bench.Event
	seconds []bench.Second
}

type standInNode struct {
	leads   bool
	term    int
	values  map[string]string
	trouble trouble
	isDown  func() bool // is asked for each request; it may be nil
}

// trouble is what a node does with the requests of clients instead of serving them.
type trouble int

const (
	healthy trouble = iota
	rejects         // with an error that the description does not list
	hangsUp         // as a proxy does whose server is down
	holds           // as a follower does that forwards them to a dead leader
)

func newStandIn() *standIn {
	return &standIn{
		n1: &standInNode{leads: true, values: map[string]string{}}, n2: &standInNode{values: map[string]string{}},
		connections: map[string]bool{},
	}
}

// demote makes n1 a copy of n2.
func (s *standIn) demote() { s.n1.leads, s.n1.values = false, maps.Clone(s.n2.values) }

// Event implements [bench.Follower].
func (s *standIn) Event(e bench.Event) { s.events = append(s.events, e) }

// Second implements [bench.Follower].
func (s *standIn) Second(second bench.Second) { s.seconds = append(s.seconds, second) }

// serve returns the handler of a node.
func (s *standIn) serve(n *standInNode) http.Handler {
	routes := http.NewServeMux()
	handle := func(pattern string, answer http.HandlerFunc) {
		routes.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if n.isDown != nil && n.isDown() {
				panic(http.ErrAbortHandler)
			}
			answer(w, r)
		})
	}
	handle("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"leads": %t, "term": %d, "applied": %d}`, n.leads, n.term, len(n.values))
	})
	handle("GET /identity", func(w http.ResponseWriter, _ *http.Request) {
		if s.identity != nil {
			fmt.Fprint(w, s.identity())
		}
	})
	handle("PUT /{run}/{key}/{value}", func(w http.ResponseWriter, r *http.Request) {
		s.advance(r.PathValue("key"))
		if !s.admits(n, w, r) {
			return
		}
		for _, to := range []*standInNode{s.n1, s.n2} {
			if to == n || !to.leads {
				to.values[r.PathValue("key")] = r.PathValue("value")
			}
		}
	})
	handle("GET /{run}/{key}", func(w http.ResponseWriter, r *http.Request) {
		value, exists := n.values[r.PathValue("key")]
		switch {
		case !n.leads:
			w.WriteHeader(http.StatusServiceUnavailable)
		case exists:
			fmt.Fprint(w, value)
		default:
			http.NotFound(w, r)
		}
	})
	handle("DELETE /{run}", func(http.ResponseWriter, *http.Request) {
		clear(s.n1.values)
		clear(s.n2.values)
	})
	return routes
}

// advance counts a write, and plays the step of the script that precedes it.
func (s *standIn) advance(key string) {
	if key == "0" && s.writes > 0 && s.atEnd != nil {
		s.atEnd()
	}
	if isOfTrial := len(key) == 10; key == "0" || isOfTrial {
		return
	}
	s.writes++
	if step := s.script[s.writes]; step != nil {
		step()
	}
}

// admits reports whether n serves a write, and otherwise answers it. The caller holds the lock.
func (s *standIn) admits(n *standInNode, w http.ResponseWriter, r *http.Request) bool {
	s.connections[r.RemoteAddr] = true
	switch {
	case s.demoted[r.RemoteAddr] && s.onDemoted == hangsUp:
		panic(http.ErrAbortHandler)
	case s.demoted[r.RemoteAddr]:
		w.WriteHeader(http.StatusServiceUnavailable)
	case n.trouble == rejects:
		w.WriteHeader(http.StatusInsufficientStorage)
	case n.trouble == hangsUp:
		panic(http.ErrAbortHandler)
	case n.trouble == holds:
		s.held++
		s.onHeld()
		s.mu.Unlock()
		<-r.Context().Done()
		s.mu.Lock()
	case !n.leads:
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		return true
	}
	return false
}

// noTimeout is the setting of a run whose user states no request timeout.
const noTimeout = "timeout="

// drill runs a load of 50 writes per second on the first nodes of s. The timeout is too long for a busy machine to reach.
func (s *standIn) drill(t *testing.T, nodes int, settings ...string) *result.Run {
	t.Helper()
	var addresses []string
	for _, n := range []*standInNode{s.n1, s.n2}[:nodes] {
		server := httptest.NewServer(s.serve(n))
		t.Cleanup(server.Close)
		addresses = append(addresses, server.Listener.Addr().String())
	}
	dir := t.TempDir()
	path := filepath.Join(dir, "server.yaml")
	if err := os.WriteFile(path, []byte(standInDescription), 0o600); err != nil {
		t.Fatal(err)
	}
	in, known := config.NewInput(config.RunSettings), []smr.Protocol{smr.Exec(config.Described(path))}
	known[0].Endpoints = addresses
	usual := []string{
		"exec=" + config.Described(path), "endpoints=" + strings.Join(addresses, ","), "rate=50/s", "arrival=constant",
		"read-ratio=0%", "warmup=0s", "duration=4s", "timeout=30s",
	}
	for _, setting := range append(usual, settings...) {
		name, value, _ := strings.Cut(setting, "=")
		if name == "timeout" && slices.Contains(settings, noTimeout) {
			continue
		}
		in.AssignFlag(name, value)
	}
	cfg, err := in.Config(known)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Evidence = filepath.Join(dir, "evidence")
	file, err := bench.Options{Follower: s}.Run(t.Context(), cfg, known, nil)
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}
