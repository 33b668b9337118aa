package machine

import (
	"cmp"
	"strings"
)

// UnknownCPU is the result of [CPUModel] if the system does not name its processor.
const UnknownCPU = "unknown"

// CPUModel returns the name of this machine's processor, or [UnknownCPU].
func CPUModel() string { return cmp.Or(strings.TrimSpace(cpuModel()), UnknownCPU) }

// PhysicalMemory returns the size of this machine's memory in bytes, or 0 if it is unknown.
func PhysicalMemory() int64 { return physicalMemory() }
