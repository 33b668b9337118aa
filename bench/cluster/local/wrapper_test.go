package local

import (
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/test/wraptest"
	"github.com/consbench/consbench/bench/smr"
)

func TestWrapperKeepsOptionalInterfaces(t *testing.T) {
	wraptest.Check[*clockedCore](t, func(inner smr.Core) smr.Core {
		c := cluster.NewClock()
		return wraptest.New(t, onClock(&c, wraptest.Protocol(inner).New, false))
	})
}

// TestEveryInputUsesTheClock fails if a method that takes a time passes true time to the core.
func TestEveryInputUsesTheClock(t *testing.T) {
	for m := range reflect.TypeFor[*wraptest.Spy]().Methods() {
		if !wraptest.TakesTime(m.Type) {
			continue
		}
		c, spy := cluster.NewClock(), new(wraptest.Spy)
		c.Inject(0, cluster.Fault{Kind: cluster.ClockJump, Jump: 100})
		wraptest.Invoke(wraptest.New(t, onClock(&c, wraptest.Protocol(spy).New, false)), m.Name, 5)
		if want := (wraptest.Call{Method: m.Name, Now: 105}); len(spy.Calls) != 1 || spy.Calls[0] != want {
			t.Errorf("the core received %v, want %v", spy.Calls, want)
		}
	}
}
