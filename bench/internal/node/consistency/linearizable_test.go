package consistency

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// random is a history of n operations on keys from 1 on, of which about atOnce run at a time:
// one that registers could have given, or, with lies, one in which some operations found
// something else.
func random(rng *rand.Rand, n, keys, atOnce, lies int) []Operation {
	values := map[uint32]uint64{}
	ids := map[uint32][]uint64{}
	for k := range keys {
		ids[uint32(k+1)] = []uint64{0}
	}
	ops := make([]Operation, n)
	for i := range ops {
		at := int64(10 * (i + 1)) // when it takes effect
		o := Operation{Client: i, Key: 1 + uint32(rng.IntN(keys)), ID: uint64(1)<<40 + uint64(i), Op: command.Op(rng.IntN(3)),
			Call: max(0, at-rng.Int64N(int64(10*atOnce))), Return: at + rng.Int64N(int64(10*atOnce))}
		known := ids[o.Key]
		if o.Expect, o.Found = values[o.Key], values[o.Key]; rng.IntN(3) == 0 {
			o.Expect = known[rng.IntN(len(known))]
		}
		happened := true
		if rng.IntN(6) == 0 {
			o.Return, happened = -1, rng.IntN(2) == 0
		}
		if happened && (o.Op == command.Write || o.Op == command.CompareAndSwap && o.Expect == o.Found) {
			values[o.Key] = o.ID
		}
		ids[o.Key] = append(known, o.ID)
		ops[i] = o
	}
	for range lies {
		o := &ops[rng.IntN(n)]
		o.Found = ids[o.Key][rng.IntN(len(ids[o.Key]))]
	}
	return ops
}

// searched asks porcupine, which searches all orders.
func searched(t *testing.T, h *History) bool {
	t.Helper()
	keys := map[uint32][]Operation{}
	for _, o := range h.Operations {
		keys[o.Key] = append(keys[o.Key], o)
	}
	for _, ops := range keys {
		switch porcupine.CheckOperationsTimeout(register(0), asked(ops), time.Minute) {
		case porcupine.Illegal:
			return false
		case porcupine.Unknown:
			t.Fatal("the search did not end")
		}
	}
	return true
}

// TestAgainstSearch: the order that follows from the answers exists whenever a search of all
// orders finds one.
func TestAgainstSearch(t *testing.T) { againstSearch(t, 2_000) }

func againstSearch(t *testing.T, seeds uint64) {
	verdicts := map[bool]int{}
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 0))
		ops := random(rng, 2+rng.IntN(14), 1+rng.IntN(2), 1+rng.IntN(8), rng.IntN(3))
		h := &History{Operations: ops}
		if rng.IntN(2) == 0 {
			h = asOf(ops, rng.Int64N(200))
		}
		want := searched(t, h)
		verdicts[want]++
		if got := h.Linearizable(); got != want {
			t.Fatalf("seed %d: %v, a search says %v: %+v", seed, got, want, h.Operations)
		}
	}
	if verdicts[true] < int(seeds)/10 || verdicts[false] < int(seeds)/10 {
		t.Errorf("one-sided: %v", verdicts)
	}
}

// TestPartOfAHistory: what is left out makes no violation, and hides none that the rest shows.
func TestPartOfAHistory(t *testing.T) {
	for seed := range uint64(2_000) {
		rng := rand.New(rand.NewPCG(seed, 2))
		h := History{Operations: random(rng, 2+rng.IntN(60), 2, 1+rng.IntN(8), 0), Part: true}
		h.Operations = slices.DeleteFunc(h.Operations, func(Operation) bool { return rng.IntN(3) == 0 })
		if !h.Linearizable() {
			t.Fatalf("seed %d: no order of %+v", seed, h.Operations)
		}
	}
	write := func(id uint64, call, found int64) Operation {
		return op(command.Write, 0, id, 0, call, call+1, uint64(found))
	}
	read := func(call int64, found uint64) Operation { return op(command.Read, 1, 99, 0, call, call+1, found) }
	for name, ops := range map[string][]Operation{
		"stale":             {write(11, 0, 7), write(12, 2, 8), read(4, 11)},
		"stale, not by who": {read(0, 7), write(12, 2, 8), read(4, 7)},
		"replaced twice":    {write(11, 0, 7), write(12, 2, 7)},
	} {
		if h := (History{Operations: ops, Part: true}); h.Linearizable() {
			t.Errorf("%s: not found", name)
		}
	}
}

func TestLargeHistory(t *testing.T) { largeHistory(t, 30_000) }

// largeHistory checks that time and memory grow only with the length of a history, however many clients
// write one key at a time. A search would need a bit for each pair of operations, 11 GB for 300,000.
func largeHistory(t *testing.T, n int) {
	h := History{Operations: random(rand.New(rand.NewPCG(1, 0)), n, 1, 1024, 0)}
	if !h.Linearizable() {
		t.Error("no order of a history that has one")
	}
	stale := &h.Operations[n/2+slices.IndexFunc(h.Operations[n/2:], func(o Operation) bool { return o.Op == command.Read && o.Return >= 0 })]
	stale.Found = 0
	m, odd := h.Explain()
	if !odd || m.Operations[m.At] != *stale {
		t.Errorf("a stale read: found %v, %v", odd, &m.Operations[m.At])
	}
	var page bytes.Buffer
	if err := m.Draw(&page); err != nil || page.Len() > 1<<20 {
		t.Errorf("drawn with %v, %d bytes", err, page.Len())
	}
}
