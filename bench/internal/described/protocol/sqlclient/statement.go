package sqlclient

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
)

// Statement is the message of an SQL database.
type Statement struct {
	Text       string // with the markers of its parameters
	parameters []protocol.Part
	guard      string
	reads      bool
}

// Compile reads the statement under a key, and gives each occurrence of an operand a parameter of its own. The server
// can then infer a different type for each. marker returns the text that stands for a parameter, which counts from 1.
func Compile(s protocol.Source, key string, marker func(number int) string) *Statement {
	value := s.Values[key]
	t := value.Expand(strings.TrimSpace(value.Text()), protocol.Verbatim)
	statement := &Statement{parameters: t.Parts, guard: s.Guard, reads: s.Reads}
	for i, p := range t.Parts {
		following := t.Tail
		if i+1 < len(t.Parts) {
			following = t.Parts[i+1].Before
		}
		if isQuoted(p.Before, following) {
			value.RejectOperand(p.Operand, "it is a bound parameter, so remove the quotes around it")
		}
		statement.Text += p.Before + marker(i+1)
	}
	statement.Text += t.Tail
	return statement
}

// isQuoted reports whether a quotation mark touches the place between two texts.
func isQuoted(before, after string) bool {
	return strings.TrimRight(before, `'"`) != before || strings.TrimLeft(after, `'"`) != after
}

// bind returns the values of the parameters. It reuses the memory of an earlier result, which may be nil.
func (s *Statement) bind(earlier [][]byte, o protocol.Operands) [][]byte {
	operands := o.All()
	values := slices.Grow(earlier[:0], len(s.parameters))[:len(s.parameters)]
	for i, p := range s.parameters {
		values[i] = append(values[i][:0], p.Encode(operands[p.Operand])...)
		if values[i] == nil { // That would be NULL.
			values[i] = []byte{}
		}
	}
	return values
}

// Describe implements [protocol.Message].
func (s *Statement) Describe(o protocol.Operands) string {
	if len(s.parameters) == 0 {
		return s.Text
	}
	return s.Text + " -- with " + string(bytes.Join(s.bind(nil, o), []byte(", ")))
}

// Session is a [protocol.Session] whose messages are statements.
type Session struct {
	Conn
	Socket *Socket // the one that Conn uses

	parameters [][]byte // a buffer
}

// Prepare implements [protocol.Preparer].
func (s *Session) Prepare(m protocol.Message) (reusable bool) {
	_ = s.Conn.Prepare(m.(*Statement).Text) // The statement's first use repeats this.
	return !s.IsClosed()
}

// readOnlyReply stands for the reply to a statement that its guard has prevented.
const readOnlyReply = "the server is read-only, so the statement was not sent"

// Exchange implements [protocol.Session].
func (s *Session) Exchange(c *protocol.Call, m protocol.Message) (reusable bool, err error) {
	s.Socket.hold()
	reusable, err = s.exchange(c, m.(*Statement))
	if isUnsent := s.Socket.release(); isUnsent {
		return false, s.Socket.sender.UnexpectedInput()
	}
	return reusable, err
}

// exchange sends the guard of a statement, prepares the statement if necessary, and executes it.
func (s *Session) exchange(c *protocol.Call, statement *Statement) (reusable bool, err error) {
	var result Result
	if statement.guard != "" {
		if result, err = s.Execute(statement.guard, nil); err == nil && !result.Matched {
			c.Reply = protocol.Reply{Failed: true, NoEffect: true, Body: []byte(readOnlyReply)}
			return true, nil
		}
	}
	if err == nil && len(statement.parameters) > 0 {
		err = s.Conn.Prepare(statement.Text)
	}
	isSent := err == nil
	if isSent {
		s.parameters = statement.bind(s.parameters, c.Operands)
		result, err = s.Execute(statement.Text, s.parameters)
		for i, value := range s.parameters {
			s.parameters[i] = protocol.Recycle(value)
		}
	}
	switch e, isReply := errors.AsType[*protocol.ServerError](err); {
	case isReply:
		c.Reply = protocol.Reply{Failed: true, NoEffect: e.NoEffect, Cause: e.Cause, Body: []byte(e.Text)}
	case !isSent:
		return false, protocol.NotSent(cmp.Or(c.Ended(), err))
	case err != nil:
		return false, err
	default:
		c.Reply = statement.replyOf(result)
	}
	return !s.IsClosed(), nil
}

// replyOf returns the reply of a statement that has succeeded.
func (s *Statement) replyOf(result Result) protocol.Reply {
	hasRow := result.Matched
	if s.reads {
		result.decodeBytes()          // Other requests keep the text, because they may pass it on as a parameter.
		hasRow = len(result.Rows) > 0 // A procedure may match rows that it does not return.
	}
	isNull := len(result.Rows) == 1 && len(result.Rows[0]) == 1 && result.Rows[0][0] == nil
	if !hasRow || isNull {
		return protocol.Reply{Empty: true, Summary: "(no row, or NULL)"}
	}
	return protocol.Reply{Body: rowsAsText(result.Rows), Summary: "(it matched a row)"}
}

// rowsAsText returns one line for each row, with a vertical bar between its columns.
func rowsAsText(rows [][][]byte) []byte {
	if len(rows) == 1 && len(rows[0]) == 1 {
		return bytes.TrimSpace(rows[0][0])
	}
	lines := lists.Map(rows, func(row [][]byte) []byte { return bytes.Join(row, []byte("|")) })
	return bytes.TrimSpace(bytes.Join(lines, []byte("\n")))
}
