package machine

import "testing"

func TestHardwareIsKnown(t *testing.T) {
	if CPUModel() == UnknownCPU {
		t.Error("the CPU model is unknown")
	}
	for name, size := range map[string]int64{"physical memory": PhysicalMemory(), "limit": MemoryLimits().Shared} {
		if size < 64<<20 || size > 1<<50 {
			t.Errorf("the %s is %d bytes", name, size)
		}
	}
}

// TestThisMachine: what is read here fits together.
func TestThisMachine(t *testing.T) {
	p := Available()
	if p.Allowed < 1 || p.Online < p.Allowed || p.Usable() <= 0 || p.Usable() > float64(p.Allowed) {
		t.Errorf("%+v", p)
	}
}
