package workers

import (
	"io"
	"math"
	"testing"
)

func TestOneCoreOrLittleMemoryNeedsNoWorkers(t *testing.T) {
	const none, little = math.MaxInt64, 1500 << 20
	for _, c := range []struct {
		cores  int
		memory budget
	}{
		{1, budget{hard: none, soft: none}},
		{8, budget{hard: little, soft: none}},
		{8, budget{hard: none, soft: little}},
	} {
		if pool, err := start(t.Context(), nil, nil, io.Discard, c.cores, c.memory); pool != nil || err != nil {
			t.Errorf("%+v: got the pool %v and the error %v", c, pool, err)
		}
	}
}

func TestSharesLeaveMemoryForTheParent(t *testing.T) {
	for _, whole := range []budget{{hard: 4 << 30, soft: math.MaxInt64}, {hard: 64 << 30, soft: 4 << 30}} {
		n := whole.workers()
		share := whole.share(int(n))
		if n != 4 || (n+1)*share.hard > 4<<30 || share.soft >= share.hard {
			t.Errorf("%+v: %d workers get %+v each", whole, n, share)
		}
	}
}
