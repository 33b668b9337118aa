package gate

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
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
		g.countSimulated(&Source{File: new(result.File), Name: name}, file)
		if w := g.runWarnings.Counts(); len(w) != 1 || w[0].Serious() != serious {
			t.Errorf("%s: got %+v, want one warning for which Serious is %v", name, w, serious)
		}
	}
}

func TestOnlyAnOutageOfAProgramExplainsUnansweredCommands(t *testing.T) {
	crash := []string{"crash leader at 500ms"}
	for _, c := range []struct {
		file, protocol string
		faults         []string
		unanswered     uint64 // of 100, with an outage for a tenth of the run
		serious        bool
	}{
		{"crash.json", smr.ExecName, crash, 14, false},
		{"needed-follower.json", smr.ExecName, crash, 14, false},
		{"crash.json", smr.ExecName, crash, 16, true},
		{"steady.json", smr.ExecName, nil, 1, true},
		{"mine.json", smr.ExecName, crash, 1, true},
		{"crash.json", "raft", crash, 1, true},
	} {
		s := &Source{File: new(result.File), Name: c.file}
		s.Config = bench.Config{Protocols: []string{c.protocol}, Faults: c.faults, Duration: 3 * time.Second}
		s.Config.Exec = "./node"
		run := result.Run{Unavailable: int64(300 * time.Millisecond), Measured: int64(s.Config.Duration)}
		run.Commands.Offered = 100
		run.Commands.Acknowledged = 100 - c.unanswered
		run.Warn(result.WarnUnanswered, "some commands were never acknowledged")
		run.Warn(result.WarnLittlesLaw, "Little's law is off")
		g := newLedger()
		g.countSimulated(s, &result.File{Runs: []result.Run{run}})
		if w := g.runWarnings.Counts(); len(w) != 2 || w[0].Serious() != c.serious || w[1].Serious() != c.serious {
			t.Errorf("%+v: got %+v", c, w)
		}
	}
}

func TestLiveRunsOfTheSuiteExpectNoConflicts(t *testing.T) {
	keyless := scripted(func(_ *bench.Config, r *result.Run) {
		r.Throughput = 100
		r.Warn(result.WarnNoConflicts, result.NoConflictsWarning)
	})
	for _, standard := range []bool{true, false} {
		o, g := quietSuite(), newLedger()
		o.Suite = standard
		trial := Trial{
			Source: "main", Config: bench.Config{Protocols: []string{"raft"}}, Old: keyless, New: keyless,
			Thresholds: Defaults()[:1], Pairs: 6, Looks: 1, Deadline: time.Now().Add(time.Hour), Progress: func(int, int, string) {},
		}
		if _, err := (liveLayer{o}).measure(t.Context(), g, trial); err != nil {
			t.Fatal(err)
		}
		if w := g.runWarnings.Counts(); len(w) != 1 || w[0].Serious() == standard {
			t.Errorf("standard suite %t: got %+v", standard, w)
		}
	}
}

// --accept cannot excuse live runs or instruction counts, so their results are no reason to warn about it.
func TestUnmatchedBaselinesWarnOnlyIfTheyCouldHaveHelped(t *testing.T) {
	for _, c := range []struct {
		layer, metric string
		warnings      int
	}{
		{result.LayerExact, "throughput", 1},
		{result.LayerExact, instructions, 0},
		{result.LayerMeasured, "throughput", 0},
	} {
		g := newLedger()
		g.add(&check{run: runID{layer: c.layer}, metric: measure.Lookup(c.metric), outcome: outcomeInconclusive})
		g.explainIgnored([]Baseline{{name: "crash.json", source: &Source{}}})
		if len(g.Warnings) != c.warnings || len(g.Skipped) != 1-c.warnings {
			t.Errorf("%+v: got the warnings %q and the skips %v", c, g.Warnings, g.Skipped)
		}
	}
}
