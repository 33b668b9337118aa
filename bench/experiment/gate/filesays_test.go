package gate_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

func metricsOf(rows []result.GateRow) []string {
	return lists.Map(rows, func(r result.GateRow) string { return r.Metric })
}

// withOutages returns copies of the run of s that have a crash, and the given outages in milliseconds.
func withOutages(s *gate.Source, name string, outages ...float64) *gate.Source {
	file := *s.File
	crashed := &gate.Source{Name: name, File: &file, Config: s.Config}
	crashed.Config.Faults, crashed.Config.Repeat = []string{"crash leader at 50ms"}, len(outages)
	file.Runs = lists.Map(outages, func(outage float64) result.Run {
		r := s.File.Runs[0]
		r.Unavailable = int64(outage * 1e6)
		return r
	})
	return crashed
}

func TestFilesNameThePossibleHarm(t *testing.T) {
	base := simulatedFile(t)
	old := withOutages(base, "old", slices.Repeat([]float64{200, 300, 700}, 10)...)
	now := withOutages(base, "new", slices.Repeat([]float64{340, 240, 740}, 10)...)
	g := expectVerdict(t, "a longer outage", gate.FileOptions{Old: old, New: now}, result.GatePass)
	h := g.PossibleHarm
	if h == nil || h.Metric != "unavailable" || math.Abs(*h.Change-0.1) > 0.001 || math.Abs(*h.High-0.178) > 0.001 {
		t.Errorf("got the possible harm %+v, want an outage that is 10%% longer, and at most 17.8%%", h)
	}
	if g.AdvisedRepeat != 120 {
		t.Errorf("the advice is --repeat %d, want 120", g.AdvisedRepeat)
	}

	live := liveFile(base, "old", 1)
	single := withOutages(base, "new", 600)
	for name, test := range map[string]struct {
		o    gate.FileOptions
		want string
	}{
		"identical figures":  {gate.FileOptions{Old: old, New: old}, ""},
		"live, 2% slower":    {gate.FileOptions{Old: live, New: liveFile(base, "current", 1.02)}, ""},
		"live, 15% slower":   {gate.FileOptions{Old: live, New: liveFile(base, "current", 1.15)}, "throughput"},
		"within a threshold": {gate.FileOptions{Old: old, New: single, Thresholds: parse(t, "unavailable<=+60%")}, "unavailable"},
		"within a maximum":   {gate.FileOptions{Old: old, New: single, Thresholds: parse(t, "unavailable<=1s")}, "unavailable"},
		"too few runs": {
			gate.FileOptions{Old: old, New: withOutages(base, "new", 440), Thresholds: parse(t, "p50<=+10%")}, "unavailable",
		},
	} {
		got := ""
		if h := expectVerdict(t, name, test.o, result.GatePass).PossibleHarm; h != nil {
			got = h.Metric
		}
		if got != test.want {
			t.Errorf("%s: the possible harm is %q, want %q", name, got, test.want)
		}
	}
}

func TestFilesMustRuleOutALongerOutage(t *testing.T) {
	base := simulatedFile(t)
	files := func(runs int, outages ...float64) gate.FileOptions {
		return gate.FileOptions{
			Old: withOutages(base, "old", slices.Repeat([]float64{200, 300, 700}, runs/3+1)[:runs]...),
			New: withOutages(base, "new", slices.Repeat(outages, runs/3+1)[:runs]...),
		}
	}
	for want, outages := range map[string][]float64{result.GatePass: {330, 770, 220}, result.GateFail: {390, 910, 260}} {
		g := expectVerdict(t, "30 runs", files(30, outages...), result.GateInconclusive)
		if !g.HasUndecidedChange() {
			t.Error("--inconclusive warn would excuse the outage")
		}
		expectVerdict(t, "the advised runs", files(g.AdvisedRepeat, outages...), want)
	}
	limited := files(30, 330, 770, 220)
	limited.Thresholds = parse(t, "unavailable<=+50%")
	expectVerdict(t, "a threshold", limited, result.GatePass)
}

