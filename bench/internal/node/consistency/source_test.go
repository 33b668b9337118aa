package consistency

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

func TestProvenanceNamesTheSourceOfAValue(t *testing.T) {
	first := Operation{Key: 1, ID: 1, Op: command.Write, Call: 10, Return: 20, Found: Unreported}
	read := Operation{Key: 1, ID: 9, Op: command.Read, Call: 70, Return: 80, Found: 2}
	swap := Operation{Key: 1, ID: 2, Op: command.CompareAndSwap, Expect: 1, Call: 30, Return: 40, Found: 1}
	failed := swap
	failed.Expect = 7
	newer := Operation{Key: 1, ID: 3, Op: command.Write, Call: 50, Return: 60, Found: Unreported}
	for _, c := range []struct {
		history, rejected []Operation
		outcome           string
		since             int64
	}{
		{[]Operation{first, swap, newer, read}, nil, "was acknowledged", newer.Call},
		{[]Operation{first, failed, read}, nil, "was reported as failed", failed.Call},
		{[]Operation{first, read}, []Operation{swap}, "was rejected", swap.Call},
	} {
		m, found := (&History{Operations: c.history}).Explain()
		if !found {
			t.Fatalf("%s: the history is linearizable", c.outcome)
		}
		m.Rejected = c.rejected
		text := m.Provenance()
		if !strings.Contains(text, "the value 2 comes from the compare-and-set") || !strings.Contains(text, c.outcome) {
			t.Errorf("%s: got %q", c.outcome, text)
		}
		if m.Since() != c.since || !strings.Contains(m.Excerpt(), "is the source of the value") {
			t.Errorf("%s: the violation begins at %d, want %d:\n%s", c.outcome, m.Since(), c.since, m.Excerpt())
		}
	}
}
