package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// The regression needs only loss. A delay makes it larger, so the four most harmed workloads also share that.
func TestFailureNamesItsConditionAndSimplestWorkload(t *testing.T) {
	const both = "--loss 2% --delay 20ms "
	dir := saveWorkloads(t, new(fakeBuild),
		both+"--nodes 5", both+"--nodes 7", both+"--batch 1", both+"--size 1KiB", "--loss 1% --nodes 5", "--loss 1%", "--delay 20ms")
	slower := &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
		if c.Loss > 0 {
			r.Unavailable *= 2 + c.Delay.Milliseconds()
			r.PerCommit.Allocs = 1e6
		}
	}}
	g := checkFile(t, slower.options(), dir)
	if c := g.Conditions; c == nil || !slices.Equal(c.Shared, []string{"--loss"}) || c.Matching != 6 || c.Workloads != 7 {
		t.Errorf("the conditions are %+v", c)
	}
	if r := g.Reproduction; r == nil || !strings.HasSuffix(r.Row.Source, "f.json") || !slices.Contains(r.Command, "--loss 0.01") {
		t.Errorf("the reproduction is %+v", r)
	}
	if cause := finding.ExplainGate(g).Cause; cause != nil {
		t.Errorf("%s is offered as the cause of a simulated outage", cause.Row.Metric)
	}
}

func TestRareHarmIsAShareOfSeeds(t *testing.T) {
	build := func(fails bool) *fakeBuild {
		return &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
			r.Commands = result.Commands{Offered: 100, Acknowledged: 100}
			if fails {
				r.PerCommit.Messages *= 1.005 // The gate tries further seeds only if the first one differs.
				r.Commands.Refused = c.Seed % 2
			}
		}}
	}
	g := checkFile(t, build(true).options(), saveWorkloads(t, build(false), "--seed 2"))
	if got := gatereport.Harm(g); got != "With raft, a command was refused in 50% of the seeds, instead of 0%." {
		t.Errorf("the report starts with %q", got)
	}
	if r := g.Reproduction; r == nil || !slices.Contains(r.Command, "--seed 3") || *r.Row.New != 1 {
		t.Errorf("the reproduction is %+v", r)
	}
}
