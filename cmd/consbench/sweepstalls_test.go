package main

import (
	"os"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The headline of this sweep merges three values, of which only one has a run that stalls.
func TestASweepNamesTheValueThatStalled(t *testing.T) {
	t.Chdir(t.TempDir())
	const sweep = "sweep --rate 500/s --over sync-latency=1ms,20ms,60ms,120ms --fault 'crash leader at 2s for 1s'"
	runLine(t, 0, sweep+" --seed 48 --repeat 6 -o sweep.json", "sync-latency=120ms stopped answering")
	data, err := os.ReadFile("sweep.json")
	saved := new(result.Sweep)
	if err == nil {
		err = result.Unmarshal(data, saved)
	}
	if err != nil {
		t.Fatal(err)
	}
	sides := finding.OfSweep(saved, nil).Headline.SingleSides()
	stalled := lists.Filter(sides, func(s finding.Side) bool { return s.StalledRuns > 0 })
	if names := lists.Map(stalled, func(s finding.Side) string { return s.Name }); !slices.Equal(names, []string{"sync-latency=120ms"}) {
		t.Errorf("the values that stalled are %q", names)
	}
}
