package plan

import (
	"runtime"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/smr"
)

// TestProcessorsForLogs: each log on a disk has a processor more, unless those would spend a
// quota too soon.
func TestProcessorsForLogs(t *testing.T) {
	c := config.Defaults()
	c.Network, c.Storage = config.NetworkTCP, config.StorageDisk
	n := runtime.GOMAXPROCS(0)
	for has, want := range map[machine.Processors]int{
		{Online: n, Allowed: n}:                n + c.Nodes,
		{Online: n, Allowed: n, Quota: 1}:      n + c.Nodes, // no more can run at a time
		{Online: 64, Allowed: n + 1, Quota: 1}: n,
	} {
		if got := Of(&c).Processors(has); got != want {
			t.Errorf("%+v: %d, want %d", has, got, want)
		}
	}
}

// TestPollers: no more than processors or replicas, and a light open loop leaves a processor free.
func TestPollers(t *testing.T) {
	for _, test := range []struct {
		processors int
		config     config.Config
		want       int
	}{
		{2, config.Config{Nodes: 3}, 2},
		{16, config.Config{Nodes: 3}, 3},
		{16, config.Config{Nodes: 3, Rate: 1000}, 3},
		{1, config.Config{Nodes: 3, Rate: 1000}, 1},
		{2, config.Config{Nodes: 3, Rate: 1e6, Size: 256}, 1},
		{2, config.Config{Nodes: 3, Rate: 1e5, Size: 4096}, 2},
		{2, config.Config{Nodes: 3, Rate: 4e6}, 2},
		{32, config.Config{Nodes: 3, Groups: 100, Loops: 32}, 32},
		{32, config.Config{Nodes: 3, Groups: 100, Loops: 32, Rate: 1000}, 31},
		{32, config.Config{Nodes: 3, Groups: 100, Loops: 4, Rate: 1000}, 4},
		{2, config.Config{Nodes: 3, Groups: 100, Loops: 32, Rate: 1000}, 2},
		{2, config.Config{Nodes: 3, Rate: 1e5, Phases: []string{"steady 1k/s for 39s", "steady 4M/s for 1s"}}, 2},
	} {
		if c := test.config; Of(&c).pollersOn(test.processors) != test.want {
			t.Errorf("%d processors, %v/s of %d B, phases %q: want %d", test.processors, c.Rate, c.Size, c.Phases, test.want)
		}
	}
}

func TestReadsOnDiskShareOneGoroutine(t *testing.T) {
	c := config.Defaults()
	c.Network = config.NetworkInproc
	c.Storage = config.StorageDisk
	if Of(&c).Together() {
		t.Error("replicas that only write share a goroutine")
	}
	c.ReadRatio = 0.95
	if !Of(&c).Together() {
		t.Error("the responses to reads move between goroutines")
	}
}

// TestBurst: what clients within the process hand over at a time makes whole entries, as large as
// the configuration lets them be. One command too many is an entry of its own.
func TestBurst(t *testing.T) {
	c := config.Defaults()
	c.Network = config.NetworkInproc
	for size := 1; size <= 1<<20; size += 1 + size/3 {
		c.Size = size
		entry := min(max(c.BatchBytes/command.Size(size), 1), c.Batch)
		burst := Of(&c).burst()
		if burst < 1 || burst%entry != 0 && burst != client.DefaultBurst {
			t.Errorf("%d commands of %d bytes at a time, %d make an entry", burst, size, entry)
		}
		if bytes := burst * command.Size(size); burst > entry && bytes > 4*c.BatchBytes {
			t.Errorf("%d commands of %d bytes at a time leave the cache", burst, size)
		}
	}
}

// TestBurstOverTCP checks that a burst of large commands stays in the processor's cache, and that small
// commands still share their system calls.
func TestBurstOverTCP(t *testing.T) {
	for _, want := range []struct {
		size, clients int
		rate          float64
		burst         int
	}{
		{256, 1024, 0, 512}, {256, 16384, 0, 936}, {256, 1024, 8e6, 936}, {16, 16384, 0, 1024}, {1000, 1024, 0, 512},
		{4 << 10, 1024, 0, 120}, {64 << 10, 1024, 0, 7}, {64 << 10, 1024, 1e5, 7}, {1 << 20, 16, 0, 1},
	} {
		c := config.Defaults()
		c.Network, c.Inflight = config.NetworkTCP, 1
		c.Size, c.Clients, c.Rate = want.size, want.clients, want.rate
		if got := Of(&c).burst(); got != want.burst {
			t.Errorf("%+v: a burst has %d commands", want, got)
		}
	}
}

// TestBurstOfGroupsOverTCP checks that many clients do not enlarge a burst that is divided among groups.
func TestBurstOfGroupsOverTCP(t *testing.T) {
	for rate, want := range map[float64]int{0: 512, 1e5: 702} {
		c := config.Defaults()
		c.Network, c.Inflight = config.NetworkTCP, 1
		c.Groups, c.Clients, c.Rate = 4096, 4096, rate
		if got := Of(&c).burst(); got != want {
			t.Errorf("at a rate of %v, a burst has %d commands, want %d", rate, got, want)
		}
	}
}

func TestLoadGeneratorsAreSpreadOverLoops(t *testing.T) {
	for loops, want := range map[int]int{2: 2, 64: 64, 96: 64} {
		c := config.Config{Network: config.NetworkTCP, Nodes: 3, Clients: 64, Groups: 1000, Loops: loops}
		if o := Of(&c).ClientOptions(new(smr.Protocol)); o.Workers != want || !o.PerLoop {
			t.Errorf("%d loops have %d load generators (one per loop: %v), want %d", loops, o.Workers, o.PerLoop, want)
		}
	}
}

func TestOneProcessorOnlyWithoutParallelWork(t *testing.T) {
	t.Setenv("GOMAXPROCS", "")
	for name, change := range map[string]func(*config.Config){
		"":            func(*config.Config) {},
		"two clients": func(c *config.Config) { c.Clients = 2 },
		"pipelined":   func(c *config.Config) { c.Inflight = 2 },
		"open loop":   func(c *config.Config) { c.Rate = 100 },
		"a proxy":     func(c *config.Config) { c.Nodes = 3 },
		"a program":   func(c *config.Config) { c.Exec = "./node" },
	} {
		c := config.Defaults()
		c.Exec, c.Nodes, c.Clients = config.Described("server.yaml"), 1, 1
		change(&c)
		if got := Of(&c).WantsOneProcessor(); got != (name == "") {
			t.Errorf("%q: got %v", name, got)
		}
	}
}