func TestFilesWithWeakerGuarantees(t *testing.T) {
	base := simulatedFile(t, func(c *bench.Config) { c.Nodes, c.Storage = 5, config.StorageDisk })
	base.Config.Keys, base.Config.ReadRatio = 10, 0.5
	for name, test := range map[string]struct {
		weaken    func(*bench.Config)
		guarantee string
	}{
		"no syncs":     {func(c *bench.Config) { c.Fsync = "off" }, result.GuaranteeDurability},
		"fewer voters": {func(c *bench.Config) { c.Nodes = 3 }, result.GuaranteeFailures},
		"lease reads":  {func(c *bench.Config) { c.ReadMode = smr.ReadLease }, result.GuaranteeReads},
		"stale reads":  {func(c *bench.Config) { c.ReadMode = smr.ReadStale }, result.GuaranteeReads},
	} {
		weaker := &gate.Source{Name: "weaker", File: base.File, Config: base.Config}
		test.weaken(&weaker.Config)
		o := gate.FileOptions{Old: base, New: weaker}
		g := expectVerdict(t, name, o, result.GateFail)
		if first := finding.ExplainGate(g).Harm; first == nil || first.Row.Metric != test.guarantee {
			t.Errorf("%s: the gate names %+v first", name, first)
		}
		o.AllowWeaker = lists.Filter(result.GuaranteeNames(), func(other string) bool { return other != test.guarantee })
		expectVerdict(t, name+", others allowed", o, result.GateFail)
		o.AllowWeaker = []string{test.guarantee}
		expectVerdict(t, name+", allowed", o, result.GatePass)
		expectVerdict(t, name+", reversed", gate.FileOptions{Old: weaker, New: base}, result.GatePass)
	}
}

func TestFilesWithThresholdsAndDefaults(t *testing.T) {
	base := simulatedFile(t)
	o := gate.FileOptions{Old: liveFile(base, "old", 1), New: liveFile(base, "current", 5), Thresholds: parse(t, "unavailable<=1s")}
	expectVerdict(t, "a threshold on another metric", o, result.GateFail)
	o.New, o.Thresholds = liveFile(base, "current", 1.5), parse(t, "p50<=+60%")
	expectVerdict(t, "one of two broken limits is replaced", o, result.GateFail)
	o.Allow = parse(t, "throughput>=-40%")
	expectVerdict(t, "the other is relaxed", o, result.GatePass)
	o.KeepDefaults = true
	expectVerdict(t, "the replaced limit is kept", o, result.GateFail)

	simulated := gate.FileOptions{Old: withOutages(base, "old", 200), New: withOutages(base, "new", 400), KeepDefaults: true}
	simulated.Thresholds = parse(t, "unavailable<=1s")
	expectVerdict(t, "too few runs for the default thresholds", simulated, result.GateInconclusive)
	simulated.Old = withOutages(base, "old", slices.Repeat([]float64{200}, 6)...)
	simulated.New = withOutages(base, "new", slices.Repeat([]float64{400}, 6)...)
	expectVerdict(t, "a simulation keeps the default threshold of the same metric", simulated, result.GateFail)
}

func TestFilesOfDisturbedRuns(t *testing.T) {
	base := simulatedFile(t)
	for name, test := range map[string]struct {
		factor    float64
		disturbed int
		want      string
	}{
		"a quiet machine":           {1.4, 0, result.GateFail},
		"one disturbed run":         {1.4, 1, result.GateFail},
		"a busy machine":            {1.4, 8, result.GateInconclusive},
		"a harm beyond that noise":  {3, 8, result.GateFail},
		"no harm on a busy machine": {0.8, 8, result.GatePass},
	} {
		now := liveFile(base, "current", test.factor)
		for i, r := range lists.Pointers(now.File.Runs) {
			noise := []float64{0.8, 1.25}[i%2]
			r.Throughput /= noise
			r.Latency.Response.P50 = new(int64(float64(*r.Latency.Response.P50) * noise))
			if i < test.disturbed {
				r.Warnings, r.WarningCodes = []string{"the machine was busy"}, []result.WarningCode{result.WarnDisturbed}
			}
		}
		g := expectVerdict(t, name, gate.FileOptions{Old: liveFile(base, "old", 1), New: now}, test.want)
		blamesMachine := slices.ContainsFunc(g.Rows, func(r result.GateRow) bool { return r.Disturbed })
		if blamesMachine != (test.want == result.GateInconclusive) || g.HasUndecidedChange() {
			t.Errorf("%s: got the rows %+v", name, g.Rows)
		}
	}
}

