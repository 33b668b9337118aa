package hardware

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// A device that fails after the run, as a full one does, costs the floors and not the result.
func TestFailedFloorIsAWarning(t *testing.T) {
	cfg := config.Defaults()
	cfg.Network, cfg.Storage, cfg.Delay, cfg.Jitter = config.NetworkInproc, config.StorageDisk, 0, 0
	var b Bounds
	logs := t.TempDir()
	if err := b.Measure(&cfg, logs); err != nil || len(b.SyncFloor) == 0 || b.Copying <= 0 {
		t.Fatalf("%d times, %v commands/s, error %v", len(b.SyncFloor), b.Copying, err)
	}
	logs = filepath.Join(logs, "gone")
	if warnings := b.MeasureAgain(&cfg, logs); len(warnings) != 1 || b.SyncFloor != nil || b.Copying != 0 {
		t.Errorf("warnings %q, floors %v and %v", warnings, b.SyncFloor[:min(3, len(b.SyncFloor))], b.Copying)
	}
}

// Replicas copy beside a run that is as fast as it can be, and beside no other.
func TestCopying(t *testing.T) {
	for name, change := range map[string]func(*config.Config){
		"":             func(c *config.Config) { c.Clients, c.Size = 10_000, 64<<10 },
		"virtual time": func(c *config.Config) { c.Network = config.NetworkSim },
		"a rate":       func(c *config.Config) { c.Rate = 1000 },
		"a fault":      func(c *config.Config) { c.Faults = []string{"crash leader at 1s for 1s"} },
		"a delay":      func(c *config.Config) { c.Delay = time.Millisecond },
		"no syncs":     func(c *config.Config) { c.Storage, c.Fsync = config.StorageDisk, "off" },
		"little time":  func(c *config.Config) { c.Duration = 100 * time.Millisecond },
		"much memory":  func(c *config.Config) { c.Nodes, c.Size = 33, 1<<20 },
	} {
		cfg := config.Defaults()
		cfg.Network, cfg.Delay, cfg.Jitter = config.NetworkTCP, 0, 0
		change(&cfg)
		if o, ok := copying(&cfg, ""); ok != (name == "") || ok && (!o.TCP || o.Nodes != cfg.Nodes || o.Clients != cfg.Clients || o.Size != cfg.Size) {
			t.Errorf("%q: %v, %+v", name, ok, o)
		}
	}
}

// TestFloorsOnce: what is known is not measured again.
func TestFloorsOnce(t *testing.T) {
	step := int64(77)
	KnowFloors("nowhere", result.Floors{Clock: &step})
	if f := Floors("nowhere"); f.Clock != &step || f.Loopback != nil {
		t.Errorf("%+v", f)
	}
}
