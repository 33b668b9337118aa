// Package diagnose explains why a run did not reach its measured period, and collects what the nodes of
// --exec can tell about a failure.
package diagnose

import (
	"io"

	"github.com/consbench/consbench/bench/result"
)

// StallError reports that a running cluster did not reach the measured period. That is a finding
// about the protocol and its settings, so it is part of the result even if no other run succeeds.
type StallError struct {
	Phase result.Stall
	text  string
}

func (e *StallError) Error() string { return e.text }

// SaveFunc writes a file whose name ends in suffix, and returns its path.
type SaveFunc = func(suffix string, content func(io.Writer) error) (string, error)

// diagnosable is the system of --exec, which helps its user to debug the nodes. ErrorAnswers and
// MaelstromAdvice may be called only after SaveStderr has ended the nodes.
type diagnosable interface {
	Failing() bool
	GiveUpOnWrites() bool
	SaveStderr(SaveFunc) ([]string, error)
	ErrorAnswers() string
	MaelstromAdvice() string
}
