package compare_test

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
)

func TestOneSimulationDecidesWithoutFaultsOrLoss(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*bench.Config)
		want   string
	}{
		"steady":       {func(*bench.Config) {}, "worse"},
		"few commands": {func(c *bench.Config) { c.Clients = 8 }, "cannot tell"},
		"loss":         {func(c *bench.Config) { c.Loss = 0.001 }, "cannot tell"},
		"a fault":      {func(c *bench.Config) { c.Faults = []string{"crash follower at 50ms"} }, "cannot tell"},
	} {
		a, b := virtual("raft"), virtual("raft")
		for _, s := range []*compare.Side{&a, &b} {
			s.Config.Clients, s.Config.Duration = 64, 200*time.Millisecond
			test.change(&s.Config)
		}
		b.Config.Delay *= 2
		against := run(t, []compare.Side{a, b}, 1, carryOut).Against[0]
		if l := find(t, against, "response.p50"); l.Verdict != test.want {
			t.Errorf("%s: the median is %q, want %q", name, l.Verdict, test.want)
		}
		if l := find(t, against, "response.max"); l.Lacks != result.LacksSeeds {
			t.Errorf("%s: the maximum is %q, but one seed cannot decide it", name, l.Verdict)
		}
	}
}
