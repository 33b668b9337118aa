package measure

import (
	"maps"
	"reflect"
	"runtime"
)

// LiveHeap forces a garbage collection and returns the bytes of all reachable objects of the process.
func LiveHeap() int64 {
	runtime.GC()
	runtime.GC() // The contents of a sync.Pool survive one collection.
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// SliceBytes returns the size of the array behind s.
func SliceBytes[T any](s []T) int64 { return int64(cap(s)) * int64(reflect.TypeFor[T]().Size()) }

// MapBytes returns the memory of m. That depends on its random hash seed and on earlier deletions, so
// MapBytes measures a clone, which has the same layout. No other goroutine may allocate meanwhile.
func MapBytes[K comparable, V any](m map[K]V) int64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	clone := maps.Clone(m)
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(clone)
	return int64(after.TotalAlloc - before.TotalAlloc)
}
