//go:build !linux

package machine

// addressSpaceLimit returns 0, because the limit is unknown on this platform.
func addressSpaceLimit() int64 { return 0 }

// freeSpace reports that the free space is unknown on this platform.
func freeSpace(string) (free int64, known bool) { return 0, false }

// affinity allows all processors, because the affinity is unknown on this platform.
func affinity() (runsOn func(id int) bool) { return func(int) bool { return true } }
