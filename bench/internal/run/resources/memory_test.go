package resources

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/smr"
)

// TestMemoryEstimate compares the estimate with the peak resident set of the same runs of Raft on
// linux/amd64. The estimate must not be higher, because it would then refuse runs that fit.
func TestMemoryEstimate(t *testing.T) {
	for i, c := range []struct {
		nodes, size, clients int
		duration             time.Duration
		network              string
		measured             int64 // MiB
	}{
		{9, 1 << 20, 16, 50 * time.Millisecond, config.NetworkSim, 437},
		{3, 1 << 20, 1000, 100 * time.Millisecond, config.NetworkSim, 261},
		{17, 64 << 10, 100, 100 * time.Millisecond, config.NetworkSim, 538},
		{33, 1 << 20, 1, 4 * time.Millisecond, config.NetworkSim, 109},
		{3, 256, 1_000_000, time.Millisecond, config.NetworkSim, 847},
		{9, 256, 200_000, time.Millisecond, config.NetworkSim, 549},
		{9, 1 << 20, 1000, 100 * time.Millisecond, config.NetworkInproc, 111},
	} {
		cfg := config.Defaults()
		cfg.Nodes, cfg.Size, cfg.Clients, cfg.Duration, cfg.Network, cfg.Warmup = c.nodes, c.size, c.clients, c.duration, c.network, 0
		cfg = cfg.Completed()
		if _, total := memory(plan.Of(&cfg), new(smr.Protocol)); total>>20 > c.measured || total>>20 < c.measured/4 {
			t.Errorf("case %d: the estimate is %d MiB, and the run takes %d MiB", i, total>>20, c.measured)
		}
	}
}

func TestMemoryCheckRefusesOnlyWhatCannotFit(t *testing.T) {
	limits := machine.Memory{AddressSpace: 4 << 30, Reserved: 1700 << 20}
	for name, c := range map[string]struct {
		change func(*config.Config)
		fits   bool
	}{
		"large":           {func(*config.Config) {}, false},
		"few nodes":       {func(c *config.Config) { c.Nodes, c.Retain = 9, 16<<20 }, true},
		"little retained": {func(c *config.Config) { c.Retain = 16 << 20 }, true},
		"a low rate":      {func(c *config.Config) { c.Rate = 1 }, true},
		"slow links":      {func(c *config.Config) { c.Bandwidth = 1 << 20 }, true},
	} {
		cfg := config.Defaults()
		cfg.Protocols, cfg.Nodes, cfg.Size, cfg.Clients = []string{"p"}, 128, 1<<20, 1000
		cfg.Retain = 1 << 30
		cfg = cfg.Completed()
		c.change(&cfg)
		if err := CheckMemory(plan.Of(&cfg), []smr.Protocol{{Name: "p"}}, limits); (err == nil) != c.fits {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestMemoryCheckCountsKeyValueStates(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*config.Config)
		want   string // in the error; empty if the run fits
	}{
		"three replicas":  {func(*config.Config) {}, ""},
		"five replicas":   {func(c *config.Config) { c.Nodes = 5 }, "each replica stores 1.00 GiB (--keys times --size), and 5 replicas run here"},
		"five processes":  {func(c *config.Config) { c.Nodes, c.Processes = 5, true }, "5 replicas run here"},
		"a snapshot":      {func(c *config.Config) { c.Faults = []string{"crash leader at 1s"} }, "lower --keys"},
		"remote replicas": {func(c *config.Config) { c.Nodes, c.Cluster = 5, []string{"a", "b", "c", "d", "e"} }, ""},
		"without values":  {func(c *config.Config) { c.Nodes, c.ReadRatio = 5, 0 }, ""},
	} {
		cfg := config.Defaults()
		cfg.Protocols, cfg.Nodes, cfg.Network, cfg.ReadRatio, cfg.Keys, cfg.Size = []string{"p"}, 3, config.NetworkTCP, .5, 1<<20, 1016
		c.change(&cfg)
		err := CheckMemory(plan.Of(&cfg), []smr.Protocol{{Name: "p"}}, machine.Memory{Shared: 4 << 30})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestMemoryEstimateCountsClients(t *testing.T) {
	for name, c := range map[string]struct {
		change      func(*config.Config)
		least, most int64 // MiB; most is the measured peak resident set of Raft on linux/amd64
	}{
		"payloads on client links": {func(c *config.Config) { c.Topology, c.Clients, c.Size = "wan5", 16_000, 64<<10 }, 600, 1693},
		"values on client links": {func(c *config.Config) {
			c.Topology, c.Clients, c.Size, c.Keys, c.ReadMode, c.ReadRatio = "wan5", 4000, 64<<10, 10, smr.ReadIndex, 1
		}, 150, 1074},
		"unused session numbers": {func(c *config.Config) {
			c.Topology, c.Clients, c.Size = "wan5", 200_000, 1
			c.ClientRegions = []string{"us-east-1=1000", "eu-west-1=1", "us-west-2=1", "ap-northeast-1=1"}
		}, 150, 190},
		"slots for Gets": {func(c *config.Config) {
			c.Clients, c.Inflight, c.Size, c.Keys, c.ReadMode, c.ReadRatio = 30_000, 64, 8, 1000, smr.ReadIndex, 1
		}, 250, 941},
	} {
		cfg := config.Defaults()
		cfg.Nodes, cfg.Duration, cfg.Warmup, cfg.Retain, cfg.Delay = 3, time.Millisecond, 0, 1<<20, 0
		c.change(&cfg)
		if _, total := memory(plan.Of(&cfg), new(smr.Protocol)); total>>20 < c.least || total>>20 > c.most {
			t.Errorf("%s: the estimate is %d MiB, want %d to %d MiB", name, total>>20, c.least, c.most)
		}
	}
}
