//go:build long

package gate_test

import (
	"runtime"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/gate"
)

// TestLongExtraAllocation: one more allocation a command fails every protocol, and none more
// passes at any GOMAXPROCS.
func TestLongExtraAllocation(t *testing.T) {
	c := virtual(7 * time.Second)
	s := source(t, c)
	for _, n := range []int{1, 2} {
		func() {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(n))
			if rows := held(t, s, protocols); len(rows) > 0 {
				t.Errorf("GOMAXPROCS %d: %+v", n, rows)
			}
		}()
	}
	rows := held(t, s, gate.Wasteful.With(protocols))
	failing(t, s, rows, "allocs/commit")
	if len(rows) != len(s.Config.Protocols) {
		t.Errorf("%+v", rows) // nothing else changes
	}
}

// TestLongEqualAtAnyGOMAXPROCS: the same program passes, with faults, losses, elections
// and slow disks, however many processors there are.
func TestLongEqualAtAnyGOMAXPROCS(t *testing.T) {
	if testing.Short() {
		t.Skip("long")
	}
	c := virtual(2 * time.Second)
	c.Nodes, c.Clients, c.Loss, c.SyncLatency = 5, 8, 0.01, 300*time.Microsecond
	c.Faults = []string{"crash leader at 500ms for 300ms"}
	s := source(t, c)
	for _, n := range []int{1, 2} {
		func() {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(n))
			if rows := held(t, s, protocols); len(rows) > 0 {
				t.Errorf("GOMAXPROCS %d: %+v", n, rows)
			}
		}()
	}
}
