package gate

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

func TestWarningsOfLiveRunsReachTheResult(t *testing.T) {
	o, g := quietSuite(), newLedger()
	quiet := scripted(func(_ *bench.Config, r *result.Run) { r.Throughput = 100 })
	throttled := scripted(func(_ *bench.Config, r *result.Run) {
		r.Throughput = 100
		r.Warn(result.WarnThrottled, "throttled")
	})
	trial := Trial{
		Source: "main", Config: bench.Config{Protocols: []string{"raft"}}, Old: quiet, New: throttled,
		Thresholds: Defaults()[:1], Pairs: 6, Looks: 1, Deadline: time.Now().Add(time.Hour), Progress: func(int, int, string) {},
	}
	if _, err := (liveLayer{o}).measure(t.Context(), g, trial); err != nil {
		t.Fatal(err)
	}
	g.conclude(o)
	if w := g.RunWarnings; len(w) != 1 || w[0].Runs < 6 || w[0].Runs != w[0].Of || w[0].Sources[0] != "this build (live)" {
		t.Errorf("got %+v, want one warning for all runs of this build", w)
	}
}

func TestOnlyTheSuiteExpectsWarnings(t *testing.T) {
	file := &result.File{Runs: make([]result.Run, 1)}
	file.Runs[0].Warn(result.WarnNoConflicts, result.NoConflictsWarning)
	for name, serious := range map[string]bool{"baseline/steady.json": false, "mine.json": true} {
		g := newLedger()
		g.countSimulated(&Source{Name: name}, file)
		if w := g.runWarnings.Counts(); len(w) != 1 || w[0].Serious() != serious {
			t.Errorf("%s: got %+v, want one warning for which Serious is %v", name, w, serious)
		}
	}
}
