package process

import (
	"bytes"
	"io"
)

// redactingWriter removes secrets from the output of a process before anything keeps, cuts or quotes it. It passes on
// whole lines, because a secret may arrive in two writes.
type redactingWriter struct {
	to      io.Writer
	redact  func(string) string
	pending []byte // the start of a line
}

func (w *redactingWriter) Write(b []byte) (int, error) {
	const longestLine = 1 << 20
	w.pending = append(w.pending, b...)
	end := bytes.LastIndexByte(w.pending, '\n') + 1
	if len(w.pending) > longestLine {
		end = len(w.pending)
	}
	w.pass(end)
	return len(b), nil
}

// flush passes on a last line that has no end.
func (w *redactingWriter) flush() { w.pass(len(w.pending)) }

func (w *redactingWriter) pass(length int) {
	if length > 0 {
		_, _ = io.WriteString(w.to, w.redact(string(w.pending[:length]))) // Neither a log nor a tail fails.
		w.pending = append(w.pending[:0], w.pending[length:]...)
	}
}
