package gate

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestSuspectsGetMoreSeeds(t *testing.T) {
	path := new(fakeBuild).baseline(t, crashRun)
	new(fakeBuild).update(t, path)
	unlucky := &fakeBuild{stream: 1, alter: func(c *bench.Config, r *result.Run) {
		if c.Seed == crashRun.Seed {
			r.Unavailable *= 5
		}
	}}
	for seeds, want := range map[int]string{DefaultSeeds: result.GateInconclusive, 0: result.GatePass} {
		o := unlucky.options()
		o.Seeds = seeds
		for _, g := range []*result.Gate{checkFile(t, o, path), checkRevision(t, o, new(fakeBuild), unlucky)} {
			if g.Verdict != want {
				t.Errorf("with --seeds %d and the baselines %q: got %s, want %s", seeds, g.Baselines, g.Verdict, want)
			}
		}
	}
	oftenSlow := &fakeBuild{stream: 1, alter: func(c *bench.Config, r *result.Run) {
		if c.Seed%4 == 0 {
			r.Unavailable *= 3
		}
	}}
	if g := checkRevision(t, oftenSlow.options(), new(fakeBuild), oftenSlow); g.Verdict != result.GateFail {
		t.Errorf("a harm in every fourth seed: %s", g.Verdict)
	}
}

func TestOnlyAnOutageWidensTheMarginOfATail(t *testing.T) {
	for gap, want := range map[float64]float64{10e6: 0.75e6, 200e6: 30e6} {
		old := reference{config: &crashRun, run: new(result.Run)}
		old.samples = []sample{{"write.p99": {Value: 5e6}, "unavailable": {Value: gap}}}
		if got := old.margin(measure.Lookup("write.p99")); got != want {
			t.Errorf("with a longest gap of %g ns, the margin is %g ns, want %g", gap, got, want)
		}
	}
}

func TestOnlyARareEventIsExcused(t *testing.T) {
	metric := measure.Lookup("needless_elections")
	samples := func(seeds, affected int) []sample {
		all := slices.Repeat([]sample{{metric.Name: {}}}, seeds)
		for i := range affected {
			all[i*seeds/affected] = sample{metric.Name: {Value: 1}}
		}
		return all
	}
	old := reference{config: &crashRun, run: new(result.Run), samples: samples(32, 0)}
	for _, c := range []struct {
		seeds, affected int
		want            meaning
	}{{32, 1, result.JudgedInconclusive}, {128, 4, result.JudgedEqual}, {128, 5, result.JudgedInconclusive}} {
		got := old.compare([]measure.Metric{metric}, samples(c.seeds, c.affected), 0.001, true)[0].verdict
		if got != c.want {
			t.Errorf("an event in %d of %d seeds is %s, want %s", c.affected, c.seeds, got, c.want)
		}
	}
}
