package gate

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
)

// growing returns a build whose heap grows by a number of bytes, and by more for each of 1,000 operations per second.
func growing(stream uint64, bounded, leaked int64) *fakeBuild {
	return &fakeBuild{stream: stream, alter: func(c *bench.Config, r *result.Run) {
		operations := c.Duration.Milliseconds() / 2
		growth := bounded + leaked*operations
		r.Heap = &result.Heap{Live: 100e6 + growth, Growth: growth, Operations: uint64(operations)}
	}}
}

func TestOnlyALongerRunConfirmsALeak(t *testing.T) {
	run := plainRun([]string{"raft"})
	run.Duration = 2 * time.Second
	old := growing(0, 1e6, 0)
	path := old.baseline(t, run)
	old.update(t, path)
	whenLonger := func(alter func(*bench.Config, *result.Run)) *fakeBuild {
		return &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
			growing(0, 2e6, 0).alter(c, r)
			if c.Duration > run.Duration {
				alter(c, r)
			}
		}}
	}
	for name, c := range map[string]struct {
		now  *fakeBuild
		want string
	}{
		"a later compaction":           {growing(0, 2e6, 0), result.GatePass},
		"a later compaction, reseeded": {growing(1, 2e6, 0), result.GatePass},
		"a leak":                       {growing(0, 1e6, 60), result.GateFail},
		"a leak, reseeded":             {growing(1, 1e6, 60), result.GateFail},
		"both":                         {growing(0, 2e6, 60), result.GateFail},
		"a longer run stalls":          {whenLonger(stalled), result.GateFail},
		"a longer run is incorrect":    {whenLonger(incorrect), result.GateIncorrect},
	} {
		if g := checkFile(t, c.now.options(), path); g.Verdict != c.want {
			t.Errorf("%s: got %s, want %s", name, g.Verdict, c.want)
		}
	}
	limited := growing(0, 2e6, 0).options()
	limited.Thresholds = mustParse("heap.growth<=+5%")
	if g := checkFile(t, limited, path); g.Verdict != result.GateFail {
		t.Errorf("a missed threshold: %s", g.Verdict)
	}
}

func TestALeakOfBothRevisionsIsNotNew(t *testing.T) {
	for leaked, want := range map[int64]string{500: result.GatePass, 1000: result.GateFail} {
		now := growing(0, 2e6, leaked)
		if g := checkRevision(t, now.options(), growing(0, 1e6, 500), now); g.Verdict != want {
			t.Errorf("%d bytes per operation instead of 500: got %s, want %s", leaked, g.Verdict, want)
		}
	}
}

func TestABacklogOfRepeatedFaultsIsNoLeak(t *testing.T) {
	withFaults := func(bounded, always, onlyWithFaults int64) *fakeBuild {
		return &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
			growing(0, bounded, always+onlyWithFaults*int64(len(c.Faults))).alter(c, r)
		}}
	}
	run := crashRun
	run.Duration = 4 * time.Second
	for name, c := range map[string]struct {
		old, now *fakeBuild
		want     string
	}{
		"a backlog":               {withFaults(0, 0, 10_000), withFaults(2e6, 0, 10_000), result.GatePass},
		"a leak beside a backlog": {withFaults(0, 0, 10_000), withFaults(0, 1000, 10_000), result.GateFail},
		"a leak in each recovery": {withFaults(20e6, 0, 0), withFaults(20e6, 0, 1000), result.GateFail},
	} {
		if g := checkFile(t, c.now.options(), c.old.baseline(t, run)); g.Verdict != c.want {
			t.Errorf("%s: got %s, want %s", name, g.Verdict, c.want)
		}
	}
}

func TestEveryWorkloadCanBeLengthened(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	faults := map[string]string{
		"partition": "partition leader at 500ms every 2s for 500ms",
		"lost-log":  "disk lose follower at 500ms for 300ms",

		"follower+crash": "crash follower at 1.2s",
		"follower+pause": "pause follower at 1.2s every 10s for 4.4s",
	}
	factor := slices.Max(leakFactors)
	for _, run := range (suite{o}).runs() {
		longer, err := lengthen(run.config, factor)
		if err == nil {
			err = longer.Validate(o.Protocols)
		}
		if err != nil || longer.Duration != time.Duration(factor)*run.config.Duration {
			t.Errorf("%s lasts %v: %v", run.workload, longer.Duration, err)
		}
		if want := faults[run.workload]; want != "" && !slices.Contains(longer.Faults, want) {
			t.Errorf("%s has the faults %q, want %q", run.workload, longer.Faults, want)
		}
	}
}
