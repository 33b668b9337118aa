package gate

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// fakeBuild has an outage that is the shorter of two election timeouts, and a fixed number of messages per commit.
type fakeBuild struct {
	stream           uint64  // selects the random numbers
	outage, messages float64 // relative changes
	alter            func(*bench.Config, *result.Run)
	runs             int
}

func (b *fakeBuild) run(ctx context.Context, c bench.Config) (*result.File, error) {
	b.runs++
	file, err := scripted(func(c *bench.Config, r *result.Run) {
		random := rand.New(rand.NewPCG(c.Seed, b.stream))
		r.Nodes, r.Seed, r.Rep, r.Fingerprint = c.Nodes, c.Seed, 1, c.Fingerprint(r.Protocol)
		r.Commands = result.Commands{Offered: 1000, Acknowledged: 1000}
		r.Unavailable = int64(150e6 * (1 + min(random.Float64(), random.Float64())) * (1 + b.outage))
		r.Faults = []result.Fault{{Action: "crash", Unavailable: r.Unavailable}}
		r.Latency.Response = result.Latency{Count: 1000, P50: new(int64(1e6)), P90: new(int64(2e6))}
		r.PerCommit.Messages = 4 * (1 + b.messages)
		if b.alter != nil {
			b.alter(c, r)
		}
	})(ctx, c)
	file.Schema, file.Started = result.Schema, "2025-01-02T03:04:05Z"
	file.Environment.Definitions = measure.Definitions
	overload.Upgrade(file)
	for i := 1; i < c.Repeat; i++ {
		next := c
		next.Seed, next.Repeat = c.Seed+uint64(i), 0
		further, _ := b.run(ctx, next)
		further.Runs[0].Rep = i + 1
		file.Runs = append(file.Runs, further.Runs...)
	}
	return file, err
}

func (b *fakeBuild) side(...string) Program { return b.run }

func writeResult(path string, file any) error {
	var text bytes.Buffer
	return errors.Join(result.Write(&text, file), os.WriteFile(path, text.Bytes(), 0o644))
}

// options returns a gate with --changes warn that checks b.
func (b *fakeBuild) options() *Options {
	o := quietSuite()
	o.WarnOfChanges = true
	o.Run = func(ctx context.Context, c bench.Config, _ []smr.Protocol, _ bench.Progress) (*result.File, error) {
		return b.run(ctx, c)
	}
	o.Open = func(path string) (func(any) error, error) {
		return func(file any) error { return writeResult(path, file) }, nil
	}
	return o
}

var crashRun = failoverRun([]string{"raft"})

// baseline writes the result of one seed, as consbench run does.
func (b *fakeBuild) baseline(t *testing.T, c bench.Config) string {
	path := filepath.Join(t.TempDir(), "crash.json")
	file, _ := b.run(t.Context(), c)
	if err := writeResult(path, file); err != nil {
		t.Fatal(err)
	}
	return path
}

func (b *fakeBuild) update(t *testing.T, path string) *result.Gate {
	o := b.options()
	o.Update = true
	return checkFile(t, o, path)
}

func checkFile(t *testing.T, o *Options, path string) *result.Gate {
	t.Helper()
	baselines, err := ReadBaselines(o, []string{path})
	if err != nil {
		t.Fatal(err)
	}
	g, errs := Check(t.Context(), o, baselines)
	if errs != nil {
		t.Log(errs)
	}
	return g
}

// checkRevision compares the simulated runs of two builds.
func checkRevision(t *testing.T, o *Options, old, now *fakeBuild) *result.Gate {
	g := newLedger()
	all := perProtocol("crash", crashRun, nil)
	if err := errors.Join((&revisionGate{Options: o}).simulate(t.Context(), all, old.side, now.side), (&exactLayer{Options: o}).judge(t.Context(), g, all)); err != nil {
		Blame(g.Gate, err)
	}
	g.explainIgnored(o.Accepted)
	return g.finish()
}

