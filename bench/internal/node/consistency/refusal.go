package consistency

import (
	"fmt"
	"slices"
)

// ErrorAnswer is a request that a node has answered with an error.
type ErrorAnswer struct {
	Operation      // its Return is the time of the error
	Refused   bool // the error promises that the request had no effect, so a history leaves it out

	Code uint64 // of the node protocol; 0 for a described server
	Text string // printable; may be empty
	Rule string // the place in a description that makes the reply a refusal; may be empty
}

// Message returns the code and the text of the error.
func (e *ErrorAnswer) Message() string {
	switch {
	case e.Code == 0:
		return e.Text
	case e.Text == "":
		return fmt.Sprintf("code %d", e.Code)
	}
	return fmt.Sprintf("code %d: %s", e.Code, e.Text)
}

// SetRejected sets m.Rejected to the refused writes of its key.
func (m *Misfit) SetRejected(errors []ErrorAnswer) {
	m.Rejected = nil
	for i := range errors {
		if e := &errors[i]; e.Refused && !e.OnlyReads() && e.Key == m.Key {
			m.Rejected = append(m.Rejected, e.Operation)
		}
	}
}

// TookEffect returns the rejected write whose value the operation at At found, or nil.
func (m *Misfit) TookEffect() *Operation {
	if w := m.Source(); w != nil && slices.Contains(m.Rejected, *w) {
		return w
	}
	return nil
}

// MayHaveTakenEffect returns a rejected write that would explain the operation at At, if that is a failed
// compare-and-swap, which does not show the value that it found. Otherwise it returns nil.
func (m *Misfit) MayHaveTakenEffect() *Operation {
	odd, since := &m.Operations[m.At], m.Since()
	if !odd.Mismatched() {
		return nil
	}
	for i, w := range slices.Backward(m.Rejected) {
		if w.Call > odd.Return || w.Return < since {
			continue
		}
		h := m.before()
		h.Operations[m.At] = *odd
		w.Return = -1
		if h.Operations = append(h.Operations, w); h.Linearizable() {
			return &m.Rejected[i]
		}
		break // Each attempt checks the whole history of the key.
	}
	return nil
}
