//go:build !js

package consistency

import (
	"io"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// register is one key, for porcupine. The input of an operation is the [Operation].
func register(start uint64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return start },
		Step: func(state, input, output any) (bool, any) {
			o, held := input.(Operation), state.(uint64)
			if o.Mismatched() {
				return held != o.Expect, held
			}
			return o.Return < 0 || o.Found == held || o.Found == Unreported, o.Op.Do(held, o.Expect, o.ID)
		},
		DescribeOperation: func(input, output any) string {
			o := input.(Operation)
			return o.String() + o.By()
		},
		DescribeState: func(state any) string { return ValueName(state.(uint64)) },
	}
}

// Limits for a drawing. It must stay readable, and Porcupine's search for a partial order
// needs exponential time and memory.
const (
	drawnValues = 100
	drawingTime = 2 * time.Second
)

// Draw writes an HTML page that shows the operation at At together with the operations on
// the most recent values before it.
func (m *Misfit) Draw(w io.Writer) error {
	start, kept := m.last(drawnValues)
	operations := asked(kept)
	for i := range operations {
		operations[i].Call -= m.Origin
		operations[i].Return -= m.Origin
	}
	_, info := porcupine.CheckOperationsVerbose(register(start), operations, drawingTime)
	return porcupine.Visualize(register(start), info, w)
}

// last returns the operation at At and the operations on the last n values before its
// response. start is the key's value before those operations.
func (m *Misfit) last(n int) (start uint64, kept []Operation) {
	before := m.before()
	order, _ := before.order()
	if cut := len(order) - n; cut > 0 {
		start, order = order[cut-1].id, order[cut:]
	}
	shown := make(map[uint64]bool, len(order)) // and whether an operation here wrote it
	for _, v := range order {
		shown[v.id] = v.id == 0
	}
	for i, o := range before.Operations {
		_, wrote := shown[o.ID]
		_, found := shown[o.Found]
		switch {
		case i == m.At:
			kept = append(kept, m.Operations[i])
		case wrote && !o.OnlyReads():
			shown[o.ID] = true
			kept = append(kept, o)
		case found && o.Return >= 0 && !o.writes() && !o.Stale:
			kept = append(kept, o)
		}
	}
	for _, v := range order {
		if !shown[v.id] { // the history lacks the write
			kept = append(kept, Operation{Client: int(command.Named(v.id).Session), Key: m.Key, ID: v.id, Return: -1})
		}
	}
	return start, kept
}

// asked converts operations for Porcupine. An operation without a response stays pending
// until all others have returned.
func asked(operations []Operation) []porcupine.Operation {
	last := int64(0)
	for _, o := range operations {
		last = max(last, o.Call, o.Return)
	}
	out := make([]porcupine.Operation, 0, len(operations))
	for _, o := range operations {
		end := o.Return
		if end < 0 {
			end = last + 1
		}
		out = append(out, porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: end})
	}
	return out
}
