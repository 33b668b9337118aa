//go:build long

package loadtrace

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
)

func TestLongACoarserStepSaysWhetherItHidesBursts(t *testing.T) {
	const length = 1000 * time.Second
	rng := rand.New(rand.NewPCG(1, 2))
	steady := &arrivals{resolution: time.Microsecond}
	for at := time.Duration(0); at < length; at += time.Duration(rng.ExpFloat64()*4000) * time.Microsecond {
		steady.offsets = append(steady.offsets, at)
	}
	burst := slices.Repeat([]time.Duration{time.Minute}, 300)
	bursty := &arrivals{slices.Insert(slices.Clone(steady.offsets), steady.before(time.Minute), burst...), time.Microsecond}
	for log, want := range map[*arrivals]string{steady: "", bursty: "300 requests within 500us after 1m"} {
		rows, step := log.rows(0, length)
		requests := lists.SumOf(rows, func(w row) float64 { return w.rate * (w.to - w.from).Seconds() })
		if step != 5*time.Millisecond || int(math.Round(requests)) != log.before(length) {
			t.Errorf("%d rows of %v have %v of %d requests", len(rows), step, requests, log.before(length))
		}
		if got := log.hiddenBurst(rows, step); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("got the warning %q, want %q", got, want)
		}
		if _, step := log.rows(time.Minute, 2*time.Minute); step != time.Microsecond {
			t.Errorf("a short part has a step of %v", step)
		}
	}
}
