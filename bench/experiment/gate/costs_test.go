package gate

import (
	"slices"
	"strconv"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// costing returns a build with 17.5 allocations per command. raise changes the workloads up to the given batch size.
func costing(batch int, raise func(*result.PerCommit)) *fakeBuild {
	return &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
		r.Totals.Commits, r.PerCommit.Allocs, r.PerCommit.WireBytes = 100_000, 17.5, 1000
		if c.Batch <= batch {
			raise(&r.PerCommit)
		}
	}}
}

func TestSmallCostsAreJudgedAcrossTheSuite(t *testing.T) {
	var flags []string
	for batch := 1; batch <= 12; batch++ {
		flags = append(flags, "--batch "+strconv.Itoa(batch))
	}
	suite, single := saveWorkloads(t, costing(0, nil), flags...), saveWorkloads(t, costing(0, nil), flags[0])
	oneAllocation := func(p *result.PerCommit) { p.Allocs++ }
	someMessages := func(p *result.PerCommit) { p.Messages *= 1.1 }
	for name, c := range map[string]struct {
		baselines string
		now       *fakeBuild
		want      string
	}{
		"an allocation in one workload":   {suite, costing(1, oneAllocation), result.GatePass},
		"some messages in one workload":   {suite, costing(1, someMessages), result.GatePass},
		"an allocation in most workloads": {suite, costing(7, oneAllocation), result.GateFail},
		"some messages in most workloads": {suite, costing(7, someMessages), result.GateFail},
		"a large rise in one workload":    {suite, costing(1, func(p *result.PerCommit) { p.Allocs *= 1.3 }), result.GateFail},
		"bytes on the network":            {suite, costing(1, func(p *result.PerCommit) { p.WireBytes *= 1.06 }), result.GateFail},
		"the only workload":               {single, costing(1, oneAllocation), result.GateFail},
	} {
		g := checkFile(t, c.now.options(), c.baselines)
		warns := slices.ContainsFunc(g.Rows, func(r result.GateRow) bool { return r.Judgement == result.JudgedMinor })
		if g.Verdict != c.want || warns != (c.want == result.GatePass) {
			t.Errorf("%s: got %s, want %s\n%s", name, g.Verdict, c.want, plainReport(t, g))
		}
	}
	for name, adjust := range map[string]func(*Options){
		"--changes fail": func(o *Options) { o.WarnOfChanges = false },
		"a threshold":    func(o *Options) { o.Thresholds = mustParse("allocs/commit<=+1%") },
	} {
		o := costing(1, oneAllocation).options()
		if adjust(o); checkFile(t, o, suite).Verdict != result.GateFail {
			t.Errorf("%s excuses a small cost", name)
		}
	}
}
