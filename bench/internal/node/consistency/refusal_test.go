package consistency

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

func TestRefusedWriteIsBlamed(t *testing.T) {
	first := Operation{Key: 1, ID: 1, Op: command.Write, Call: 10, Return: 20, Found: Unreported}
	refused := Operation{Key: 1, ID: 2, Op: command.Write, Call: 30, Return: 40}
	read := Operation{Key: 1, ID: 3, Op: command.Read, Call: 50, Return: 60, Found: 2}
	failedSwap := Operation{Key: 1, ID: 3, Op: command.CompareAndSwap, Expect: 1, Call: 50, Return: 60, Found: Unreported}
	staleRead, late := read, refused
	staleRead.Found = 0
	late.Call, late.Return = 70, 80
	for name, c := range map[string]struct {
		odd, refused Operation
		did, may     bool
	}{
		"its value is read":         {read, refused, true, false},
		"a swap fails":              {failedSwap, refused, false, true},
		"it follows the swap":       {failedSwap, late, false, false},
		"the read misses any write": {staleRead, refused, false, false},
	} {
		m, found := (&History{Operations: []Operation{first, c.odd}}).Explain()
		if !found {
			t.Fatalf("%s: the history is linearizable", name)
		}
		m.SetRejected([]ErrorAnswer{{Operation: c.refused, Refused: true}})
		if did, may := m.TookEffect() != nil, m.MayHaveTakenEffect() != nil; did != c.did || may != c.may {
			t.Errorf("%s: the write took effect: %v; it may have: %v", name, did, may)
		}
	}
}
