package compare_test

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
)

// withOutage returns runs with one failover each, whose length in seconds comes from outage.
func withOutage(offered uint64, outage func(protocol string, seed uint64) float64) runFunc {
	return func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
		ns := int64(1e9 * outage(cfg.Protocols[0], cfg.Seed))
		r := result.Run{Protocol: cfg.Protocols[0], Seed: cfg.Seed, Verdict: result.Verdict{Correct: true}}
		r.Commands.Offered = offered
		r.Faults = []result.Fault{{Unavailable: ns}}
		r.Elections = []result.Election{{Crash: new(int64(0)), FirstCommit: &ns}}
		return &result.File{Runs: []result.Run{r}}, nil
	}
}

func planned(t *testing.T, f runFunc) *result.Comparison {
	t.Helper()
	c, err := compare.Run(context.Background(), []compare.Side{virtual("raft"), virtual("paxos")}, compare.Options{Pairs: 1, ChooseSeeds: true, Jobs: 1, Run: f})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestSeedsWithFailovers(t *testing.T) {
	usual := func(seed uint64) float64 { return 1 + rand.New(rand.NewPCG(seed, 1)).Float64()/10 }
	for name, k := range map[string]struct {
		offered      uint64
		factor       func(seed uint64) float64
		seeds        int
		typical, p90 string
	}{
		"equal":  {1, func(uint64) float64 { return 1 }, 100, "same", "same"},
		"slower": {1, func(uint64) float64 { return 1.05 }, 100, "worse", "worse"},
		// One failover in four is longer and one is shorter, so only the tail differs.
		"tail":              {1, func(seed uint64) float64 { return []float64{1, 1.1, 1, 1 / 1.1}[seed%4] }, 100, "same", "worse"},
		"costly":            {120_000, func(uint64) float64 { return 1.05 }, 40, "worse", "cannot tell"},
		"beyond the budget": {5_000_000, func(uint64) float64 { return 1.05 }, result.MinElections, "worse", "cannot tell"},
	} {
		c := planned(t, withOutage(k.offered, func(protocol string, seed uint64) float64 {
			if protocol == "raft" {
				return usual(seed)
			}
			return usual(seed) * k.factor(seed)
		}))
		got := map[string]string{}
		for _, l := range c.Against[0].Lines {
			got[l.Metric] = l.Verdict
		}
		if n := c.Sides[0].Good; n != k.seeds || got["election.unavailable"] != k.typical || got["election.unavailable.p90"] != k.p90 {
			t.Errorf("%s: %d seeds: %v", name, n, got)
		}
		raw, _ := json.Marshal(c)
		again := new(result.Comparison)
		if err := json.Unmarshal(raw, again); err != nil {
			t.Fatal(err)
		}
		if compare.Judge(again); !reflect.DeepEqual(again.Against, c.Against) {
			t.Errorf("%s: the saved file gives other verdicts", name)
		}
	}
}

func TestNoSeedsBeyondARecordedSide(t *testing.T) {
	f := withOutage(1, func(string, uint64) float64 { return 1 })
	a := virtual("raft")
	a.File, _ = f(context.Background(), a.Config, nil)
	if c := run(t, []compare.Side{a, virtual("paxos")}, 1, f); c.Sides[1].Good != 1 {
		t.Errorf("%d runs for one recorded seed", c.Sides[1].Good)
	}
}

func TestFewCommandsOfOneSeedGiveAVerdictOnlyIfNothingIsRandom(t *testing.T) {
	for jitter, want := range map[time.Duration]string{0: "worse", time.Microsecond: "cannot tell"} {
		sides := []compare.Side{virtual("raft"), virtual("paxos")}
		sides[0].Config.Jitter, sides[1].Config.Jitter = jitter, jitter
		sides[0].Config.Clients, sides[1].Config.Clients = 2, 2
		if l := find(t, run(t, sides, 1, carryOut).Against[0], "response.p50"); l.Verdict != want {
			t.Errorf("with a jitter of %v: %+v", jitter, l)
		}
	}
}

func TestDifferentWorkloadsAreNotRanked(t *testing.T) {
	sides := []compare.Side{virtual("raft"), virtual("paxos")}
	sides[1].Config.Size *= 2
	a := run(t, sides, 1, carryOut).Against[0]
	if l := find(t, a, "response.p50"); l.Verdict != result.OtherWorkload || l.Ratio == nil || !reflect.DeepEqual(a.Workload, []string{"size"}) {
		t.Errorf("the workloads differ in %v, and response.p50 is %+v", a.Workload, l)
	}
}
