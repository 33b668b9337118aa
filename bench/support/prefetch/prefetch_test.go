package prefetch

import (
	"testing"
	"unsafe"
)

func TestRegionCoversTheObjectAndCanBeLoaded(t *testing.T) {
	small, large := new([100]byte), new([1 << 20]byte)
	for name, c := range map[string]struct {
		value any
		want  Region
	}{
		"small":       {small, Region{uintptr(unsafe.Pointer(small)), 100}},
		"large":       {large, Region{uintptr(unsafe.Pointer(large)), maxSize}},
		"nil":         {nil, Region{}},
		"nil pointer": {(*int)(nil), Region{}},
		"no pointer":  {struct{ n int }{1}, Region{}},
	} {
		got := Of(c.value)
		if got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
		got.Load()
	}
	Region{address: 1, size: maxSize}.Load() // No program maps this address, so reading it would crash.
}
