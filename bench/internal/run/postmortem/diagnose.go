// Package postmortem explains why a run did not reach its measured period, and collects what the nodes of
// --exec can tell about a failure.
package postmortem

import (
	"github.com/consbench/consbench/bench/result"
)

// StallError reports that a running cluster did not reach the measured period. That is a finding
// about the protocol and its settings, so it is part of the result even if no other run succeeds.
type StallError struct {
	Phase result.Stall
	text  string
}

func (e *StallError) Error() string { return e.text }

// diagnosable is the system of --exec, which helps its user to debug the nodes. ErrorAnswers may be called only
// after it has stopped.
type diagnosable interface {
	Failing() bool
	GiveUpOnWrites() bool
	ErrorAnswers() string
	KeptDir() string
}
