package retained

import (
	"runtime"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
)

// idle is a system without load.
type idle struct{ cluster.System }

func (idle) Workload() *cluster.Clients { return cluster.Idle() }

func TestOverlappingRunsAreNotMeasured(t *testing.T) {
	t.Setenv("GOGC", "")
	endFirst := BeginRun()
	defer endFirst()
	m := NewMeter()
	m.Sample(idle{}, 1, 2)
	kept := make([]byte, 8<<20)
	m.Sample(idle{}, 2, 2)
	runtime.KeepAlive(kept)
	if heap := m.Result(); heap == nil || heap.Growth < 7<<20 || heap.Growth > 9<<20 {
		t.Fatalf("a run that kept 8 MiB has the figures %+v", heap)
	}

	endSecond := BeginRun()
	defer endSecond()
	if NewMeter() != nil || m.Result() != nil {
		t.Error("a run that overlaps another has figures")
	}
}
