package node

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
)

// The error codes of the node protocol.
const (
	codeUnsupported = 10
	codeUnavailable = 11
	codeAbsent      = 20
	codeMismatch    = 22
)

// request is the body of a message from a client.
type request struct {
	Type  string          `json:"type"`
	MsgID uint64          `json:"msg_id"`
	Key   uint64          `json:"key"`
	Value json.RawMessage `json:"value,omitempty"`
	From  json.RawMessage `json:"from,omitempty"`
	To    json.RawMessage `json:"to,omitempty"`
}

// answer is the body of a message to a client.
type answer struct {
	Type       string          `json:"type"`
	InReplyTo  uint64          `json:"in_reply_to"`
	Value      json.RawMessage `json:"value,omitempty"`
	Code       int             `json:"code,omitempty"`
	Extensions []string        `json:"extensions,omitempty"`
}

// command is a request in the log. It names its client, so that an answer never depends on the index from Start,
// which a later leader may give to another command. The solution gets it as a string, which it can compare and encode.
type command struct {
	Proposer uint64 `json:"proposer"`
	Client   string `json:"client"`
	request
}

// commandPrefix distinguishes commands from the solution's own entries, such as the no-op of a new leader.
const commandPrefix = `{"proposer":`

// state is the content of a snapshot.
type state struct {
	Applied int
	Values  map[uint64]json.RawMessage
}

// service is a key-value store. Reads go through the log too, because a leader may have been deposed.
type service struct {
	raft          Raft
	send          sender
	id            uint64 // differs for each process, so that a restarted node does not repeat its answers
	snapshotEvery int
	state         // belongs to the goroutine that calls apply
}

func newService(raft Raft, send sender, snapshotEvery int) *service {
	empty := state{Values: map[uint64]json.RawMessage{}}
	return &service{raft: raft, send: send, id: rand.Uint64(), snapshotEvery: snapshotEvery, state: empty}
}

// submit proposes a request. If its entry is lost, the client gets no answer, and the outcome counts as unknown.
func (s *service) submit(client string, r request) {
	entry, err := json.Marshal(command{Proposer: s.id, Client: client, request: r})
	check("encode a command", err)
	switch index, _, isLeader := s.raft.Start(string(entry)); {
	case !isLeader:
		s.send(client, "", answer{Type: "error", InReplyTo: r.MsgID, Code: codeUnavailable})
	case index < 0: // The course's skeleton returns this.
		fail("Start accepted a command at index %d; finish log replication (part B of the lab) first", index)
	}
}

// apply handles a message from applyCh. It ignores what it has already applied.
func (s *service) apply(m ApplyMsg) {
	switch {
	case m.SnapshotValid:
		if !s.mayInstall(m) {
			return
		}
		s.restore(m.Snapshot)
		if s.Applied < m.SnapshotIndex {
			fail("applyCh delivered a snapshot with SnapshotIndex %d, but with the data of an earlier index", m.SnapshotIndex)
		}
	case !m.CommandValid || m.CommandIndex <= s.Applied:
	case m.CommandIndex > s.Applied+1:
		fail("applyCh delivered index %d after index %d; Raft must deliver every entry, in order", m.CommandIndex, s.Applied)
	default:
		s.Applied++
		s.applyCommand(m.Command)
		s.snapshotIfDue()
	}
}

func (s *service) applyCommand(entry any) {
	text, _ := entry.(string)
	if !strings.HasPrefix(text, commandPrefix) {
		return
	}
	var c command
	check("decode a command from applyCh", json.Unmarshal([]byte(text), &c))
	result := s.execute(c.request)
	if c.Proposer == s.id {
		result.InReplyTo = c.MsgID
		s.send(c.Client, "", result)
	}
}

func (s *service) execute(r request) answer {
	value, found := s.Values[r.Key]
	switch {
	case r.Type == "write":
		s.Values[r.Key] = r.Value
		return answer{Type: "write_ok"}
	case r.Type != "read" && r.Type != "cas":
		return answer{Type: "error", Code: codeUnsupported}
	case !found:
		return answer{Type: "error", Code: codeAbsent}
	case r.Type == "read":
		return answer{Type: "read_ok", Value: value}
	case !bytes.Equal(value, r.From):
		return answer{Type: "error", Code: codeMismatch}
	}
	s.Values[r.Key] = r.To
	return answer{Type: "cas_ok"}
}

// snapshotIfDue calls Snapshot from the goroutine that reads applyCh, as the lab's tests do.
func (s *service) snapshotIfDue() {
	raft, hasSnapshots := s.raft.(interface{ Snapshot(int, []byte) })
	if hasSnapshots && s.snapshotEvery > 0 && s.Applied%s.snapshotEvery == 0 {
		raft.Snapshot(s.Applied, encode("a snapshot", s.state))
	}
}

// mayInstall asks a solution of 2021 or 2022 whether the service should switch to a snapshot.
func (s *service) mayInstall(m ApplyMsg) bool {
	raft, asks := s.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool })
	return !asks || raft.CondInstallSnapshot(m.SnapshotTerm, m.SnapshotIndex, m.Snapshot)
}

// restore switches to a snapshot, unless it is empty or older than the state.
func (s *service) restore(snapshot []byte) {
	if len(snapshot) == 0 {
		return
	}
	restored := state{Values: map[uint64]json.RawMessage{}}
	decode("the snapshot that Raft has stored or delivered", snapshot, &restored)
	if restored.Applied > s.Applied {
		s.state = restored
	}
}