func TestErrorRatesOfJudgements(t *testing.T) {
	const builds = 60
	passes := func(outage float64) (n int) {
		for i := range uint64(builds) {
			now := &fakeBuild{stream: builds + i, outage: outage}
			if checkRevision(t, now.options(), &fakeBuild{stream: i}, now).Verdict == result.GatePass {
				n++
			}
		}
		return n
	}
	if harmless, harmful := passes(0), passes(0.3); harmless < builds*0.95 || harmful > builds*0.05 {
		t.Errorf("of %d builds each, %d harmless ones passed, and %d with a 30%% longer outage", builds, harmless, harmful)
	}
}

func TestBaselineOfOneSeedCannotDecide(t *testing.T) {
	path := new(fakeBuild).baseline(t, crashRun)
	g := checkFile(t, (&fakeBuild{outage: -0.5}).options(), path)
	if g.Verdict != result.GateInconclusive || !g.HasUndecidedChange() || len(g.Warnings) != 1 {
		t.Errorf("got %s and the warnings %q", g.Verdict, g.Warnings)
	}
}

func TestUpdateWritesOnlyChanges(t *testing.T) {
	path := new(fakeBuild).baseline(t, failoverRun([]string{"raft", "multipaxos"}))
	new(fakeBuild).update(t, path)
	before, _ := result.Load(path)
	slowMachine := &fakeBuild{alter: func(_ *bench.Config, r *result.Run) { r.Wall = 7 }}
	if g := slowMachine.update(t, path); len(g.Unchanged) != 1 {
		t.Errorf("left %v alone", g.Unchanged)
	}
	slowRaft := &fakeBuild{alter: func(_ *bench.Config, r *result.Run) {
		if r.Wall = 7; r.Protocol == "raft" {
			r.Unavailable *= 2
		}
	}}
	if says := gatereport.Harm(slowRaft.update(t, path)); !strings.Contains(says, "outage of raft rose by 100%") {
		t.Errorf("the update says %q", says)
	}
	after, _ := result.Load(path)
	for i, kept := range []bool{false, true} {
		if reflect.DeepEqual(before.Runs[i], after.Runs[i]) != kept || reflect.DeepEqual(before.Seeds[i], after.Seeds[i]) != kept {
			t.Errorf("%s was kept: %t", after.Runs[i].Protocol, !kept)
		}
	}
}

func TestUpdateReplacesAnOperationWithoutTimes(t *testing.T) {
	damaged := &fakeBuild{alter: func(_ *bench.Config, r *result.Run) {
		r.Operations = []result.Operation{{Status: result.OperationDone}}
	}}
	path := damaged.baseline(t, crashRun)
	new(fakeBuild).update(t, path)
	if _, err := result.Load(path); err != nil {
		t.Error(err)
	}
}

func TestAcceptExcusesOnlyWhatIsRecorded(t *testing.T) {
	tradeOff := fakeBuild{outage: 1}
	wasteful := fakeBuild{outage: 1, alter: func(_ *bench.Config, r *result.Run) { r.PerCommit.Allocs = 1e6 }}
	for name, c := range map[string]struct {
		recorded   bench.Config
		now        fakeBuild
		thresholds []string
		want       string
		ignored    string // why
	}{
		"recorded":         {crashRun, tradeOff, nil, result.GatePass, ""},
		"another workload": {plainRun([]string{"raft"}), tradeOff, nil, result.GateFail, "crash.json, because no simulated run"},
		"other figures":    {crashRun, fakeBuild{outage: 2}, nil, result.GateFail, "crash.json, because this build has other results"},
		"more allocations": {crashRun, wasteful, nil, result.GateFail, ""},
		"a threshold":      {crashRun, tradeOff, []string{"unavailable<=+5%"}, result.GateFail, ""},
	} {
		o := c.now.options()
		o.Thresholds = mustParse(c.thresholds...)
		var err error
		if o.Accepted, err = ReadAccepted(o, []string{tradeOff.baseline(t, c.recorded)}); err != nil {
			t.Fatal(err)
		}
		g := checkRevision(t, o, new(fakeBuild), &c.now)
		warning := strings.Join(g.Warnings, "")
		if g.Verdict != c.want || !strings.Contains(warning, c.ignored) || (warning == "") != (c.ignored == "") {
			t.Errorf("%s: got %s with the warning %q, want %s", name, g.Verdict, warning, c.want)
		}
	}
}

