package machine

import "golang.org/x/sys/unix"

func cpuModel() string {
	model, _ := unix.Sysctl("machdep.cpu.brand_string") // It is empty after an error.
	return model
}

func physicalMemory() int64 {
	size, _ := unix.SysctlUint64("hw.memsize") // It is 0 after an error.
	return int64(size)
}

// systemMemory returns the limit that all processes share. It leaves out the swap space, which has no fixed size
// on macOS.
func systemMemory() Memory { return Memory{Shared: physicalMemory()} }
