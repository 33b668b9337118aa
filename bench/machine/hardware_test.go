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

func TestModelInCPUInfo(t *testing.T) {
	core := func(part string) string {
		return "processor\t: 0\nCPU implementer\t: 0x41\nCPU architecture: 8\nCPU part\t: " + part + "\n\n"
	}
	for _, c := range []struct{ text, want string }{
		{"", ""},
		{"model\t\t: 1\nmodel name\t: AMD EPYC 7R13\n", "AMD EPYC 7R13"},
		{core("0xd40") + core("0xd40"), "Arm implementer 0x41 part 0xd40"},
		{core("0xd0b") + core("0xd05") + core("0xd0b"), "Arm implementer 0x41 part 0xd05 + Arm implementer 0x41 part 0xd0b"},
	} {
		if got := modelInCPUInfo(c.text); got != c.want {
			t.Errorf("%q: got %q, want %q", c.text, got, c.want)
		}
	}
}
