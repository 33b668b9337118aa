package machine

import (
	"math"

	"golang.org/x/sys/unix"
)

// addressSpaceLimit returns RLIMIT_AS in bytes, or 0 if there is no limit.
func addressSpaceLimit() int64 {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_AS, &limit) != nil || limit.Cur > math.MaxInt64 {
		return 0
	}
	return int64(limit.Cur)
}

// freeSpace returns the bytes that this user may still write to the file system of dir.
func freeSpace(dir string) (free int64, known bool) {
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil || fs.Blocks == 0 {
		return 0, false
	}
	return int64(fs.Bavail) * int64(fs.Bsize), true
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
