package gate

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestSavedSuiteNamesMissingWorkloads(t *testing.T) {
	dir := t.TempDir()
	o := new(fakeBuild).options()
	o.Seeds, o.Named, o.Config.Storage = 1, []string{"storage"}, "disk"
	if _, err := Save(t.Context(), o, dir); err != nil {
		t.Fatal(err)
	}
	if g := checkFile(t, new(fakeBuild).options(), dir); g.Warnings != nil {
		t.Errorf("a whole suite has the warnings %q", g.Warnings)
	}
	if err := os.Remove(filepath.Join(dir, "restart.json")); err != nil {
		t.Fatal(err)
	}
	g := checkFile(t, new(fakeBuild).options(), dir)
	warning := strings.Join(g.Warnings, "\n")
	for _, want := range []string{"lacks 1 workload of the standard suite: restart.", "--storage disk --update"} {
		if g.Verdict != result.GatePass || !strings.Contains(warning, want) {
			t.Errorf("%s, with the warning %q; want %q", g.Verdict, warning, want)
		}
	}
	if g := checkFile(t, new(fakeBuild).options(), filepath.Join(dir, "steady.json")); g.Warnings != nil {
		t.Errorf("a single file has the warnings %q", g.Warnings)
	}
}

func TestPassingChangeOutdatesTheBaseline(t *testing.T) {
	allocating := fakeBuild{alter: func(_ *bench.Config, r *result.Run) { r.PerCommit.Allocs = 1e6 }}
	path := allocating.baseline(t, crashRun)
	allocating.update(t, path)
	faster := allocating
	faster.outage = -0.5
	for name, c := range map[string]struct {
		now      fakeBuild
		outdated bool
	}{"unchanged": {allocating, false}, "faster": {faster, true}, "fewer allocations": {fakeBuild{}, true}} {
		g := checkFile(t, c.now.options(), path)
		if g.Verdict != result.GatePass || (gatereport.Outdated(g) != "") != c.outdated {
			t.Errorf("%s: %s, and %q are outdated", name, g.Verdict, g.Outdated)
		}
	}
}

func TestProtocolsAreSelectedFromBaselines(t *testing.T) {
	path := new(fakeBuild).baseline(t, failoverRun([]string{"raft", "multipaxos"}))
	slowRaft := &fakeBuild{alter: func(_ *bench.Config, r *result.Run) {
		if r.Protocol == "raft" {
			r.Unavailable *= 2
		}
	}}
	for protocol, want := range map[string]string{"raft": result.GateInconclusive, "multipaxos": result.GatePass} {
		o := slowRaft.options()
		o.Only = []string{protocol}
		if g := checkFile(t, o, path); g.Verdict != want || !slices.Equal(g.Coverage.Protocols, o.Only) {
			t.Errorf("%s: %s for %q", protocol, g.Verdict, g.Coverage.Protocols)
		}
	}
	o := slowRaft.options()
	o.Only = []string{"epaxos"}
	if _, err := ReadBaselines(o, []string{path}); err == nil || !strings.Contains(err.Error(), "they have raft and multipaxos") {
		t.Errorf("a protocol without a baseline: %v", err)
	}
}

func TestWaysToAcceptALongerOutage(t *testing.T) {
	saved := func(workload string) *Source {
		run := result.Run{Protocol: smr.ExecName, Network: bench.NetworkSim, Faults: []result.Fault{{Action: "crash"}}}
		return &Source{Name: filepath.Join("baselines", workload+".json"), File: &result.File{Runs: []result.Run{run}}}
	}
	suite := []*Source{saved("crash"), saved("partition")}
	usual := fakeNode{outage: 200 * time.Millisecond, cpu: 1, memory: 1}
	const outages = "unavailable" + "write.unavailable"
	slower, alsoLarger := usual, usual
	slower.outage *= 2
	alsoLarger.outage, alsoLarger.memory = slower.outage, 2
	for name, c := range map[string]struct {
		now    fakeNode
		saved  []*Source
		allow  []string
		fails  string
		faults bool
	}{
		"a saved suite":              {now: slower, saved: suite},
		"its other limits stay":      {now: alsoLarger, saved: suite, fails: "node_peak_rss"},
		"a part of the suite":        {now: slower, saved: suite[:1], fails: outages, faults: true},
		"another baseline":           {now: slower, saved: []*Source{saved("mine")}, fails: outages, faults: true},
		"--allow":                    {now: slower, allow: []string{"unavailable<=+150%"}, faults: true},
		"--allow is a limit":         {now: slower, allow: []string{"unavailable<=+60%"}, fails: outages, faults: true},
		"--allow keeps other limits": {now: alsoLarger, allow: []string{"unavailable<=+150%"}, fails: "node_peak_rss"},
	} {
		faults := false
		now := func(ctx context.Context, cfg bench.Config) (*result.File, error) {
			faults = faults || len(cfg.Faults) > 0
			return c.now.run(ctx, cfg)
		}
		o := programOptions()
		o.Allow = mustParse(c.allow...)
		g := newLedger()
		sides := programs{old: usual.run, now: now}
		err := liveLayer{&o}.compareProgramsLive(t.Context(), g, sides, c.saved...)
		fails := ""
		for _, k := range g.checks {
			if k.outcome != outcomePass {
				fails += k.metric.Name
			}
		}
		if err != nil || fails != c.fails || faults != c.faults {
			t.Errorf("%s: %q failed, faults ran: %t, error %v", name, fails, faults, err)
		}
		saysSo := slices.ContainsFunc(g.Skipped, func(s result.GateSkip) bool { return s.Reason == result.SkipSavedSuite })
		if !faults && c.allow == nil && !saysSo {
			t.Errorf("%s: the skipped faults are not listed in %+v", name, g.Skipped)
		}
	}
}
