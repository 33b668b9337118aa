//go:build long

package basic

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongBasicConformance runs the suite with its default numbers of random schedules.
func TestLongBasicConformance(t *testing.T) {
	nightly.Only(t)
	t.Log("to replay a failure, add -tags long,nightly to the command shown")
	TestBasicConformance(t)
}
