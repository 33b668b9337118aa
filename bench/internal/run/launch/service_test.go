package launch

import "testing"

func TestClientGCPercent(t *testing.T) {
	for _, c := range []struct {
		gogc int
		live uint64
		want int
	}{{400, 2 << 20, 400}, {400, 48 << 20, 50}, {400, 1 << 30, 25}, {10, 48 << 20, 10}} {
		if got := clientGCPercent(c.gogc, c.live); got != c.want {
			t.Errorf("--gogc %d with a heap of %d bytes becomes %d, want %d", c.gogc, c.live, got, c.want)
		}
	}
}
