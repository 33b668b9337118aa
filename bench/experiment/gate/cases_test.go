package gate

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/raft"
)

// buggyCore breaks the contract by panicking, or makes no progress because it sends nothing.
type buggyCore struct {
	smr.Wrapper
	violates invariant.Invariant
}

func (c *buggyCore) Ready(now smr.Time, ready *smr.Ready) {
	if c.violates == invariant.Contract {
		panic("a bug")
	}
	c.Core.Ready(now, ready)
	ready.Frames = ready.Frames[:0]
}

// bugs holds the invariant that the case of each seed violates.
type bugs map[uint64]invariant.Invariant

// options returns a gate for a Raft that has the bugs, and whose workloads are fakes.
func (b bugs) options(cases *int) *Options {
	type timers [3]smr.Time // A core does not know the seed of its case, but the first cases differ in these.
	byTimers := map[timers]invariant.Invariant{}
	for seed, violated := range b {
		c := swarm.Draw(raft.Protocol, seed)
		byTimers[timers{smr.Time(c.ElectionMin), smr.Time(c.ElectionMax), smr.Time(c.Heartbeat)}] = violated
	}
	p := raft.Protocol
	p.New = func(c smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(c)
		violated := byTimers[timers{c.ElectionMin, c.ElectionMax, c.Heartbeat}]
		if err != nil || violated == "" {
			return core, err
		}
		return &buggyCore{smr.Wrapper{Core: core}, violated}, nil
	}
	o := new(fakeBuild).options()
	o.Protocols, o.Config.Protocols = []smr.Protocol{p}, []string{p.Name}
	o.Cases, o.Seeds = cases, 1
	o.SaveCase = func(context.Context, smr.Protocol, *swarm.Case, *result.GateViolation) error { return nil }
	return o
}

// firstViolation is the [searcher] of a revision that has the bugs.
func (b bugs) firstViolation(_ context.Context, _ string, first, last uint64) (invariant.Invariant, uint64, error) {
	for seed := first; seed <= last; seed++ {
		if b[seed] != "" {
			return b[seed], seed, nil
		}
	}
	return "", 0, nil
}

func lacksCases(g *result.Gate) bool {
	return slices.ContainsFunc(g.Coverage.OmittedFeatures, func(f result.GateFeature) bool { return f.Name == omittedCases })
}

func TestSavedSuiteRunsItsCases(t *testing.T) {
	dir := t.TempDir()
	correct, buggy := bugs{}, bugs{2: invariant.Contract}
	_, err := Save(t.Context(), buggy.options(nil), dir)
	if files, _ := os.ReadDir(dir); !errors.Is(err, ErrIncorrect) || len(files) > 0 {
		t.Fatalf("an incorrect protocol got %d baselines: %v", len(files), err)
	}
	if _, err := Save(t.Context(), correct.options(new(3)), dir); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, steady+".json")
	if g := checkFile(t, correct.options(nil), path); g.Verdict != result.GatePass || g.Coverage.Cases["raft"] != 3 || lacksCases(g) {
		t.Errorf("a correct protocol: %s, with the coverage %+v", g.Verdict, g.Coverage)
	}
	g := checkFile(t, buggy.options(nil), path)
	if v := g.Violation; g.Verdict != result.GateIncorrect || v == nil || v.Seed != 2 || v.Invariant != string(invariant.Contract) {
		t.Errorf("an incorrect protocol: %s, with the violation %+v", g.Verdict, v)
	}
	if g := checkFile(t, buggy.options(new(0)), path); g.Verdict != result.GatePass || !lacksCases(g) {
		t.Errorf("with --cases 0: %s, with the coverage %+v", g.Verdict, g.Coverage)
	}
	o := correct.options(nil)
	if got := o.casesToSave(suite{o}.runs(), path); got["raft"] != 3 {
		t.Errorf("--save --update replaces the saved number of cases with %v", got)
	}
}

func TestUpdateAddsCasesToAnOlderBaseline(t *testing.T) {
	path := new(fakeBuild).baseline(t, crashRun)
	correct, buggy := bugs{}, bugs{1: invariant.Contract}
	if g := checkFile(t, buggy.options(nil), path); g.Verdict != result.GatePass || !lacksCases(g) {
		t.Errorf("an older baseline: %s, with the coverage %+v", g.Verdict, g.Coverage)
	}
	for i, step := range []struct {
		o       *Options
		verdict string
		saved   int
	}{
		{buggy.options(new(2)), result.GateIncorrect, 0},
		{correct.options(new(2)), result.GateUpdated, 2},
		{correct.options(nil), result.GateUpdated, 2},
		{buggy.options(nil), result.GateIncorrect, 2},
		{buggy.options(new(0)), result.GateUpdated, 0},
	} {
		step.o.Update = true
		g := checkFile(t, step.o, path)
		file, err := result.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		if g.Verdict != step.verdict || file.Cases["raft"] != step.saved {
			t.Errorf("update %d: got %s and the cases %v, want %s and %d", i, g.Verdict, file.Cases, step.verdict, step.saved)
		}
	}
}

func TestViolationOfTheRevisionIsAWarning(t *testing.T) {
	const cases = 3
	panics, stalls := invariant.Contract, invariant.Progress
	for name, c := range map[string]struct {
		old, now bugs
		fails    uint64 // the seed that fails the gate, or 0
		warnings int
	}{
		"a new bug":                    {nil, bugs{2: panics}, 2, 0},
		"a fixed bug":                  {bugs{2: panics}, nil, 0, 0},
		"an old bug":                   {bugs{2: panics}, bugs{2: panics, 3: panics}, 0, 1},
		"an old bug in another seed":   {bugs{1: stalls, 3: panics}, bugs{2: panics}, 0, 1},
		"a new bug after an old one":   {bugs{1: panics}, bugs{1: panics, 2: stalls}, 2, 0},
		"another bug in the same seed": {bugs{2: stalls}, bugs{2: panics}, 2, 0},
	} {
		g, want := newLedger(), map[string]int{"raft": cases}
		err := caseRunner{Options: c.now.options(nil), old: c.old.firstViolation}.run(t.Context(), g, want)
		failed := uint64(0)
		if g.Violation != nil {
			failed = g.Violation.Seed
		}
		if failed != c.fails || errors.Is(err, ErrIncorrect) != (c.fails > 0) || len(g.Warnings) != c.warnings {
			t.Errorf("%s: seed %d failed with %v, and the warnings are %q", name, failed, err, g.Warnings)
		}
		if c.fails == 0 && !maps.Equal(g.Coverage.Cases, want) {
			t.Errorf("%s: the cases that ran are %v", name, g.Coverage.Cases)
		}
	}
}

func TestRevisionWithoutAVerdictExcusesNothing(t *testing.T) {
	broken := func(context.Context, string, uint64, uint64) (invariant.Invariant, uint64, error) {
		return "", 0, errors.New("exit status 2")
	}
	g := newLedger()
	err := caseRunner{Options: bugs{1: invariant.Contract}.options(nil), old: broken}.run(t.Context(), g, map[string]int{"raft": 1})
	if !errors.Is(err, ErrIncorrect) || !strings.Contains(strings.Join(g.Warnings, " "), "exit status 2") {
		t.Errorf("got %v, and the warnings %q", err, g.Warnings)
	}
}
