package main

import (
	"encoding/json"
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// value is a number, or a string with the extension sized_values.
type value any

// request is a read, a write or a compare-and-swap. Its JSON is also the content of a log entry.
type request struct {
	Type  string `json:"type"`
	MsgID uint64 `json:"msg_id"`
	Key   uint64 `json:"key"`
	Value value  `json:"value,omitempty"`
	From  value  `json:"from,omitempty"`
	To    value  `json:"to,omitempty"`
}

// answer is the body of a message to a client.
type answer struct {
	Type       string   `json:"type"`
	InReplyTo  uint64   `json:"in_reply_to"`
	Value      *value   `json:"value,omitempty"`
	Code       int      `json:"code,omitempty"`
	Text       string   `json:"text,omitempty"`
	Extensions []string `json:"extensions,omitempty"`
}

// The error codes of the node protocol.
const (
	codeUnsupported = 10
	codeUnavailable = 11 // The request had no effect.
	codeMalformed   = 12
	codeIndefinite  = 13 // The request may still take effect.
	codeAbsent      = 20
	codeMismatch    = 22
)

func failure(code int, text string) answer { return answer{Type: "error", Code: code, Text: text} }

// store is the state machine. It needs no lock, because the library never calls its methods concurrently.
type store struct{ values map[uint64]value }

// Apply implements [raft.FSM]. It returns an answer.
func (s *store) Apply(entry *raft.Log) any {
	var r request
	if err := json.Unmarshal(entry.Data, &r); err != nil {
		return failure(codeMalformed, err.Error())
	}
	return s.execute(r)
}

func (s *store) execute(r request) answer {
	value, found := s.values[r.Key]
	switch {
	case r.Type == "write":
		s.values[r.Key] = r.Value
		return answer{Type: "write_ok"}
	case r.Type != "read" && r.Type != "cas":
		return failure(codeUnsupported, "unknown request")
	case !found:
		return failure(codeAbsent, "no such key")
	case r.Type == "read":
		return answer{Type: "read_ok", Value: &value}
	case value != r.From:
		return failure(codeMismatch, "the key has another value")
	}
	s.values[r.Key] = r.To
	return answer{Type: "cas_ok"}
}

// Snapshot implements [raft.FSM].
func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

// Restore implements [raft.FSM].
func (s *store) Restore(source io.ReadCloser) error {
	clear(s.values)
	return json.NewDecoder(source).Decode(&s.values)
}

// snapshot is the encoded content of a store.
type snapshot []byte

// Persist implements [raft.FSMSnapshot].
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release implements [raft.FSMSnapshot].
func (snapshot) Release() {}
