package collect

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestCatchUpAfterRestart(t *testing.T) {
	var c CatchUps
	// Node 1 applies ten entries per step. These are the entries of node 2, which is down at 0.
	for step, applied := range []uint64{10, 0, 10, 29, 30, 0, 30, 40, 0, 40, 50} {
		replicas := []cluster.ReplicaStatus{{ID: 1, Up: true}, {ID: 2, Up: applied > 0}}
		replicas[0].View.Applied = 10 * uint64(step+1)
		replicas[1].View.Applied = applied
		c.Observe(smr.Time(100+step), replicas)
	}
	got := []result.Recovery{{Node: 2, At: 2}, {Node: 2, At: 6}, {Node: 2, At: 9}, {Node: 1, At: 20}}
	c.Store(got, 100)
	want := []result.Recovery{
		{Node: 2, At: 2, CatchUp: 2},
		{Node: 2, At: 6, CatchUp: 2, CatchUpAtLeast: true}, // It crashed again.
		{Node: 2, At: 9, CatchUp: 1, CatchUpAtLeast: true}, // The period ended.
		{Node: 1, At: 20},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
