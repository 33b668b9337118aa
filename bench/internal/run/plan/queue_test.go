package plan

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// TestQueueBytes checks that the queue is short only where that cannot limit the throughput.
func TestQueueBytes(t *testing.T) {
	library := smr.Protocol{Library: func(smr.LibraryConfig) (smr.StartReplica, error) { return nil, nil }}
	for name, test := range map[string]struct {
		change func(*config.Config)
		want   int
	}{
		"large commands":   {func(*config.Config) {}, 1 << 20},
		"largest commands": {func(c *config.Config) { c.Size = 1 << 20 }, 0},
		"small commands":   {func(c *config.Config) { c.Size = 4 << 10 }, 0},
		"a simulation":     {func(c *config.Config) { c.Network = config.NetworkSim }, 0},
		"a delay":          {func(c *config.Config) { c.Delay = time.Millisecond }, 0},
		"a disk":           {func(c *config.Config) { c.Storage = config.StorageDisk }, 0},
		"an open loop":     {func(c *config.Config) { c.Rate = 1000 }, 0},
		"processes":        {func(c *config.Config) { c.Processes = true }, 0},
		"groups":           {func(c *config.Config) { c.Groups = 4 }, 0},
	} {
		c := config.Defaults()
		c.Network, c.Size = config.NetworkTCP, 48<<10
		c.Delay, c.Jitter = 0, 0
		if Of(&c).Pollers() == 0 {
			test.want = 0 // This platform does not poll.
		}
		test.change(&c)
		if got := Of(&c).QueueBytes(&library); got != 0 {
			t.Errorf("%s: a library gets only %d bytes", name, got)
		}
		if got := Of(&c).QueueBytes(new(smr.Protocol)); got != test.want {
			t.Errorf("%s: got %d bytes, want %d", name, got, test.want)
		}
	}
}
