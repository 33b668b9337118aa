package dragonboat

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

func TestManyGroupsTickRarelyButKeepTheirTimeouts(t *testing.T) {
	const ms = smr.Time(time.Millisecond)
	for _, want := range []struct {
		groups              int
		heartbeat, election smr.Time
		tick                int64
	}{{1, 50, 150, 5}, {1024, 50, 150, 25}, {1024, 50, 120, 10}, {1024, 1, 10, 1}} {
		var c cluster
		c.Groups = want.groups
		c.Heartbeat = want.heartbeat * ms
		c.ElectionMin = want.election * ms
		if got := c.tick(); got != want.tick {
			t.Errorf("%+v: the tick is %d ms", want, got)
		}
	}
}
