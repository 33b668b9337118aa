//go:build !linux

package machine

import (
	"runtime/metrics"
	"time"
)

// addressSpaceLimit returns 0, because the limit is unknown on this platform.
func addressSpaceLimit() int64 { return 0 }

// memoryInUse returns the bytes that the Go runtime has mapped, and how many of them it has not returned to the
// system. Unlike the resident set, these include the pages that the system has compressed or swapped out.
func memoryInUse() (mapped, resident int64) {
	released := []metrics.Sample{{Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(released)
	mapped = RuntimeMemory()
	return mapped, mapped - int64(released[0].Value.Uint64())
}

// busy returns nothing, because the load of the processors is unknown on this platform.
func busy(string) map[int]time.Duration { return nil }

// groups returns nothing, because only Linux has control groups.
func groups(_, _ string) []string { return nil }

// affinity selects no processor, because [busy] lists none.
func affinity() (runsOn func(id int) bool) { return func(int) bool { return false } }
