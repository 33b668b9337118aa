package inject

import (
	"testing"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// TestEveryFaultHasParts fails, or panics, for a new verb that nothing implements.
func TestEveryFaultHasParts(t *testing.T) {
	effect := &fault.Effect{Nodes: []smr.NodeID{1}, Links: []fault.Link{{From: 1, To: 2}}}
	for _, v := range fault.Verbs() {
		if !v.Operation() && len(Parts(&fault.Fault{Verb: v}, effect)) != 1 {
			t.Errorf("%s has no part for one replica or link", v)
		}
	}
}