func TestRegressionSkipsSlowerChecks(t *testing.T) {
	dir := t.TempDir()
	o := new(fakeBuild).options()
	o.Seeds, o.Named, o.Config.Storage = 6, []string{"storage"}, "disk"
	if _, err := Save(t.Context(), o, dir); err != nil {
		t.Fatal(err)
	}
	o = (&fakeBuild{messages: 1}).options()
	baselines, readErr := ReadBaselines(o, []string{dir})
	g := newLedger()
	if errs := (&exactLayer{Options: o}).repeat(t.Context(), g, baselines); readErr != nil || !g.regressed() {
		t.Fatalf("no regression; the errors are %v and %v", readErr, errs)
	}
	o.Config.Network = bench.NetworkTCP
	err := errors.Join( // Neither has a program to run.
		(&revisionGate{Options: o}).countInstructions(t.Context(), g, perProtocol(steady, crashRun, nil), nil, nil),
		(liveLayer{o}).compareLive(t.Context(), g, nil, nil, Defaults(), DefaultBudget))
	g.conclude(o)
	checks := lists.Distinct(g.Skipped, func(s result.GateSkip) string { return s.Check })
	few := g.Failed >= alwaysJudged && g.Failed <= alwaysJudged+judgedForCause
	if err != nil || !few || !slices.Equal(checks, []string{"further seeds", "instruction counts", "live runs"}) {
		t.Errorf("%d rows failed, skipped %q, error %v", g.Failed, checks, err)
	}
	if omitted := gatereport.NotCovered(g.Gate); !strings.Contains(omitted, "real files") {
		t.Errorf("not covered: %s", omitted)
	}
}

func TestInstructionsMayGrowWithTheSimulatedWork(t *testing.T) {
	counted := func(events uint64, instructions float64) *result.File {
		file, _ := new(fakeBuild).run(t.Context(), crashRun)
		file.Runs[0].Totals.Events = events
		file.Runs[0].Instructions = instructions
		return file
	}
	for _, c := range []struct {
		changed      bool
		instructions float64
		want         string
	}{{true, 121, "pass"}, {true, 123, "fail"}, {false, 103, "fail"}} {
		s := simulation{source: &Source{File: counted(10, 100), changed: c.changed}, fresh: counted(12, c.instructions)}
		if rows := rowsOf(s.instructionChecks(nil)); len(rows) != 1 || rows[0].Outcome != c.want {
			t.Errorf("%+v: got %+v", c, rows)
		}
	}
}

// A metric without a direction can never be worse, so each one must be a deliberate choice.
func TestGatedMetricsDeclareTheirDirection(t *testing.T) {
	none := strings.Fields(`offered read.offered write.offered groups.messages commands/sync records/sync bytes/sync commands/entry`)
	none = append(none, "tcp.retransmitted", "tcp.limited") // Both also rise if a protocol makes better use of its links.
	none = append(none, "end.leaders")                      // One is right, and both fewer and more are wrong.
	for _, m := range measure.Metrics() {
		judged := slices.Contains(judgedMetrics, m)
		if m.Exact && m.Better == measure.Neither && (judged || !slices.Contains(none, m.Name)) {
			t.Errorf("%s has no direction", m.Name)
		}
	}
	for _, name := range judgedDetails {
		if !slices.Contains(judgedMetrics, measure.Lookup(name)) {
			t.Errorf("%s is not a simulated metric", name)
		}
	}
}

func FuzzStoredSamples(f *testing.F) {
	for _, text := range []string{"1.5e8 >2e8 -", "1 2", "NaN 1 1", "> - -1e-7", "1e999 1 1"} {
		f.Add(text, 3)
	}
	f.Fuzz(func(t *testing.T, text string, count int) {
		samples, err := decodeSamples(&result.SeedFigures{Count: count, Metrics: map[string]string{"unavailable": text}})
		if err == nil && len(samples) != count {
			t.Fatalf("%d samples for %d seeds", len(samples), count)
		}
		again := encodeSamples("raft", samples).Metrics["unavailable"]
		if err == nil && (strings.Count(again, ">") != strings.Count(text, ">") || strings.ContainsAny(again, "NI")) {
			t.Errorf("%q became %q", text, again)
		}
	})
}
