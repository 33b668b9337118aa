package client

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestBurstGrowsWithTheProposers(t *testing.T) {
	for _, c := range []struct {
		o              Options
		replicas, want int
	}{
		{Options{Burst: 234, Size: 256}, 9, 234},
		{Options{Burst: 234, Size: 256, Routing: smr.ToNearest}, 3, 702},
		{Options{Burst: 234, Size: 256, Routing: smr.ToNearest}, 9, 936},
		{Options{Burst: 512, Size: 8, Routing: smr.ToNearest}, 9, DefaultBurst},
		{Options{Burst: 512, Size: 256, Routing: smr.ToNearest}, 3, 512},
		{Options{Burst: 8, Size: 64 << 10, Routing: smr.ToNearest}, 9, 8},
		{Options{Size: 256, Routing: smr.ToNearest}, 9, DefaultBurst}, // as in every simulation
	} {
		if got := c.o.burst(c.replicas); got != c.want {
			t.Errorf("burst %d, size %d, %d replicas: got %d, want %d", c.o.Burst, c.o.Size, c.replicas, got, c.want)
		}
	}
}
