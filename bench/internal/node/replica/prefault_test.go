package replica

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
)

// A live replica must reach its first snapshot without new memory, whose page faults would be measured.
func TestPrefaultCoversTheFirstSnapshot(t *testing.T) {
	for _, order := range []*smr.PartialOrder{nil, {}} {
		r := &Group{Options: Options{
			Protocol: smr.Protocol{PartialOrder: order}, Sessions: 16, Keys: 20_000, InMemory: true,
			Core: smr.Config{Peers: []smr.NodeID{1, 2, 3}, Prefault: true, Memory: new(arena.Pool)},
		}}
		r.state = r.NewState()
		s := &r.snapshot
		s.init(r, 0)
		if len(r.state.frozen) != 2 {
			t.Errorf("%d snapshots have buffers, want 2", len(r.state.frozen))
		}
		meta := []byte("meta")
		if n := testing.AllocsPerRun(4, func() { r.state.releaseExcept(r.state.freeze(meta)) }); n > 0 {
			t.Errorf("a snapshot needs %v allocations", n)
		}
		taken, runs := uint64(0), uint64(0)
		allocations := testing.AllocsPerRun(1, func() { // It runs twice, and takes half of the log each time.
			for runs++; taken < runs*s.threshold()/2; {
				taken += uint64(len(r.Core.Memory.Get(1).Bytes))
			}
		})
		if allocations > 0 {
			t.Errorf("a log of %d bytes needs %v allocations", s.threshold(), allocations)
		}
	}
}
