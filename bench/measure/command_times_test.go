package measure

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestCommandsWithUnknownTimesRankLast(t *testing.T) {
	times := NewCommandTimes(nil)
	times.Answered.RecordN(10, 70)
	times.Answered.RecordN(100, 10)
	times.Drained.RecordN(50, 10)
	times.Unanswered.RecordN(1, 9) // quick errors
	times.Unanswered.Record(500)
	for unfinishedOutage, want := range map[bool]struct {
		last Last
		p80  smr.Time
		mean float64
	}{
		false: {Last{Count: 10, Unanswered: 10, Shortest: 100}, 50, 36},
		true:  {Last{Count: 20, Unanswered: 10, Shortest: 100}, 100, 41},
	} {
		h, last := times.Ranked(unfinishedOutage)
		p80, _ := h.Quantile(.8)
		if last != want.last || p80 != want.p80 || h.Mean() != want.mean || h.Min() != 10 || h.Max() != 500 {
			t.Errorf("got %+v, a p80 of %d and a mean of %v from %d to %d, want %+v", last, p80, h.Mean(), h.Min(), h.Max(), want)
		}
	}
}
