package machine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// UnknownCPU is the result of [CPUModel] if the system does not name its processor.
const UnknownCPU = "unknown"

// CPUModel returns the name of this machine's processor, or [UnknownCPU].
func CPUModel() string { return cmp.Or(strings.TrimSpace(cpuModel()), UnknownCPU) }

// PhysicalMemory returns the size of this machine's memory in bytes, or 0 if it is unknown.
func PhysicalMemory() int64 { return physicalMemory() }

// modelInCPUInfo returns the processor model in the text of /proc/cpuinfo, or "". Kernels for arm64 give no name,
// but the numbers of the implementer and the design of each core. A processor can mix several designs.
func modelInCPUInfo(text string) string {
	var implementer string
	var designs []string
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(line, ":")
		value = strings.TrimSpace(value)
		switch strings.TrimSpace(key) {
		case "model name":
			return value
		case "CPU implementer":
			implementer = value
		case "CPU part":
			designs = append(designs, fmt.Sprintf("Arm implementer %s part %s", implementer, value))
		}
	}
	slices.Sort(designs)
	return strings.Join(slices.Compact(designs), " + ")
}
