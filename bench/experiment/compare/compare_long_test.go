//go:build long

package compare_test

import (
	"context"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongManyTables: of 300 tables of a side with itself at most one in twenty calls any
// metric better or worse, whether the key metrics are looked at or all.
func TestLongManyTables(t *testing.T) {
	nightly.Only(t)
	key, any := 0, 0
	const tables = 300
	for seed := range uint64(tables) {
		rng := rand.New(rand.NewPCG(seed, 6))
		noise := func(x float64) float64 { return x * math.Exp(.05*rng.NormFloat64()) }
		c := run(t, []compare.Side{live("raft"), live("raft")}, 20, func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
			r := result.Run{Protocol: "raft", Seed: cfg.Seed, Verdict: result.Verdict{Correct: true}}
			r.Throughput, r.Goodput, r.Totals.Commits = noise(1e6), noise(1e6), 1
			r.PerCommit = result.PerCommit{Messages: noise(.1), Heartbeats: noise(.1), WireBytes: noise(500), LogBytes: noise(900), Fsyncs: noise(.1), Allocs: noise(.1), CPU: noise(500)}
			for _, l := range []*result.Latency{&r.Latency.Response, &r.Latency.Service, &r.Latency.Commit} {
				for _, q := range []**int64{&l.P50, &l.P90, &l.P99, &l.P999, &l.P9999, &l.Min, &l.Max} {
					v := int64(noise(1e6))
					*q = &v
				}
			}
			return &result.File{Runs: []result.Run{r}}, nil
		})
		foundKey, foundAny := false, false
		for _, l := range c.Against[0].Lines {
			if l.Verdict == "better" || l.Verdict == "worse" {
				foundAny, foundKey = true, foundKey || measure.IsKey(l.Metric)
			}
			if l.P != nil && (*l.Adjusted < *l.P || *l.Adjusted > 1) {
				t.Errorf("seed %d: %s: p %g, adjusted %g", seed, l.Metric, *l.P, *l.Adjusted)
			}
		}
		if foundKey {
			key++
		}
		if foundAny {
			any++
		}
	}
	t.Logf("of %d tables %d by the key metrics, %d by any", tables, key, any)
	// Five percent of 300 are 15, give or take 4; the other metrics have five of their own.
	if key > 24 || any > 40 {
		t.Errorf("of %d tables of a side with itself %d find a difference in the key metrics, %d in any", tables, key, any)
	}
}

// TestLongSelf: in virtual time a protocol is equal to itself, faults and all.
func TestLongSelf(t *testing.T) {
	for _, name := range []string{"raft", "paxos"} {
		a, b := virtual(name), virtual(name)
		for _, s := range []*compare.Side{&a, &b} {
			s.Config.Duration = 4 * time.Second
			s.Config.Faults = []string{"crash leader every 1s for 300ms"}
		}
		c := run(t, []compare.Side{a, b}, 1, carryOut)
		if !c.Exact || len(c.Against) != 1 {
			t.Fatalf("%+v", c)
		}
		for _, l := range c.Against[0].Lines {
			if l.Metric == "allocs/commit" || l.Lacks == result.LacksSamples {
				continue // not exact, or without a value
			}
			if l.Verdict != "same" || l.Ratio == nil || *l.Ratio != 1 {
				t.Errorf("%s: %+v", name, l)
			}
		}
		if n := c.Sides[0].Good; name == "raft" && n < 10 || name == "paxos" && n != 1 {
			t.Errorf("%s: %d runs: Raft has three elections in one, Paxos none", name, n)
		}
	}
}

func TestLongLateResponsesRankGoodputAtTheOfferedRate(t *testing.T) {
	for timeout, want := range map[time.Duration]string{200 * time.Millisecond: result.OfferedRate, 2 * time.Second: "worse"} {
		a, b := virtual("raft"), virtual("multipaxos")
		for _, s := range []*compare.Side{&a, &b} {
			s.Config.Rate = 200
			s.Config.Clients = 64
			s.Config.Duration = 10 * time.Second
			s.Config.Faults = []string{"crash leader at 1s"}
		}
		b.Config.ElectionMin = timeout
		b.Config.ElectionMax = timeout * 3 / 2
		c := run(t, []compare.Side{a, b}, 6, carryOut)
		throughput, goodput := find(t, c.Against[0], "throughput"), find(t, c.Against[0], "goodput")
		if throughput.Verdict != result.OfferedRate || goodput.Verdict != want {
			t.Errorf("with a timeout of %v, throughput is %q and goodput is %q, want %q", timeout, throughput.Verdict, goodput.Verdict, want)
		}
	}
}
