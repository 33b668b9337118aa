package machine

import (
	"fmt"
	"math"
	"os"

	"golang.org/x/sys/unix"
)

func cpuModel() string { return modelInCPUInfo(read("/", "proc/cpuinfo")) }

func physicalMemory() int64 { return counters(read("/", "proc/meminfo"))["MemTotal:"] << 10 }

// systemMemory returns the limit that all processes share.
func systemMemory() Memory { return sharedMemory("/") }

// addressSpaceLimit returns RLIMIT_AS in bytes, or 0 if there is no limit.
func addressSpaceLimit() int64 {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_AS, &limit) != nil || limit.Cur > math.MaxInt64 {
		return 0
	}
	return int64(limit.Cur)
}

// memoryInUse returns the bytes of address space that this process has mapped, and how many bytes of
// its own are resident. Both are 0 if they are unknown.
func memoryInUse() (mapped, resident int64) {
	var files int64
	pageSize := int64(os.Getpagesize())
	if _, err := fmt.Sscan(read("/", "proc/self/statm"), &mapped, &resident, &files); err != nil {
		return 0, 0
	}
	return mapped * pageSize, (resident - files) * pageSize
}

// affinity reports which processors this process may run on. It allows all of them if there are too
// many for the system call.
func affinity() (runsOn func(id int) bool) {
	var set unix.CPUSet
	if unix.SchedGetaffinity(0, &set) != nil {
		return func(int) bool { return true }
	}
	return set.IsSet
}