func TestFilesExcuseTheCostsOfAGain(t *testing.T) {
	base := simulatedFile(t)
	faster := func(r *result.Run) { r.Throughput *= 2 }
	messages := func(r *result.Run) { r.PerCommit.Messages *= 3 }
	bytes := func(r *result.Run) { r.PerCommit.WireBytes *= 2 }
	for name, test := range map[string]struct {
		delay      time.Duration
		changes    []func(*result.Run)
		thresholds []string
		want       string
	}{
		"a gain from a setting": {time.Microsecond, []func(*result.Run){faster, messages}, nil, result.GatePass},
		"the same settings":     {0, []func(*result.Run){faster, messages}, nil, result.GateFail},
		"no gain":               {time.Microsecond, []func(*result.Run){messages}, nil, result.GateFail},
		"bytes on the network":  {time.Microsecond, []func(*result.Run){faster, bytes}, nil, result.GateFail},
		"a threshold":           {time.Microsecond, []func(*result.Run){faster, messages}, []string{"messages/commit<=+50%"}, result.GateFail},
	} {
		file := *base.File
		file.Runs = slices.Clone(file.Runs)
		now := &gate.Source{Name: "new", File: &file, Config: base.Config}
		now.Config.Delay -= test.delay
		for _, change := range test.changes {
			change(&file.Runs[0])
		}
		expectVerdict(t, name, gate.FileOptions{Old: base, New: now, Thresholds: parse(t, test.thresholds...)}, test.want)
	}
}

func TestFilesWithFewRunsOfAFault(t *testing.T) {
	base := simulatedFile(t, func(c *bench.Config) { c.Duration = 60 * time.Millisecond })
	many := func(name string, runs int) *gate.Source {
		return withOutages(base, name, slices.Repeat([]float64{200}, runs)...)
	}
	for _, test := range []struct{ old, now int }{{1, 1}, {30, 1}, {1, 30}, {10, 1}} {
		g := expectVerdict(t, "few runs", gate.FileOptions{Old: many("old", test.old), New: many("new", test.now)}, result.GateInconclusive)
		if shown := metricsOf(g.Rows); !slices.Contains(shown, "unavailable") || !slices.Contains(shown, "response.p99") {
			t.Errorf("%v: the rows are %q", test, shown)
		}
		repeats := func(command []string, file string) bool {
			return slices.Contains(command, "--repeat 30") && slices.Contains(command, "-o "+file)
		}
		if repeats(g.RepeatOld, "old") != (test.old < 30) || repeats(g.Repeat, "new") != (test.now < 30) {
			t.Errorf("%v: the commands are %q and %q", test, g.RepeatOld, g.Repeat)
		}
	}
}

// The manual states these numbers.
func TestFilesNeedEightPairsForFailedCommands(t *testing.T) {
	base := simulatedFile(t)
	for runs, want := range map[int]string{1: result.GateInconclusive, 7: result.GateInconclusive, 8: result.GateFail} {
		now := liveFile(base, "current", 1)
		now.File.Runs, now.Config.Repeat = now.File.Runs[:runs], runs
		for _, r := range lists.Pointers(now.File.Runs) {
			r.Commands.Acknowledged /= 2
		}
		o := gate.FileOptions{Old: liveFile(base, "old", 1), New: now, Thresholds: parse(t, "p50<=+10%")}
		expectVerdict(t, "failed commands", o, want)
	}
}
