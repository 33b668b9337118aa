package bench

import (
	"runtime"
	"testing"

	"github.com/consbench/consbench/bench/machine"
)

// TestProcessorsForLogs: each log on a disk has a processor more, unless those would spend a
// quota too soon.
func TestProcessorsForLogs(t *testing.T) {
	c := Defaults()
	c.Network, c.Storage = NetworkTCP, StorageDisk
	n := runtime.GOMAXPROCS(0)
	for has, want := range map[machine.Processors]int{
		{Online: n, Allowed: n}:                n + c.Nodes,
		{Online: n, Allowed: n, Quota: 1}:      n + c.Nodes, // no more can run at a time
		{Online: 64, Allowed: n + 1, Quota: 1}: n,
	} {
		if got := (plan{&c}).processors(has); got != want {
			t.Errorf("%+v: %d, want %d", has, got, want)
		}
	}
}

// TestPollers: no more than processors or replicas, and a light open loop leaves a processor free.
func TestPollers(t *testing.T) {
	for _, test := range []struct {
		processors int
		config     Config
		want       int
	}{
		{2, Config{Nodes: 3}, 2},
		{16, Config{Nodes: 3}, 3},
		{16, Config{Nodes: 3, Rate: 1000}, 3},
		{1, Config{Nodes: 3, Rate: 1000}, 1},
		{2, Config{Nodes: 3, Rate: 1e6, Size: 256}, 1},
		{2, Config{Nodes: 3, Rate: 1e5, Size: 4096}, 2},
		{2, Config{Nodes: 3, Rate: 4e6}, 2},
		{2, Config{Nodes: 3, Rate: 1e5, Phases: []string{"steady 1k/s for 39s", "steady 4M/s for 1s"}}, 2},
	} {
		if c := test.config; (plan{&c}).pollersOn(test.processors) != test.want {
			t.Errorf("%d processors, %v/s of %d B, phases %q: want %d", test.processors, c.Rate, c.Size, c.Phases, test.want)
		}
	}
}
