//go:build long

package gate_test

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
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

// TestLongRedraw: where a frame more shifts all random numbers, the metrics that it costs stand out, and
// those that moved by chance are marked.
func TestLongRedraw(t *testing.T) {
	c := virtual(500 * time.Millisecond)
	c.Nodes, c.Clients, c.Loss = 5, 8, 0.01
	s := source(t, c)
	known := gate.Chatty.With(protocols)
	rows := held(t, s, known)
	for _, run := range lists.GroupBy(lists.Pointers(rows), func(r *result.GateRow) string { return r.Run }) {
		if err := gate.Redraw(context.Background(), s, run.Values, bench.Run, known, nil); err != nil {
			t.Fatal(err)
		}
	}
	marked := 0
	for _, r := range rows {
		if r.Redrawn {
			marked++
		}
		if cost := r.Metric == "messages/commit" || r.Metric == "wire_bytes/commit"; cost && r.Redrawn {
			t.Errorf("%+v", r)
		}
	}
	if marked < len(rows)/2 {
		t.Errorf("%d of %d are marked", marked, len(rows))
	}
}
