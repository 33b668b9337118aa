package machine

import (
	"math"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

func physicalMemory() int64 {
	physical, _ := installedMemory("/")
	return physical
}

// systemMemory returns the limit that all processes share.
func systemMemory() Memory { return sharedMemory("/") }

// sharedMemory reads the physical memory and the cgroup limits from the system files below root.
func sharedMemory(root string) Memory {
	physical, swap := installedMemory(root)
	if physical == 0 {
		return Memory{}
	}
	all := physical + swap
	both := all
	for _, dir := range groups(root, "memory") {
		limit := func(name string) int64 {
			n, err := strconv.ParseInt(strings.TrimSpace(read(dir, name)), 10, 64)
			if err != nil { // there is no such file, or it says "max"
				return math.MaxInt64
			}
			return n
		}
		physical = min(physical, limit("memory.max"), limit("memory.limit_in_bytes")) // versions 2 and 1
		swap = min(swap, limit("memory.swap.max"))
		both = min(both, limit("memory.memsw.limit_in_bytes"))
	}
	both = min(both, physical+swap)
	return Memory{Shared: both, ByCgroup: both < all}
}

// addressSpaceLimit returns RLIMIT_AS in bytes, or 0 if there is no limit.
func addressSpaceLimit() int64 {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_AS, &limit) != nil || limit.Cur > math.MaxInt64 {
		return 0
	}
	return int64(limit.Cur)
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
