package client

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

func TestFailingWritesAreAGapUntilTheLoadPauses(t *testing.T) {
	const rate = 1e7 // One command is due every 100 ns.
	phases := []workload.Phase{{Kind: workload.Steady, From: rate, For: 3000}, {Kind: workload.Pause, For: 7000}}
	for name, mix := range map[string]workload.Mix{"only writes": {}, "reads and writes": {Reads: 1e-9}} {
		o := Options{Sessions: 1, Rate: rate, Arrival: workload.ArrivalConstant, Phases: phases, Mix: mix}
		if !mix.IsZero() {
			o.Keys, o.Size = 10, 16
		}
		b := newBed(t, o)
		b.serving(1, 1)
		b.Control.Start(0, 10_000)
		var failed uint64
		firstFailed := smr.Never
		for now := smr.Time(0); now < 4000; now += 10 {
			b.turn(now)
			for _, c := range b.received(1) {
				if now < 1000 {
					b.done(c)
					continue
				}
				b.say(command.Answer{Status: command.Unknown, Seq: c.Seq})
				failed, firstFailed = failed+1, min(firstFailed, now)
			}
		}
		want := []measure.Gap{{From: firstFailed, To: 3000}}
		for _, gaps := range []*measure.Availability{b.Gaps, b.CommitGaps()} {
			if got := measure.NewOutages(measure.Gap{To: 10_000}, gaps).Gaps(50); !slices.Equal(got, want) {
				t.Errorf("%s: the gaps are %v, want %v", name, got, want)
			}
		}
		if got := b.FailedIn(0); got != failed || failed < 19 {
			t.Errorf("%s: %d of %d failures were counted", name, got, failed)
		}
	}
}
