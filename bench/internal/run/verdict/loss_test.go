package verdict

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/result"
)

// An old primary restarts, and answers the last read without the write of its successor.
func TestLossDependsOnTheLeaderAtTheEnd(t *testing.T) {
	history := consistency.History{Operations: []consistency.Operation{
		{Node: 2, Key: 1, Op: command.Write, ID: 20, Found: consistency.Unreported, Call: 0, Return: 1},
		{Node: 1, Key: 1, Op: command.Read, Call: 2, Return: 3},
	}}
	misfit, _ := history.Explain()
	c := coverage{misfit: &misfit, history: history}
	for leader, want := range map[uint32]string{1: "data loss", 2: "stale read"} {
		end := &result.EndState{Nodes: []result.NodeState{{Node: leader, State: result.NodeLeads}}}
		if got := c.describe(end); !strings.HasPrefix(got, want) {
			t.Errorf("n%d leads at the end: got %q, want a %s", leader, got, want)
		}
	}
}
