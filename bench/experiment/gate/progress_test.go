package gate

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// undecidedIn returns a build in which a check stays undecided in the selected runs. Its other runs send more messages.
func undecidedIn(check string, messages float64, selected func(*bench.Config) bool) *fakeBuild {
	return &fakeBuild{messages: messages, alter: func(c *bench.Config, r *result.Run) {
		if selected(c) {
			r.Verdict = result.Verdict{Checks: []result.Check{{Name: check, Undecided: true, Detail: "n3 is behind"}}}
		}
	}}
}

func TestStuckRunIsTheWorstRegression(t *testing.T) {
	first := bench.Defaults().Seed
	dir := saveWorkloads(t, new(fakeBuild), "--nodes 3", crashFlags+" --nodes 5", "--nodes 7")
	stalls := &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
		if c.Nodes == 5 {
			r.Error, r.Stalled = "no leader was elected", result.StalledInElection
		}
	}}
	inSeed := func(seed uint64) func(*bench.Config) bool {
		return func(c *bench.Config) bool { return c.Nodes == 5 && c.Seed == seed }
	}
	for name, c := range map[string]struct {
		now  *fakeBuild
		seed uint64
	}{
		"no progress":                   {stalls, first},
		"unsettled":                     {undecidedIn(result.CheckLogs, 1, inSeed(first)), first},
		"a later seed of a changed run": {undecidedIn(result.CheckLogs, 1, inSeed(first+5)), first + 5},
		"only a later seed":             {undecidedIn(result.CheckLogs, 0, inSeed(first+2)), first + 2},
	} {
		g := checkFile(t, c.now.options(), dir)
		harm := finding.ExplainGate(g).Harm
		if g.Verdict != result.GateFail || harm == nil || harm.Row.Metric != result.Progress || !strings.HasSuffix(harm.Row.Source, "b.json") {
			t.Errorf("%s: got %s with the harm %+v", name, g.Verdict, harm)
			continue
		}
		isRepeatable := g.Reproduction != nil && slices.Contains(g.Reproduction.Command, "--seed "+strconv.FormatUint(c.seed, 10))
		if !isRepeatable || !strings.Contains(plainReport(t, g), "REPRODUCE") {
			t.Errorf("%s: the reproduction is %+v", name, g.Reproduction)
		}
	}
}

func TestStuckRunAgainstARevision(t *testing.T) {
	now := undecidedIn(result.CheckLogs, 0, func(*bench.Config) bool { return true })
	if g := checkRevision(t, now.options(), new(fakeBuild), now); g.Verdict != result.GateFail || g.Reproduction == nil {
		t.Errorf("got %s and the reproduction %+v", g.Verdict, g.Reproduction)
	}
}

func TestFrozenProcessIsNoRegression(t *testing.T) {
	now := undecidedIn(result.CheckResponsive, 0, func(*bench.Config) bool { return true })
	if g := checkFile(t, now.options(), saveWorkloads(t, new(fakeBuild), "--nodes 3")); g.Verdict != result.GateBroken {
		t.Errorf("got %s", g.Verdict)
	}
}

func TestWorkloadThatWasAlreadyStuckAtTimes(t *testing.T) {
	first := bench.Defaults().Seed
	stuckIn := func(seed uint64) *fakeBuild {
		return undecidedIn(result.CheckLogs, 0, func(c *bench.Config) bool { return c.Seed == seed })
	}
	dir := saveWorkloads(t, stuckIn(first+1), crashFlags)
	for seed, want := range map[uint64]string{first: result.GateInconclusive, first + 1: result.GatePass, first + 2: result.GatePass} {
		if g := checkFile(t, stuckIn(seed).options(), dir); g.Verdict != want {
			t.Errorf("stuck in seed %d: got %s, want %s", seed, g.Verdict, want)
		}
	}
}
