package consistency

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// unreportedHistory returns a history of one key as lin-kv reports it. Some of its operations see an old value.
func unreportedHistory(rng *rand.Rand) (h History, mismatches int) {
	values := []uint64{0}
	for i := range int64(3 + rng.IntN(8)) {
		at := 1000 * (i + 5)
		o := Operation{Key: 1, ID: uint64(i + 1), Op: command.Op(rng.IntN(3)), Call: at - rng.Int64N(2000), Return: at + rng.Int64N(2000), Found: values[len(values)-1]}
		if rng.IntN(4) == 0 {
			o.Found = values[rng.IntN(len(values))]
		}
		for _, w := range h.Operations {
			if w.Return >= 0 && w.Return < o.Call && w.writes() && rng.IntN(4) > 0 {
				o.Expect = w.ID
			}
		}
		if o.Op == command.CompareAndSwap && o.Expect == 0 {
			o.Op = command.Write
		}
		if rng.IntN(8) == 0 {
			o.Return = -1
		}
		if o.writes() && (o.Return >= 0 || rng.IntN(2) == 0) {
			values = append(values, o.ID)
		}
		if o.Op == command.Write || o.Op == command.CompareAndSwap && !o.writes() {
			o.Found = Unreported
		}
		if h.Operations = append(h.Operations, o); o.Mismatched() {
			mismatches++
		}
	}
	return h, mismatches
}

// TestUnreportedValues compares the check with Porcupine's search. Without its own search, it must never
// reject a linearizable history, and must agree unless a compare-and-swap failed. Even then it should miss almost nothing.
func TestUnreportedValues(t *testing.T) {
	found, missed := 0, 0
	for seed := range uint64(20_000) {
		h, mismatches := unreportedHistory(rand.New(rand.NewPCG(seed, 1)))
		_, got := h.order()
		want := porcupine.CheckOperations(register(0), asked(h.Operations))
		rest := History{Operations: slices.DeleteFunc(slices.Clone(h.Operations), func(o Operation) bool { return o.Mismatched() })}
		switch {
		case h.Linearizable() != want || h.Unsearched > 0:
			t.Fatalf("seed %d: with the search, linearizable is not %v: %+v", seed, want, h.Operations)
		case got != want && (want || mismatches == 0):
			t.Fatalf("seed %d: linearizable is %v, want %v: %+v", seed, got, want, h.Operations)
		case got != want:
			missed++
		case !want && rest.Linearizable():
			found++
		}
	}
	t.Logf("of the violations that only failed compare-and-swaps show, %d were found and %d missed", found, missed)
	if found < 100 || missed > found/20 {
		t.Fail()
	}
}

// TestSearchIsBounded gives the search 2^60 subsets of unanswered writes to try.
func TestSearchIsBounded(t *testing.T) {
	h := History{Operations: []Operation{
		{Key: 1, ID: 1, Call: 1, Return: 2, Found: Unreported},
		{Key: 1, ID: 2, Op: command.Read, Call: 100, Return: 101, Found: 1},
		{Key: 1, ID: 3, Op: command.CompareAndSwap, Expect: 1, Call: 102, Return: 103, Found: Unreported},
	}}
	for i := range 60 {
		h.Operations = append(h.Operations, Operation{Key: 1, ID: uint64(10 + i), Call: int64(10 + i), Return: -1})
	}
	if !h.Linearizable() || h.Unsearched != 1 {
		t.Errorf("%d keys are unsearched, want one and no violation", h.Unsearched)
	}
}
