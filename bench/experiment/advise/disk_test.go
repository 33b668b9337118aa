package advise

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/synctime"
)

func TestRunsAndTimersSuitTheDisk(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		syncs             string
		rate              float64
		steady, heartbeat time.Duration
		notes             int
	}{
		{"2ms", 100, shortest, 100 * ms, 0},
		{"2.67s", 100, 27 * time.Second, 1350 * ms, 0},
		{"0s-600ms", 100, 400 * time.Second, 300 * ms, 0},
		{"0s-600ms", 10_000, 50 * time.Second, 300 * ms, 1},
	} {
		syncs, err := synctime.Parse(c.syncs)
		if err != nil {
			t.Fatal(err)
		}
		a := advisor{base: bench.Config{Nodes: 3, Rate: c.rate}, advice: new(result.Advice)}
		a.base.SetSyncs(syncs, "")
		a.planDisk()
		heartbeat := heartbeatFor(&a.base)
		if a.steady != c.steady || heartbeat != c.heartbeat || len(a.advice.Notes) != c.notes {
			t.Errorf("%+v: runs of %v, a heartbeat of %v and the notes %q", c, a.steady, heartbeat, a.advice.Notes)
		}
	}
}
