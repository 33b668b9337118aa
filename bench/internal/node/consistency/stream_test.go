package consistency

import (
	"bytes"
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
)

// feed passes the calls and responses of a history to s in the order of time.
func feed(s *Stream, ops []Operation) *Stream {
	type event struct {
		at       int64
		returned int
		o        *Operation
	}
	var events []event
	for i := range ops {
		events = append(events, event{ops[i].Call, 0, &ops[i]})
		if ops[i].Return >= 0 {
			events = append(events, event{ops[i].Return, 1, &ops[i]})
		}
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), a.returned-b.returned) })
	for _, e := range events {
		if e.returned == 1 {
			s.Return(*e.o)
		} else {
			s.Call(*e.o)
		}
	}
	return s
}

// withGets turns the reads of a history into Gets, whose IDs collide with those of writes.
func withGets(rng *rand.Rand, ops []Operation) {
	for i := range ops {
		if ops[i].Op == command.Read {
			ops[i].Op, ops[i].ID = command.Get, ops[rng.IntN(len(ops))].ID
		}
	}
}

// readOlder makes one read return the version that an operation shortly before it found. Unlike
// a random version, that is often still legal, so it tests the boundary.
func readOlder(rng *rand.Rand, ops []Operation) {
	i := rng.IntN(len(ops))
	if from := ops[max(0, i-rng.IntN(12))]; ops[i].OnlyReads() && from.Key == ops[i].Key {
		ops[i].Found = from.Found
	}
}

// TestStreamAgreesWithOtherCheckers compares the stream with the offline checker, and on short
// histories also with a search of all orders. With a tiny archive it may miss a violation, but
// only if it says that it left something unchecked.
func TestStreamAgreesWithOtherCheckers(t *testing.T) { streamAgrees(t, 1_500) }

func streamAgrees(t *testing.T, seeds int) {
	verdicts := map[bool]int{}
	for seed := range uint64(seeds) {
		rng := rand.New(rand.NewPCG(seed, 3))
		n := 2 + rng.IntN([]int{12, 60}[seed%2])
		ops := random(rng, n, 1+rng.IntN(2), 1+rng.IntN(12), rng.IntN(4)/2)
		withGets(rng, ops)
		for range rng.IntN(8) {
			readOlder(rng, ops)
		}
		h := &History{Operations: ops}
		first, bad := h.Explain()
		verdicts[bad]++
		if n < 12 && searched(t, h) == bad {
			t.Fatalf("seed %d: the search disagrees with the offline checker: %+v", seed, ops)
		}
		s := feed(NewStream(2, 0), ops)
		if (s.Misfit != nil) != bad || s.Unchecked > 0 || s.Operations != uint64(n) {
			t.Fatalf("seed %d: misfit %+v, want a violation: %v, in %+v", seed, s.Misfit, bad, ops)
		}
		if bad && s.Misfit.Operations[s.Misfit.At].Return > first.Operations[first.At].Return {
			t.Fatalf("seed %d: found %v, but %v is earlier", seed, &s.Misfit.Operations[s.Misfit.At], &first.Operations[first.At])
		}
		tiny := NewStream(2, 0)
		tiny.replaced.limit = 1 + rng.IntN(6)
		if found := feed(tiny, ops).Misfit != nil; found && !bad || bad && !found && tiny.Unchecked == 0 {
			t.Fatalf("seed %d: with a tiny archive: found %v, want %v, in %+v", seed, found, bad, ops)
		}
	}
	if verdicts[true] < seeds/5 || verdicts[false] < seeds/5 {
		t.Errorf("one-sided: %v", verdicts)
	}
}

// busyKey runs n writes on key 1, one after another from time 10 on, and returns the last version.
// Write i is acknowledged at 10*i+5.
func busyKey(s *Stream, n int, each func(i int64)) (last uint64) {
	for i := int64(1); i <= int64(n); i++ {
		w := Operation{Client: 2, Key: 1, ID: command.ID(2, uint64(i)), Call: 10 * i, Return: 10*i + 5, Found: last}
		s.Call(w)
		s.Return(w)
		last = w.ID
		each(i)
	}
	return last
}

