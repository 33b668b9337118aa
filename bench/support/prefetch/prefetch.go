// Package prefetch asks the CPU to load memory into its cache, without waiting for it. It affects only the speed of a
// program, and does nothing on processors other than amd64.
package prefetch

import "reflect"

// maxSize limits a region, so that one large object does not evict everything else from the first-level cache.
const maxSize = 4 << 10

// Region is the memory of an object. It does not keep the object alive, and it is safe to load after the object has been
// freed. The zero Region is empty.
type Region struct{ address, size uintptr }

// Of returns the region of the object that v points to, up to 4 KiB. It is empty unless v is a pointer other than nil.
func Of(v any) Region {
	pointer := reflect.ValueOf(v)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		return Region{}
	}
	return Region{pointer.Pointer(), min(pointer.Type().Elem().Size(), maxSize)}
}

// Load starts to load r into the cache.
func (r Region) Load() { load(r.address, r.size) }
