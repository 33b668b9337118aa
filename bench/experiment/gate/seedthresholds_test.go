package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// inSeed returns a build whose outage is one second longer in one seed, counted from 0.
func inSeed(seed uint64) *fakeBuild {
	return &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
		if c.Seed == bench.Defaults().Seed+seed {
			r.Unavailable += 1e9
		}
	}}
}

func TestThresholdsSeeAllSeeds(t *testing.T) {
	dir := saveWorkloads(t, new(fakeBuild), crashFlags)
	for name, c := range map[string]struct {
		now       *fakeBuild
		threshold string
		want      string
	}{
		"absolute, met in all seeds":      {new(fakeBuild), "unavailable<=400ms", result.GatePass},
		"absolute, missed in a late seed": {inSeed(20), "unavailable<=400ms", result.GateFail},
		"relative, unchanged":             {new(fakeBuild), "unavailable<=+0%", result.GatePass},
		"relative, missed in later seeds": {inLaterSeeds(2), "unavailable<=+50%", result.GateFail},
		"relative, met by the mean":       {inSeed(0), "unavailable<=+50%", result.GatePass},
	} {
		o := c.now.options()
		o.Thresholds = mustParse(c.threshold)
		g := checkFile(t, o, dir)
		if g.Verdict != c.want {
			t.Errorf("%s: a baseline gives %s, want %s", name, g.Verdict, c.want)
		}
		if o.Thresholds[0].Relative { // Against a revision, an absolute one applies only to the steady workload.
			if revision := checkRevision(t, o, new(fakeBuild), c.now); revision.Verdict != c.want {
				t.Errorf("%s: a revision gives %s, want %s", name, revision.Verdict, c.want)
			}
		}
		if r := g.Reproduction; c.want == result.GateFail && (r == nil || r.Seed == bench.Defaults().Seed) {
			t.Errorf("%s: the reproduction is %+v", name, r)
		}
	}
}

// service describes a build by figures that the longest outage and the overall latency do not show.
type service struct {
	downtime     int64
	availability float64
	near, far    float64 // the mean response times of two regions
}

func (s service) build() *fakeBuild {
	return &fakeBuild{alter: func(_ *bench.Config, r *result.Run) {
		r.Downtime, r.Availability = &result.Downtime{Total: s.downtime}, &s.availability
		r.Regions = []result.Region{
			{Name: "near", Response: result.Latency{Mean: &s.near}}, {Name: "far", Response: result.Latency{Mean: &s.far}},
		}
	}}
}

var usualService = service{200e6, 0.999, 50e6, 50e6}

func TestBaselinesJudgeDowntimeAndRegions(t *testing.T) {
	dir := saveWorkloads(t, usualService.build(), crashFlags)
	for metric, now := range map[string]service{
		"downtime":          {350e6, 0.999, 50e6, 50e6},
		"availability":      {200e6, 0.99, 50e6, 50e6},
		"response.mean@far": {200e6, 0.999, 30e6, 70e6},
	} {
		o := now.build().options()
		for _, g := range []*result.Gate{checkFile(t, o, dir), checkRevision(t, o, usualService.build(), now.build())} {
			isWorse := func(r result.GateRow) bool { return r.Metric == metric && r.Judgement == result.JudgedWorse }
			if g.Failed != 1 || !slices.ContainsFunc(g.Rows, isWorse) {
				t.Errorf("%s: got %s with %d failed rows", metric, g.Verdict, g.Failed)
			}
		}
	}
}

func TestOlderBaselineLacksSeedsOfDowntime(t *testing.T) {
	path := saveWorkloads(t, usualService.build(), "--nodes 5") + "/a.json"
	file, _ := result.Load(path)
	for metric := range file.Seeds[0].Metrics {
		if metric == "downtime" || metric == "availability" || strings.Contains(metric, "@") {
			delete(file.Seeds[0].Metrics, metric)
		}
	}
	if err := writeResult(path, file); err != nil {
		t.Fatal(err)
	}
	strict := usualService.build().options()
	strict.WarnOfChanges = false
	if g := checkFile(t, strict, path); g.Verdict != result.GatePass {
		t.Errorf("the unchanged build gives %s", g.Verdict)
	}
	longer := service{350e6, 0.999, 50e6, 50e6}.build()
	g := checkFile(t, longer.options(), path)
	isUnjudged := func(s result.GateSkip) bool { return s.Metric == "downtime" && s.Reason == result.SkipNewMetric }
	if g.Verdict != result.GatePass || !slices.ContainsFunc(g.Skipped, isUnjudged) {
		t.Errorf("before the update, the gate gives %s and skips %+v", g.Verdict, g.Skipped)
	}
	usualService.build().update(t, path)
	if g := checkFile(t, longer.options(), path); g.Verdict != result.GateFail {
		t.Errorf("after the update, the gate gives %s", g.Verdict)
	}
}
