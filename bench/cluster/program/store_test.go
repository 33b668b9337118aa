//go:build unix

package program_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// The delays of a [store] with the trait "slow".
const (
	writeTick = 50 * time.Millisecond // writes are answered at the next multiple
	readDelay = 7 * time.Millisecond
)

// storeMessage is a line to or from a [store].
type storeMessage struct {
	Src  string        `json:"src"`
	Dest string        `json:"dest"`
	Now  time.Duration `json:"now,omitempty"`
	Body storeBody     `json:"body"`
}

type storeBody struct {
	Type       string          `json:"type"`
	MsgID      int             `json:"msg_id,omitempty"`
	InReplyTo  int             `json:"in_reply_to,omitempty"`
	Key        int             `json:"key,omitempty"`
	Value      json.RawMessage `json:"value,omitempty"`
	From       json.RawMessage `json:"from,omitempty"`
	To         json.RawMessage `json:"to,omitempty"`
	Code       int             `json:"code,omitempty"`
	Client     string          `json:"client,omitempty"` // of a forwarded request
	NodeIDs    []string        `json:"node_ids,omitempty"`
	Extensions []string        `json:"extensions,omitempty"`
	Role       string          `json:"role,omitempty"`
	Term       int             `json:"term,omitempty"`
	Wake       time.Duration   `json:"wake,omitempty"`
}

// store is a node in simulated time with known delays. Its leader, n1, copies writes to the followers and does not
// wait for them. Traits are as in [serve]. With the trait log=PATH, n1 lists the requests of clients that it serves.
type store struct {
	traits    []string
	id        string
	nodes     []string
	now       time.Duration
	values    map[int]json.RawMessage
	counts    map[string]int // the requests of clients, by type
	queue     []storeMessage // each is printed at its Now
	busyUntil time.Duration  // a write is open until then
	log       *os.File
}

// storeNode returns the command that starts a [store].
func storeNode(traits string) string {
	return config.Quote(os.Args[0]) + " store +simulation " + traits
}

// simulateStore runs a [store], and requires a verdict.
func simulateStore(t *testing.T, traits, verdict string, settings ...string) *result.Run {
	t.Helper()
	common := []string{"network=sim", "delay=1ms", "rate=100/s", "warmup=0s", "duration=1s", "keys=3"}
	r, err := run(storeNode(traits), append(common, settings...)...)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Verdict.Word(); got != verdict {
		t.Fatalf("the verdict is %s, want %s: %+v", got, verdict, r.Verdict.Checks)
	}
	return r
}

func serveStore(traits []string) {
	s := &store{traits: traits, values: map[int]json.RawMessage{}, counts: map[string]int{}}
	in, out := json.NewDecoder(os.Stdin), bufio.NewWriter(os.Stdout)
	for {
		var m storeMessage
		if in.Decode(&m) != nil {
			return
		}
		s.now = m.Now
		s.receive(m)
		if m.Body.Type != "init" && m.Body.Type != "tick" {
			continue
		}
		s.queue = slices.DeleteFunc(s.queue, func(m storeMessage) bool {
			return m.Now <= s.now && json.NewEncoder(out).Encode(m) == nil
		})
		out.Flush()
	}
}

func (s *store) has(trait string) bool { return slices.Contains(s.traits, trait) }

func (s *store) send(after time.Duration, dest string, body storeBody) {
	s.queue = append(s.queue, storeMessage{Src: s.id, Dest: dest, Now: s.now + after, Body: body})
}

func (s *store) leader() string {
	if s.has("hands-over") && s.now > 300*time.Millisecond {
		return "n3"
	}
	return "n1"
}

func (s *store) receive(m storeMessage) {
	switch b := m.Body; b.Type {
	case "init":
		s.start(m)
	case "tick":
		wake := s.now + time.Hour
		for _, queued := range s.queue {
			if queued.Now > s.now {
				wake = min(wake, queued.Now)
			}
		}
		s.send(0, "consbench", storeBody{Type: "idle", Wake: wake})
	case "copy":
		ignores := s.has("stuck") || s.has("loses") && b.Key == 1 && s.values[1] != nil
		if s.id != "n2" || !ignores {
			s.values[b.Key] = b.Value
		}
	case "restore":
		for _, key := range slices.Sorted(maps.Keys(s.values)) {
			s.send(0, m.Src, storeBody{Type: "copy", Key: key, Value: s.values[key]})
		}
	case "read", "write", "cas":
		s.request(m.Src, b)
	default: // The leader has answered a forwarded request.
		s.send(0, b.Client, b)
	}
}

