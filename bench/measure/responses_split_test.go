package measure

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestSplitAssignsByDueTimeAndAcknowledgement(t *testing.T) {
	l := NewResponseLog(300)
	l.Answered(1050, 1000, 5, false)
	l.Answered(1100, 1099, 3, true) // due in the first span, and acknowledged in the second
	l.Answered(1310, 1100, 2, false)
	l.GaveUp(1400, 1250, false)
	r := NewResponses(1000, l)
	got := r.Split([]smr.Time{0, 100, 200}, 300, Outcomes{Acknowledged: 10, Unanswered: 1, Completed: 8})
	want := [...]Outcomes{{Acknowledged: 8, Completed: 5}, {Acknowledged: 2, Completed: 3}, {Unanswered: 1}}
	if [3]Outcomes(got) != want {
		t.Errorf("Split = %+v, want %+v", got, want)
	}
	h := NewHistogram()
	b := r.Record(h, OnlyWrites, Gap{0, 100}, Gap{200, 300})
	if want := (Basis{Count: 6, Last: Last{Count: 1, Unanswered: 1, Shortest: 150}}); b != want || h.Min() != 50 || h.Max() != 150 {
		t.Errorf("Record = %+v with times from %d to %d", b, h.Min(), h.Max())
	}
}

// TestSampledSplit records a heavy load and then a light one, directly and through the log of another process.
func TestSampledSplit(t *testing.T) {
	const heavy, light, half = 2_000_000, 2000, smr.Time(2e9)
	for _, relayed := range []bool{false, true} {
		merged := NewResponseLog(2 * half)
		l := merged
		if relayed {
			l = NewResponseLog(2 * half)
		}
		for i := range smr.Time(heavy + light) {
			due, took := i*(half/heavy), 1000+i%1000
			if i >= heavy {
				due, took = half+(i-heavy)*(half/light), 500
			}
			l.Answered(due+took, due, 1, false)
			if relayed && (i%5000 == 0 || i == heavy+light-1) {
				merged.Add(l.Take())
			}
		}
		if most := (spareBlocks + pacedBlocks + 1) * blockEntries; len(merged.entries()) > most {
			t.Errorf("relayed=%v: %d entries exceed the limit of %d", relayed, len(merged.entries()), most)
		}
		r := NewResponses(0, merged)
		spans := r.Split([]smr.Time{0, half / 2, half}, 2*half, Outcomes{Acknowledged: heavy + light, Completed: heavy + light})
		var sum uint64
		for i, want := range []float64{heavy / 2, heavy / 2, light} {
			sum += spans[i].Acknowledged
			if got := float64(spans[i].Acknowledged); math.Abs(got/want-1) > .02 {
				t.Errorf("relayed=%v: span %d has %v commands, want about %v", relayed, i, got, want)
			}
		}
		if sum != heavy+light {
			t.Errorf("relayed=%v: the spans add up to %d, want %d", relayed, sum, heavy+light)
		}
		h := NewHistogram()
		b := r.Record(h, AllCommands, Gap{0, half})
		if median, _ := h.Quantile(.5); !b.Sampled || median < 1490 || median > 1510 {
			t.Errorf("relayed=%v: the heavy load has the median %d and %+v", relayed, median, b)
		}
		if b := r.Record(h, AllCommands, Gap{half, 2 * half}); b.Count < light*99/100 {
			t.Errorf("relayed=%v: only %d of the %d commands of the light load were kept", relayed, b.Count, light)
		}
	}
}
