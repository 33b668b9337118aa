package consistency

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

func TestLostWriteOrStaleRead(t *testing.T) {
	write := func(node smr.NodeID, key uint32, value uint64) Operation {
		return Operation{Node: node, Key: key, Op: command.Write, ID: value, Found: Unreported}
	}
	read := func(node smr.NodeID, key uint32, found uint64) Operation {
		return Operation{Node: node, Key: key, Op: command.Read, Found: found}
	}
	// n1 writes two keys, and n2 then lacks the first. The cases differ in what follows.
	for name, c := range map[string]struct {
		then []Operation
		lost bool
	}{
		"no node has it":                  {[]Operation{read(1, 1, 0)}, true},
		"another node has it":             {[]Operation{read(1, 1, 10)}, false},
		"a new leader overwrites it":      {[]Operation{write(2, 1, 30), read(2, 2, 20)}, false},
		"a follower stays behind":         {[]Operation{write(1, 1, 30), read(2, 2, 0)}, false},
		"the new leader lacks other keys": {[]Operation{write(2, 1, 30), read(2, 2, 0)}, true},
		"it lacks them only for a while":  {[]Operation{write(2, 1, 30), read(2, 2, 0), read(2, 2, 20)}, false},

		"only the old primary has it": {[]Operation{write(2, 3, 30), read(2, 3, 30), read(2, 2, 0), read(1, 1, 10)}, true},
		"a standby lags behind":       {[]Operation{write(2, 3, 30), read(2, 2, 0), read(2, 3, 30), read(1, 1, 10)}, false},
		"a standby restarts":          {[]Operation{write(1, 3, 30), read(2, 3, 30), read(2, 2, 0), read(2, 1, 10)}, false},
	} {
		h := History{Operations: append([]Operation{write(1, 1, 10), write(1, 2, 20), read(2, 1, 0)}, c.then...)}
		for i := range h.Operations {
			h.Operations[i].Call, h.Operations[i].Return = int64(2*i), int64(2*i+1)
		}
		m, _ := h.Explain()
		if text := h.LostWrite(&m); (text != "") != c.lost {
			t.Errorf("%s: got %q, want a loss: %v", name, text, c.lost)
		} else if c.lost && !strings.Contains(text, "n1 may have acknowledged it before n2 had stored it") {
			t.Errorf("%s: %q does not name the likely cause", name, text)
		}
	}
}

// A deposed primary takes long to answer a read. Meanwhile, the new primary returns the write or replaces it.
func TestSlowAnswerOfDeposedPrimaryIsNoLoss(t *testing.T) {
	for name, meanwhile := range map[string]Operation{
		"read":        {Node: 2, Key: 1, Op: command.Read, Found: 20, Call: 5, Return: 6},
		"overwritten": {Node: 2, Key: 1, Op: command.Write, ID: 30, Found: Unreported, Call: 5, Return: 6},
	} {
		h := History{Operations: []Operation{
			{Node: 1, Key: 1, Op: command.Write, ID: 10, Found: Unreported, Call: 0, Return: 1},
			{Node: 2, Key: 1, Op: command.Write, ID: 20, Found: Unreported, Call: 2, Return: 3},
			{Node: 1, Key: 1, Op: command.Read, Found: 10, Call: 4, Return: 9},
			meanwhile,
		}}
		m, _ := h.Explain()
		if text := h.LostWrite(&m); text != "" || m.StaleRead() == "" {
			t.Errorf("%s: got the loss %q and the stale read %q, want only the latter", name, text, m.StaleRead())
		}
	}
}