func (s *store) start(m storeMessage) {
	s.id, s.nodes = m.Dest, m.Body.NodeIDs
	answer := storeBody{Type: "init_ok", InReplyTo: m.Body.MsgID}
	for _, trait := range s.traits {
		if name, ok := strings.CutPrefix(trait, "+"); ok {
			answer.Extensions = append(answer.Extensions, name)
		}
		if path, ok := strings.CutPrefix(trait, "log="); ok && s.id == "n1" {
			s.log, _ = os.Create(path) // The test fails without the file.
		}
	}
	if s.has("termless") && s.id != "n2" { // With hands-over, n1 never learns of its successor.
		elected := map[string]time.Duration{"n3": 301 * time.Millisecond}[s.id]
		s.send(elected, "consbench", storeBody{Type: "status", Role: "leader"})
	} else if s.has("+status") && s.id == "n1" {
		s.send(0, "consbench", storeBody{Type: "status", Role: "leader", Term: 1})
	}
	s.send(0, m.Src, answer)
	if s.has("restores") && s.id != s.leader() {
		s.send(0, s.leader(), storeBody{Type: "restore"})
	}
}

func (s *store) request(src string, b storeBody) {
	reply := func(after time.Duration, answer storeBody) {
		answer.InReplyTo, answer.Client = b.MsgID, b.Client
		s.send(after, src, answer)
	}
	ofClient := src != "c1" && b.Client != "c1"
	if ofClient {
		s.counts[b.Type]++
	}
	unlucky := ofClient && s.counts[b.Type]%5 == 0
	isRead := b.Type == "read"
	serves := s.id == s.leader() || isRead && s.has("local")
	refusesRead := s.has("busy") && s.now < s.busyUntil || s.has("unreadable") && ofClient
	switch {
	case b.Type == "cas" && (s.has("no-cas") || s.has("some-cas") && unlucky):
		reply(0, storeBody{Type: "error", Code: 10})
	case !serves && s.has("forwards"):
		b.Client = src
		s.send(0, s.leader(), b)
	case !serves, isRead && refusesRead, unlucky && s.has("refuses-"+b.Type):
		reply(0, storeBody{Type: "error", Code: 11})
	case ofClient && s.has("fails") && s.counts[b.Type]%2 == 0:
		reply(0, storeBody{Type: "error", Code: 13})
	case unlucky && s.has("drops-"+b.Type):
	case unlucky && isRead && s.has("invents"):
		reply(0, storeBody{Type: "read_ok", Value: json.RawMessage("999999")})
	default:
		delay := s.delay(isRead)
		if s.has("weighs") {
			delay = time.Duration(len(b.Value)+len(b.To)) * time.Microsecond
		}
		if ofClient && s.log != nil {
			fmt.Fprintln(s.log, b.Type, int64(delay))
			if b.Type != "read" {
				fmt.Fprintln(s.log, "size", len(b.Value)+len(b.To)-len(`""`))
			}
		}
		reply(delay, s.execute(b))
	}
}

func (s *store) delay(isRead bool) time.Duration {
	switch {
	case !s.has("slow"):
		return 0
	case isRead:
		return readDelay
	}
	s.busyUntil = s.now.Truncate(writeTick) + writeTick
	return s.busyUntil - s.now
}

func (s *store) execute(b storeBody) storeBody {
	switch value := s.values[b.Key]; {
	case b.Type == "write":
	case value == nil:
		return storeBody{Type: "error", Code: 20}
	case b.Type == "read":
		return storeBody{Type: "read_ok", Value: s.damage(value)}
	case !slices.Equal(value, b.From):
		return storeBody{Type: "error", Code: 22}
	default:
		b.Value = b.To
	}
	s.values[b.Key] = b.Value
	var lag time.Duration
	if s.has("caches") && b.Key == 1 {
		lag = 2 * time.Second
	}
	for _, peer := range s.nodes {
		if peer != s.id && (!s.has("forsaken") || b.Key == 0) {
			s.send(lag, peer, storeBody{Type: "copy", Key: b.Key, Value: b.Value})
		}
	}
	return storeBody{Type: b.Type + "_ok"}
}

// damage returns a stored string as a read returns it.
func (s *store) damage(value json.RawMessage) json.RawMessage {
	value = slices.Clone(value)
	switch last := len(value) - 2; {
	case s.has("flips"):
		value[last] ^= 'a' - 'A'
	case s.has("truncates") && last > 100:
		value = append(value[:101], '"')
	}
	return value
}
