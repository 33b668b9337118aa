package client

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// TestSamplesKeepTheHottestKeys gives one hot key a tenth of all operations. Both samples must keep
// all of its writes, but the sample of Gets must not favour it.
func TestSamplesKeepTheHottestKeys(t *testing.T) {
	o := Options{Keys: 1000, Mix: workload.Mix{Reads: .5, Keys: workload.Zipfian}, ReadMode: smr.ReadStale}
	const limit = 20_000
	h, rng := NewHistory(&o, limit), rand.New(rand.NewPCG(1, 1))
	hot, hotWrites := h.Sample.Hot[0], 0
	for i := range smr.Time(400_000) {
		op := Operation{Key: 1 + rng.Uint32N(1000), ID: command.ID(uint32(i%64), uint64(i/64)), Call: i * Slice / 1000, Return: i*Slice/1000 + 1}
		if rng.IntN(10) == 0 {
			op.Key = hot
		}
		if rng.IntN(2) == 0 {
			op.Op = command.Get
		} else if op.Key == hot {
			hotWrites++
		}
		h.Add(op)
	}
	if h.Sample.Keys == 0 || h.Sample.Whole() || !h.Sample.Has(hot, 0) || len(h.Operations) > limit {
		t.Errorf("the history has %d operations in %+v", len(h.Operations), h.Sample)
	}
	l, hotGets := h.Stale, 0.0
	for _, w := range l.Writes {
		if w.Key == hot {
			hotWrites--
		}
	}
	for _, get := range l.Gets {
		if get.Key == hot {
			hotGets++
		}
	}
	if share := hotGets / float64(len(l.Gets)); hotWrites != 0 || l.Sample.Keys == 0 || l.Sample.Until != smr.Never || math.Abs(share-.1) > .015 {
		t.Errorf("%d writes of the hot key are missing, and it has %.3f of the Gets in %+v", hotWrites, share, l.Sample)
	}
}

// TestStaleSampleOfOneKeyEnds checks that a log that cannot drop keys ends instead of leaving gaps.
func TestStaleSampleOfOneKeyEnds(t *testing.T) {
	l := newStaleLog(1, 10, HotKeys{})
	for i := range smr.Time(100) {
		l.add(&Operation{Key: 1, Call: 10 * i, Return: 10*i + 5})
	}
	if late := (Operation{Key: 1, Op: command.Get, Return: 406}); len(l.Writes) != 41 || l.Sample.Until != 405 || l.Sample.Has(&late) {
		t.Errorf("%d writes in %+v", len(l.Writes), l.Sample)
	}
}

// TestOpenLoopGetsReachAllNearestReplicas checks that a live open loop does not send all Gets to one
// of several replicas that are equally near, which would hide the staleness of the others.
func TestOpenLoopGetsReachAllNearestReplicas(t *testing.T) {
	b := newBed(t, Options{
		Sessions: 6, Inflight: 8, Rate: 1e9 / 10, Arrival: "constant", Recent: true,
		Keys: 1, Mix: workload.Mix{Reads: 1, Keys: workload.Uniform}, ReadMode: smr.ReadStale,
	})
	b.Control.Start(0, 60)
	b.turn(60)
	for i, box := range b.boxes {
		if n := len(box.Swap()) / command.Size(0); n != 2 {
			t.Errorf("replica %d got %d of 6 Gets", i+1, n)
		}
	}
}
