package consistency

import (
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// TestExplain: what had returned before the operation that is named still has an order,
// with it there is none.
func TestExplain(t *testing.T) {
	named, seeds := 0, uint64(300)
	if testing.Short() {
		seeds = 30
	}
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 1))
		ops := random(rng, 2+rng.IntN(12), 2, 6, rng.IntN(3))
		h := History{Operations: ops}
		ok := h.Linearizable()
		m, found := h.Explain()
		if found == ok {
			t.Fatalf("seed %d: linearizable %v, explained %v", seed, ok, found)
		}
		if !found {
			continue
		}
		named++
		at := m.Operations[m.At]
		if !asOf(m.Operations, at.Return).Linearizable() {
			t.Errorf("seed %d: no order before %v had returned, either", seed, &at)
		}
		if asOf(m.Operations, at.Return+1).Linearizable() {
			t.Errorf("seed %d: there is an order with %v", seed, &at)
		}
		for i, o := range m.Operations {
			if o.Key != m.Key || i > 0 && o.Call < m.Operations[i-1].Call {
				t.Errorf("seed %d: %v is out of place", seed, &o)
			}
		}
	}
	if named < int(seeds)/10 {
		t.Errorf("only %d histories had no order", named)
	}
}

// asOf is what is known of operations at one time.
func asOf(operations []Operation, at int64) *History {
	h := &History{}
	for _, o := range operations {
		if o.Return >= at {
			o.Return = -1
		}
		if o.Call < at {
			h.Operations = append(h.Operations, o)
		}
	}
	return h
}

// TestMisfitInWords: a person reads what was asked and what came of it.
func TestMisfitInWords(t *testing.T) {
	write := op(command.Write, 0, 1<<40|11, 0, 0, 1, 0)
	slow := op(command.CompareAndSwap, 2, 1<<40|13, 1<<40|11, 2, 9, 0)
	stale := op(command.Read, 1, 1<<40|12, 0, 4, 5, 0)
	m, ok := (&History{Operations: []Operation{stale, slow, write}}).Explain()
	if !ok || m.Key != 1 || m.At != 2 || !m.Open(1) || m.Open(0) || m.Open(2) {
		t.Fatalf("%v %+v", ok, m)
	}
	if got, want := m.Why(), "it returned the initial empty value, but 0.11 had overwritten that value before this operation started"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
	twice, _ := (&History{Operations: []Operation{write, op(command.Write, 1, 1<<40|14, 0, 0, 2, 0)}}).Explain()
	if got, want := twice.Why(), "it overwrote the initial empty value, but 0.11 also overwrote that value, and only one of them can have done so"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
	nowhere, _ := (&History{Operations: []Operation{write, op(command.Read, 1, 1<<40|15, 0, 3, 4, 1<<40|9)}}).Explain()
	if got, want := nowhere.Why(), "it returned the value 0.9, but no client had tried to write that value yet"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
	for i, want := range []string{"write(k1, 0.11) -> nothing", "cas(k1, 0.11, 0.13) -> nothing", "read(k1) -> nothing"} {
		if got := m.Operations[i].String(); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}
