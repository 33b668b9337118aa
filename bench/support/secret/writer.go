package secret

import (
	"bytes"
	"io"
)

// Writer removes secrets from a stream, such as the output of a process, before anything keeps, cuts or quotes it.
// It passes on whole lines, because a secret may arrive in two writes.
type Writer struct {
	to      io.Writer
	redact  func(string) string
	pending []byte // the start of a line
}

// NewWriter returns a writer that applies redact to its lines. The writes to w must not fail.
func NewWriter(w io.Writer, redact func(string) string) *Writer {
	return &Writer{to: w, redact: redact}
}

func (w *Writer) Write(b []byte) (int, error) {
	const longestLine = 1 << 20
	w.pending = append(w.pending, b...)
	end := bytes.LastIndexByte(w.pending, '\n') + 1
	if len(w.pending) > longestLine {
		end = len(w.pending)
	}
	w.pass(end)
	return len(b), nil
}

// Flush passes on a last line that has no end.
func (w *Writer) Flush() { w.pass(len(w.pending)) }

func (w *Writer) pass(length int) {
	if length > 0 {
		_, _ = io.WriteString(w.to, w.redact(string(w.pending[:length])))
		w.pending = append(w.pending[:0], w.pending[length:]...)
	}
}
