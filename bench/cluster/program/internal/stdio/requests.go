package stdio

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Send implements [gateway.Adapter]. It queues r as a line.
func (n *node) Send(now smr.Time, r gateway.Request, seenSize int) {
	c := n.cluster
	b := append(append(c.body[:0], `{"type":"`...), r.Op.String()...)
	b = appendNumber(appendNumber(b, `","msg_id":`, r.ID), `,"key":`, uint64(r.Key))
	switch r.Op {
	case command.Write:
		b = appendValue(b, c.Sized, `,"value":`, r.ID, r.Size)
	case command.CompareAndSwap:
		b = appendValue(b, c.Sized, `,"from":`, r.Expect, seenSize)
		b = appendValue(b, c.Sized, `,"to":`, r.ID, r.Size)
	}
	c.body, c.name = append(b, '}'), appendNumber(c.name[:0], "c", uint64(r.Session))
	n.note("is asked ", c.body)
	n.write(now, c.name, c.body)
}

// appendValue appends a prefix, such as `,"to":`, and the value of a write. s is nil if the values are integers.
func appendValue(dst []byte, s *gateway.Values, prefix string, id uint64, size int) []byte {
	if s == nil {
		return appendNumber(dst, prefix, id)
	}
	dst = append(append(dst, prefix...), '"')
	return append(s.AppendText(dst, id, size), '"')
}

var successes = [...]string{command.Write: "write_ok", command.Read: "read_ok", command.CompareAndSwap: "cas_ok"}

// answered processes a message to a client. Its error describes the message.
func (n *node) answered(now smr.Time, m *message) error {
	c := n.cluster
	n.note("answers ", m.body)
	id, ok := m.integer("in_reply_to")
	if !ok || id > c.LastRequest() || id == gateway.InitID && !n.Serving() {
		return errors.New("an answer that fits no request")
	}
	r, ok := c.TakePending(id)
	if !ok {
		return nil
	}
	a := gateway.Answer{Succeeded: m.is(successes[r.Op])}
	if a.Succeeded && r.Op == command.Read {
		a.Value = m.field("value")
	}
	if !a.Succeeded {
		a.Code, _ = m.integer("code")
		a.CodeText, a.Text = m.field("code"), m.text("text")
		isUnsupported := a.Code == gateway.CodeUnsupported && r.Op != command.CompareAndSwap
		if !m.is("error") || isUnsupported || a.Code == gateway.CodeMalformed {
			return fmt.Errorf("an answer to a %v that lin-kv does not allow", r.Op)
		}
	}
	return n.Settle(now, r, &a)
}
