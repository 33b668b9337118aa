//go:build !linux && !darwin && !windows

package machine

// The hardware is unknown on these platforms.

func cpuModel() string { return "" }

func physicalMemory() int64 { return 0 }

func systemMemory() Memory { return Memory{} }

func freeSpace(string) (free int64, known bool) { return 0, false }
