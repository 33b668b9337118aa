package systemtest

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
)

func TestRestartInTurnHandsOverOnce(t *testing.T) {
	forOperators(t, "restart all in turn at 300ms", func(t *testing.T, c bench.Config) {
		r := run(t, c)
		wantDone(t, &r, 3)
		wantHandovers(t, &r, 2)
		if last := r.Operations[2]; last.Node != 1 || len(r.Totals.Recoveries) != 3 || r.Unavailable > int64(10*c.Delay) {
			t.Errorf("n%d came last, %d replicas recovered, and the clients paused for %v",
				last.Node, len(r.Totals.Recoveries), time.Duration(r.Unavailable))
		}
	})
}

func TestEveryProtocolRestartsInTurn(t *testing.T) {
	for _, p := range builtin.Protocols() {
		t.Run(p.Name, func(t *testing.T) {
			c := virtual(p.Name)
			c.Clients, c.Warmup, c.Duration = 4, 50*time.Millisecond, time.Second
			c.Faults = []string{"restart all in turn at 100ms"}
			r := run(t, c)
			wantDone(t, &r, 3)
			for _, op := range r.Operations {
				if op.CatchUp == nil || !op.CatchUp.Complete {
					t.Errorf("%s has the catch-up %+v", op.Name(), op.CatchUp)
				}
			}
		})
	}
}
