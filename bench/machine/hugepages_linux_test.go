package machine

import (
	"math"
	"testing"
)

func TestHugePagesNeedAmpleMemory(t *testing.T) {
	const none, much, little = math.MaxInt64, 16 << 30, 512 << 20
	for _, c := range []struct {
		limits Memory
		soft   int64
		want   bool
	}{
		{Memory{Shared: much}, none, true},
		{Memory{Shared: much}, little, false},
		{Memory{Shared: little, ByCgroup: true}, none, false},
		{Memory{Shared: much, AddressSpace: much}, none, false},
		{Memory{}, none, false},
	} {
		if got := c.limits.isAmple(c.soft); got != c.want {
			t.Errorf("%+v with a soft limit of %d: got %v", c.limits, c.soft, got)
		}
	}
}
