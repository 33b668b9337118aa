package cluster

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
)

func TestStaleReadsAreSuggestedOnlyIfTheyWouldPass(t *testing.T) {
	write := func(at int64, key uint32, value uint64) consistency.Operation {
		return consistency.Operation{Op: command.Write, Node: 1, Key: key, ID: value, Call: at, Return: at + 1, Found: consistency.Unreported}
	}
	read := func(at int64, key uint32, found uint64) consistency.Operation {
		return consistency.Operation{Op: command.Read, Node: 1, Key: key, ID: uint64(100 + at), Call: at, Return: at + 1, Found: found}
	}
	staleRead := []consistency.Operation{write(10, 1, 1), write(20, 1, 2), read(30, 1, 1), read(40, 1, 2), write(50, 2, 3)}
	for name, c := range map[string]struct {
		later []consistency.Operation
		want  bool
	}{
		"nothing else":                 {nil, true},
		"one final read is behind":     {[]consistency.Operation{read(60, 2, 3), read(70, 2, 0)}, true},
		"no final read has the write":  {[]consistency.Operation{read(60, 2, 0), read(70, 2, 0)}, false},
		"a value that was not written": {[]consistency.Operation{read(60, 1, 99), write(70, 2, 4)}, false},
	} {
		l := &Clients{Observed: new(client.History), Audits: append(c.later, staleRead...)}
		history, _ := l.History()
		misfit, found := history.Explain()
		if advice := l.StaleAdvice(&misfit); !found || misfit.StaleRead() == "" || (advice != "") != c.want {
			t.Errorf("%s: got the advice %q for %+v", name, advice, misfit)
		}
	}
}
