//go:build long

package raft

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongConformance runs the suite with its default numbers of random schedules.
func TestLongConformance(t *testing.T) {
	nightly.Only(t)
	t.Log("to replay a failure, add -tags long,nightly to the command shown")
	TestConformance(t)
}