func get(s *Stream, key uint32, call, end int64, found uint64) {
	o := Operation{Client: 7, Key: key, ID: command.ID(7, 0), Op: command.Get, Call: call, Return: end, Found: found}
	s.Call(o)
	s.Return(o)
}

// TestStreamMemoryIsBounded runs a hot key beside a write that never returns, and then reads a
// version whose replacement is no longer among the recent operations.
func TestStreamMemoryIsBounded(t *testing.T) {
	const n = 3 * keptOperations
	s := NewStream(5_000_000, 0)
	s.replaced.limit = 2 * keptOperations
	s.Call(Operation{Key: 1, ID: command.ID(0, 0)})
	busyKey(s, n, func(int64) {})
	if s.Misfit != nil || len(s.replaced.at) != s.replaced.limit || len(s.recent) != keptOperations || len(s.open) != 1 || len(s.chains) != 0 {
		t.Fatalf("misfit %v, %d versions, %d operations, %d open, %d chains", s.Misfit, len(s.replaced.at), len(s.recent), len(s.open), len(s.chains))
	}
	get(s, 1, 1e6, 2e6, command.ID(2, 19_999))
	want := "client 7 started a read of key 1 at 1.000ms and got version 2.19999 at 2.000ms, but write 2.20000 of client 2 " +
		"had replaced that version and was acknowledged at 0.200ms, 0.800ms before the read started"
	if s.Misfit == nil || s.Misfit.StaleRead() != want {
		t.Fatalf("misfit %v, want %q", s.Misfit != nil, want)
	}
	var page bytes.Buffer
	if err := s.Misfit.Draw(&page); err != nil || !bytes.Contains(page.Bytes(), []byte("read(k1) -\\u003e 2.19999")) {
		t.Errorf("the page lacks the read: %v", err)
	}
}

func TestStaleReadAfterAnotherRead(t *testing.T) {
	s := NewStream(1, 0)
	s.Call(Operation{Key: 1, ID: command.ID(0, 4)})
	get(s, 1, 1e6, 2e6, command.ID(0, 4))
	get(s, 1, 3e6, 4e6, 0)
	want := "client 7 started a read of key 1 at 3.000ms and got the initial version at 4.000ms, but client 7 had already read " +
		"the newer version 0.4 at 2.000ms, 1.000ms before the read started"
	if s.Misfit == nil || s.Misfit.StaleRead() != want {
		t.Fatalf("misfit %+v, want %q", s.Misfit, want)
	}
}

func TestStaleMode(t *testing.T) {
	period := measure.NewPeriod()
	period.Set(100, 1e9)
	s := NewStream(2, 0)
	s.AllowStale(period)
	s.replaced.limit = 50
	// A partitioned replica keeps returning version 2.1, which was replaced at time 25.
	last := busyKey(s, 1000, func(i int64) { get(s, 1, 10*i+6, 10*i+7, command.ID(2, 1)) })
	get(s, 1, 20_000, 20_001, last)
	get(s, 2, 20_000, 20_001, 0)
	if got := s.Staleness; s.Misfit != nil || got.Reads != 993 || got.Stale != 991 || got.AtLeast != 0 || got.Age.Max() != 10_006-25 || got.Age.Min() != 0 {
		t.Fatalf("misfit %v, %+v, oldest %d", s.Misfit, got, got.Age.Max())
	}
	get(s, 1, 20_000, 20_001, command.ID(2, 5))
	if s.Staleness.AtLeast != 1 || s.Unchecked != 1 || s.Staleness.Age.Max() > 20_000-65 {
		t.Errorf("a forgotten version: %+v, oldest %d", s.Staleness, s.Staleness.Age.Max())
	}

	s = NewStream(2, 0)
	s.AllowStale(period)
	get(s, 2, 200, 201, busyKey(s, 3, func(int64) {}))
	if s.Misfit == nil || s.Misfit.Why() != "it returned the value 2.3, but no client had tried to write that value yet" {
		t.Errorf("a version of another key: %+v", s.Misfit)
	}
}

func BenchmarkStream(b *testing.B) {
	s := NewStream(1, 0)
	b.ReportAllocs()
	busyKey(s, b.N, func(int64) {})
}
