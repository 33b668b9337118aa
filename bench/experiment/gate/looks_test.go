package gate

import (
	"context"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// TestPlan checks the number of looks, and that more looks or protocols do not raise the bound on the
// false-alarm rate.
func TestPlan(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		pairs, most, protocols int
		round, left            time.Duration
		first, looks           int
	}{
		{20, 8, 1, 2 * s, 19 * s, 20, 0}, // 4 pairs in each batch
		{20, 8, 1, 2 * s, 0, 20, 0},
		{20, 8, 1, 2 * s, -s, 20, 0},
		{20, 8, 1, 2 * s, 25 * s, 6, 1},
		{20, 8, 1, 2 * s, 150 * s, 20, 4}, // 20, 37, 40 and 75 pairs
		{20, 8, 3, 6 * s, 50 * s, 20, 0},
		{20, 8, 3, 6 * s, 56 * s, 7, 1},
		{20, 8, 3, 6 * s, 600 * s, 20, 6},
		{20, 1, 3, 6 * s, 600 * s, 20, 1},
		{20, 8, 1, 0, s, 20, 8}, // the clock is too coarse
		{6, 8, 1, s, math.MaxInt64, 9, 8},
	} {
		got := plan(c.pairs, c.most, c.protocols, c.round, c.left)
		batch := got.level * float64(got.looks)
		if got.first != c.first || got.looks != c.looks || got.looks > 0 && math.Abs(float64(c.protocols)*batch*batch-.05*.05) > 1e-12 {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// TestSharedBudget checks that protocols share the budget, that an inconclusive gate uses all of it, and
// that a confirmed failure in any protocol ends the gate.
func TestSharedBudget(t *testing.T) {
	measure := func(noise float64, slow string, budget time.Duration) (outcomes string, spent time.Duration) {
		r := newRig(1, noise, 1)
		c := bench.Defaults()
		c.Network, c.Protocols = bench.NetworkInproc, []string{"a", "b", "c"}
		start := r.now
		rows, err := Measured(context.Background(), Trial{
			Source: "main", Config: c, Old: r.program(0), Thresholds: Defaults()[:1], Pairs: 20,
			New: func(ctx context.Context, c bench.Config) (*result.File, error) {
				if r.change = 1; strings.Contains(slow, c.Protocols[0]) {
					r.change = 1.0 / 27
				}
				return r.program(1)(ctx, c)
			},
			Deadline: start.Add(budget), Now: func() time.Time { return r.now },
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range rows {
			outcomes += row.Outcome[:1]
		}
		return outcomes, r.now.Sub(start)
	}
	for _, budget := range []time.Duration{150 * time.Second, 10 * time.Minute} {
		if got, spent := measure(.5, "", budget); got != "iii" || spent > budget || spent < budget-2*time.Second {
			t.Errorf("a noisy machine: %s after %v of %v", got, spent, budget)
		}
	}
	for _, slow := range []string{"a", "b", "c", "abc"} {
		for _, budget := range []time.Duration{80 * time.Second, time.Hour} {
			if got, spent := measure(.3, slow, budget); strings.Count(got, "f") != 1 || !strings.Contains(slow, string(rune('a'+strings.Index(got, "f")))) || spent > min(budget, 170*time.Second) {
				t.Errorf("%s is slow: %s after %v of %v", slow, got, spent, budget)
			}
		}
	}
}

// TestInconclusiveUsesBudget checks the cases in which a gate could run out of looks or batches while there is
// time left.
func TestInconclusiveUsesBudget(t *testing.T) {
	const budget = 10 * time.Minute
	for name, c := range map[string]struct {
		noise  float64
		before func(r *rig) // called before each run of the new program
	}{
		"the first pair is slow": {.5, func(r *rig) {
			if r.runs < 2 {
				r.now = r.now.Add(20 * time.Second)
			}
		}},
		"only the first batch fails": {.005, func(r *rig) {
			r.change = 1
			if r.runs < 42 {
				r.change = .9
			}
		}},
	} {
		r := newRig(1, c.noise, 1)
		start := r.now
		cfg := bench.Defaults()
		cfg.Network = bench.NetworkInproc
		rows, err := Measured(context.Background(), Trial{
			Source: "main", Config: cfg, Old: r.program(0), Thresholds: Defaults()[:1], Pairs: 20,
			New: func(ctx context.Context, cfg bench.Config) (*result.File, error) {
				c.before(r)
				return r.program(1)(ctx, cfg)
			},
			Deadline: start.Add(budget), Now: func() time.Time { return r.now },
		})
		if err != nil {
			t.Fatal(err)
		}
		spent := r.now.Sub(start)
		gaveUp := rows[0].Outcome == stat.Inconclusive.String() && spent < budget-5*time.Second
		if gaveUp || rows[0].Outcome == stat.Fail.String() || spent > budget {
			t.Errorf("%s: %s after %v of %v", name, rows[0].Outcome, spent, budget)
		}
	}
}

// rig measures pairs of a clock, noise and a change of its own.
type rig struct {
	rng           *rand.Rand
	noise, change float64
	follows       float64 // how much of an error is left in the next run
	second        float64 // log of what the second run of a pair is better by
	last          float64
	runs          int
	now           time.Time
}

func newRig(seed uint64, noise, change float64) *rig {
	return &rig{rng: rand.New(rand.NewPCG(seed, 5)), noise: noise, change: change, now: time.Unix(0, 0)}
}

func (r *rig) program(side int) Program {
	return func(_ context.Context, c bench.Config) (*result.File, error) {
		r.now = r.now.Add(time.Second)
		r.last = r.follows*r.last + r.rng.NormFloat64()
		x := 10_000 * math.Exp(r.noise*r.last+r.second*float64(r.runs%2))
		r.runs++
		if side == 1 {
			x *= r.change
		}
		run := result.Run{Protocol: c.Protocols[0], Network: c.Network, Nodes: c.Nodes, Seed: c.Seed, Throughput: x, Verdict: result.Verdict{Correct: true}}
		return &result.File{Runs: []result.Run{run}}, nil
	}
}

func (r *rig) measure(t testing.TB, budget time.Duration) result.GateRow {
	t.Helper()
	c := bench.Defaults()
	c.Network = bench.NetworkInproc
	rows, err := Measured(context.Background(), Trial{
		Source: "main", Config: c, Old: r.program(0), New: r.program(1), Thresholds: Defaults()[:1], Pairs: 20,
		Deadline: r.now.Add(budget), Now: func() time.Time { return r.now },
	})
	if err != nil || len(rows) != 1 {
		t.Fatal(rows, err)
	}
	return rows[0]
}

// TestMorePairs checks that a larger budget decides what 20 pairs leave open.
func TestMorePairs(t *testing.T) {
	const pair = 2 * time.Second
	counts := map[int]map[string]int{}
	for seed := range uint64(100) {
		for pairs, budget := range map[int]time.Duration{20: 22 * pair, 80: 2 * 81 * pair} {
			r := newRig(seed, .04, 1)
			row := r.measure(t, budget)
			if counts[pairs] == nil {
				counts[pairs] = map[string]int{}
			}
			counts[pairs][row.Outcome]++
			if spent := time.Duration(r.runs) * time.Second; spent > budget || row.Outcome == "inconclusive" && row.Batches == 1 && spent < budget-pair {
				t.Errorf("seed %d: %+v", seed, row)
			}
		}
	}
	t.Logf("passed with 20 pairs: %v, with up to 80: %v", counts[20], counts[80])
	if counts[20]["pass"] > 75 || counts[80]["pass"] < 90 || counts[20]["fail"]+counts[80]["fail"] > 0 {
		t.Errorf("%v", counts)
	}
}

// TestLooksKeepTheLevel: a first batch alone, with all of its looks, says of a program
// that is the same that it has changed in one of twenty cases at most, on either side
// together; a confirmed failure comes in none of hundreds. Where runs resemble the
// ones before, it errs a little more often; and where the second run of a pair is
// always better, no more often.
func TestLooksKeepTheLevel(t *testing.T) { looksKeepTheLevel(t, 60) }

func looksKeepTheLevel(t *testing.T, trials int) {
	for _, c := range []struct {
		what            string
		follows, second float64
		most            float64 // share of first batches
	}{
		{"independent", 0, 0, .025}, {"a run leaves 0.3 in the next", .3, 0, .035}, {"the second of a pair is better", 0, .04, .025},
	} {
		first, failed, moved := 0, 0, 0
		for seed := range uint64(trials) {
			r := newRig(seed, .04, 1)
			r.follows, r.second = c.follows, c.second
			row := r.measure(t, 2*81*2*time.Second)
			if row.Batches > 1 {
				first++
			}
			if row.Outcome == stat.Fail.String() {
				failed++
			}
			if row.Pairs > 20 {
				moved++
			}
		}
		t.Logf("%s: of %d, %d took more pairs, %d failed a first batch, %d failed", c.what, trials, moved, first, failed)
		// Three standard deviations above.
		if limit := c.most + 3*math.Sqrt(c.most/float64(trials)); float64(first) > limit*float64(trials) || float64(failed) > .005*float64(trials) || moved == 0 {
			t.Errorf("%s: of %d, %d took more pairs, %d failed a first batch, %d failed", c.what, trials, moved, first, failed)
		}
	}
}

// TestSeesIsCaught: a change as large as the gate said it would see, at noise that
// makes it look again or not, is caught in 95 of 100.
func TestSeesIsCaught(t *testing.T) { seesIsCaught(t, 40) }

func seesIsCaught(t *testing.T, trials int) {
	for _, noise := range []float64{.02, .04, .08} {
		var sees []float64
		for seed := range uint64(50) {
			if row := newRig(seed, noise, 1).measure(t, 2*81*2*time.Second); row.Visible != nil {
				sees = append(sees, *row.Visible)
			}
		}
		change, caught := 1-stat.Summarize(sees).Median, 0
		for seed := range uint64(trials) {
			if row := newRig(1000+seed, noise, change).measure(t, 2*81*2*time.Second); row.Outcome == stat.Fail.String() {
				caught++
			}
		}
		t.Logf("noise %g: %d of %d falls to %.3f are caught", noise, caught, trials, change)
		if float64(caught) < .95*float64(trials) {
			t.Errorf("noise %g: %d of %d falls to %.3f are caught", noise, caught, trials, change)
		}
	}
}

// TestSecondBatchIsAnother: it shares no seed with the first.
func TestSecondBatchIsAnother(t *testing.T) {
	seen := map[uint64]int{}
	r := newRig(1, .01, .8)
	count := func(p Program) Program {
		return func(ctx context.Context, c bench.Config) (*result.File, error) {
			seen[c.Seed]++
			return p(ctx, c)
		}
	}
	c := bench.Defaults()
	c.Network = bench.NetworkInproc
	rows, err := Measured(context.Background(), Trial{
		Source: "main", Config: c, Old: count(r.program(0)), New: count(r.program(1)), Thresholds: Defaults()[:1], Pairs: 20,
		Deadline: r.now.Add(time.Hour), Now: func() time.Time { return r.now },
	})
	if err != nil || rows[0].Outcome != "fail" || !strings.Contains(rows[0].Note, "two batches") || len(seen) != 41 {
		t.Errorf("%+v, %v: %d seeds", rows, err, len(seen))
	}
	for seed, n := range seen {
		if n != 2 {
			t.Errorf("seed %d: %d runs", seed, n)
		}
	}
}
