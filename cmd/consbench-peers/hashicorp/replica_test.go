package hashicorp

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/consbench/consbench/bench/smr"
)

type stateless struct{ smr.StateMachine }

func (stateless) Apply([]byte, bool) []byte { return nil }

// TestSnapshotsGoByBytes: a log keeps as many bytes of large entries as of small ones.
func TestSnapshotsGoByBytes(t *testing.T) {
	for size, want := range map[int][]uint64{1 << 10: {2049, 2049}, 256 << 10: {9, 9}} {
		r := &replica{cluster: new(cluster), trailing: make(chan uint64, 10)}
		f, entry := &fsm{replica: r, machine: stateless{}}, &raft.Log{Data: make([]byte, size)}
		for range (5 << 20) / size {
			f.Apply(entry)
		}
		var got []uint64
		for len(r.trailing) > 0 {
			got = append(got, <-r.trailing)
		}
		if !slices.Equal(got, want) {
			t.Errorf("5 MiB in entries of %d bytes: snapshots that keep %v entries, want %v", size, got, want)
		}
	}
}
