package measure

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/smr"
)

// sent returns l as the coordinator receives it from a remote load generator.
func sent(t *testing.T, l *ResponseLog) *ResponseLog {
	t.Helper()
	in := packed.NewReader(l.Append(nil))
	got := ReadResponseLog(in)
	if err := in.End(); err != nil {
		t.Fatal(err)
	}
	return got
}

func TestResponseWindows(t *testing.T) {
	const start = 5000
	a, b := NewResponseLog(1000), NewResponseLog(1000)
	a.Answered(start+20, start+10, 990, false)
	a.Answered(start+130, start+90, 9, false) // spans time 100
	b.Answered(start+400, start+150, 1, false)
	b.GaveUp(start+900, start+300, false)
	r := NewResponses(start, a, sent(t, b))
	for i, c := range []struct{ got, want Window }{
		{r.Within(0, 100), Window{Count: 990, P99: 10, Max: 10, End: 20}},
		{r.Within(0, 1000), Window{Count: 1000, P99: 10, Max: 250, End: 400}},
		{r.Overlapping(100, 200), Window{Count: 10, P99: 250, Max: 250, End: 400}},
		{r.Overlapping(500, 501), Window{Count: 1, Unanswered: 1, RankedLast: 1, P99: 600, P99AtLeast: true, Max: 600, End: 900}},
		{r.Overlapping(0, 1000), Window{Count: 1001, Unanswered: 1, RankedLast: 1, P99: 40, Max: 600, End: 900}},
	} {
		if c.got != c.want {
			t.Errorf("window %d is %+v, want %+v", i, c.got, c.want)
		}
	}
}

// TestSampledResponses checks that a log of bounded size weights its samples. Early responses are kept
// with a higher probability, and only they are slow.
func TestSampledResponses(t *testing.T) {
	const n, slow = 1_000_000, 30_000
	l := NewResponseLog(n)
	for due := range smr.Time(n) {
		l.Answered(due+max(slow-due, 1), due, 1, false)
	}
	w := NewResponses(0, l).Overlapping(0, n)
	if !w.Sampled || w.Count > (spareBlocks+pacedBlocks+1)*blockEntries {
		t.Errorf("the log is not bounded: %+v", w)
	}
	if want := float64(slow - n/100); math.Abs(float64(w.P99)-want) > .02*want {
		t.Errorf("p99 is %d, want %.0f", w.P99, want)
	}
}

// TestKeepShortGaps hides one short gap among many longer ones.
func TestKeepShortGaps(t *testing.T) {
	const period, at = 100_000_000, 50_000_000
	a := NewAvailability()
	a.KeepShortGaps(period)
	a.Asking(0, true)
	for now := smr.Time(5000); now < period; now += 5000 {
		if a.Acknowledged(now); now == at {
			a.Acknowledged(at + 1000)
		}
	}
	in := packed.NewReader(a.Append(nil))
	o := NewOutages(Gap{To: period}, ReadAvailability(in))
	if g, _ := o.At(at + 1); g != (Gap{at, at + 1000}) || o.Resolution != 0 {
		t.Errorf("found the gap %v with a resolution of %v", g, o.Resolution)
	}
}
