package workload

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

func TestRecordedArrivalsKeepEachCountAndAreUniform(t *testing.T) {
	const step = 3 * time.Millisecond
	counts := []int{1, 0, 7, 20_000, 2, 0, 0, 1}
	var phases []Phase
	for _, n := range counts {
		phases = append(phases, Phase{From: Rate(float64(n) / step.Seconds()), For: step})
	}
	for workers := 1; workers <= 3; workers++ {
		got := make([]int, len(counts))
		var tenths [10]float64
		for worker := range workers {
			p, err := NewPacer(ArrivalRecorded, 0, phases, uint64(worker), worker, workers)
			if err != nil {
				t.Fatal(err)
			}
			for previous, at := smr.Time(0), p.Next(); at != smr.Never; previous, at = at, p.Next() {
				if at < previous {
					t.Fatalf("%d follows %d", at, previous)
				}
				got[at/smr.Time(step)]++
				tenths[at%smr.Time(step)*10/smr.Time(step)]++
			}
		}
		if !slices.Equal(got, counts) {
			t.Errorf("%d workers sent %v, want %v", workers, got, counts)
		}
		// A tenth has 2,000 arrivals, with a standard deviation of 42.
		if spread := slices.Max(tenths[:]) - slices.Min(tenths[:]); spread < 20 || spread > 300 {
			t.Errorf("%d workers: the tenths of the steps have %v arrivals", workers, tenths)
		}
	}
}
