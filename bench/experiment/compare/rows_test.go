package compare

import (
	"context"
	"errors"
	"flag"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

var syntheticTables = flag.Int("tables", 30, "the number of synthetic tables of each kind in the tests of false verdicts")

// tableSides returns two simulated sides whose runs last six seconds.
func tableSides() []Side {
	return lists.Map([]string{"raft", "multipaxos"}, func(name string) Side {
		cfg := bench.Defaults()
		cfg.Protocols, cfg.Duration, cfg.Seed, cfg.Rate = []string{name}, 6*time.Second, 0, 100
		return Side{Name: name, Config: cfg}
	})
}

// syntheticRow returns a row at its first look. draw returns the median response times of both sides for a seed.
func syntheticRow(seedWork float64, sharingLooks int, draw func() [2]float64) *Row {
	r := newRunner(context.Background(), tableSides(), Options{})
	r.c.Looks, r.seedWork = sharingLooks, seedWork
	row := &Row{runner: r, ScenarioRow: &result.ScenarioRow{Outcome: "response.p50", Unable: []string{"", ""}, Comparison: r.c}}
	row.simulate = func(seeds int) error {
		for ; r.c.Pairs < seeds; r.c.Pairs++ {
			for side, v := range draw() {
				sample := result.Sample{Pair: r.c.Pairs, Status: result.Good, Values: map[string]float64{"response.p50": v}}
				r.c.Sides[side].Samples = append(r.c.Sides[side].Samples, sample)
			}
			r.work += seedWork
		}
		return nil
	}
	_ = row.simulate(looks[0]) // It never fails.
	return row
}

// decideTable runs the rows to their end, and returns the result of the second side in each.
func decideTable(t *testing.T, rows ...*Row) []finding.ScenarioResult {
	t.Helper()
	if err := Decide(rows, len(rows), func(*Row) {}); err != nil {
		t.Fatal(err)
	}
	return lists.Map(rows, func(r *Row) finding.ScenarioResult {
		Judge(r.Comparison)
		correctForRows(r.Comparison, len(rows))
		return finding.InScenario(r.ScenarioRow, 1)
	})
}

// noisy draws skewed values whose means have the given ratio.
func noisy(rng *rand.Rand, ratio, spread float64) func() [2]float64 {
	value := func() float64 { return 1e6 * math.Exp(spread*rng.NormFloat64()) }
	return func() [2]float64 { return [2]float64{value(), ratio * value()} }
}

// falseTables counts the synthetic tables that make a false statement about sides with the given true ratio.
func falseTables(t *testing.T, tables int, ratio float64, sharingLooks int) (wrong int) {
	isFalse := func(r finding.ScenarioResult) bool {
		switch r.Standing {
		case finding.Better:
			return true
		case finding.Worse:
			return ratio == 1
		case finding.Same:
			return ratio > math.Pow(1+stat.DefaultTolerance, 2)
		}
		return r.Within() != nil && *r.Within() < ratio-1
	}
	for n := range tables {
		rng := rand.New(rand.NewPCG(uint64(n), 1))
		rows := lists.Map([]float64{0.02, 0.1, 0.3}, func(spread float64) *Row {
			return syntheticRow(100e3, sharingLooks, noisy(rng, ratio, spread))
		})
		if slices.ContainsFunc(decideTable(t, rows...), isFalse) {
			wrong++
		}
	}
	return wrong
}

// mostFalse returns the number of false tables that the stated rate allows, with three standard deviations.
func mostFalse(tables int) int {
	const rate = 1 - stat.DefaultConfidence
	return int(rate*float64(tables) + 3*math.Sqrt(rate*(1-rate)*float64(tables)))
}

func TestSeedsGoToTheOpenRows(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	const cheap, costly = 100e3, 4e6
	rows := []*Row{
		syntheticRow(cheap, len(looks), noisy(rng, 1, 0.001)),
		syntheticRow(cheap, len(looks), noisy(rng, 3, 0.05)),
		syntheticRow(cheap, len(looks), noisy(rng, 1, 0.3)),
		syntheticRow(cheap, len(looks), noisy(rng, 1, 0.3)),
		syntheticRow(costly, len(looks), noisy(rng, 1, 0.3)),
	}
	results := decideTable(t, rows...)
	standings := lists.Map(results, func(r finding.ScenarioResult) finding.Standing { return r.Standing })
	if want := []finding.Standing{finding.Same, finding.Worse, finding.Undecided, finding.Undecided, finding.Undecided}; !slices.Equal(standings, want) {
		t.Errorf("the standings are %v, want %v", standings, want)
	}
	// The budget of two sides pays for 200 cheap seeds, and not for six costly ones.
	seeds := lists.Map(results, func(r finding.ScenarioResult) int { return r.Pairs })
	if want := []int{6, 6, 96, 96, 6}; !slices.Equal(seeds, want) {
		t.Errorf("the rows have %v seeds, want %v", seeds, want)
	}
	if many, few := *results[2].Within(), *results[4].Within(); many > 0.3 || few < 2*many {
		t.Errorf("96 seeds leave a difference of %g open, and six leave %g", many, few)
	}
}

// crashRuns stands for simulations with a crash after one second.
type crashRuns struct {
	outage    func(cfg *bench.Config) time.Duration
	durations []time.Duration // of the runs of the second side, in their order
}

func (c *crashRuns) run(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
	if cfg.Protocols[0] != "raft" {
		c.durations = append(c.durations, cfg.Duration)
	}
	const crash = int64(time.Second)
	end := min(crash+int64(c.outage(&cfg)), int64(cfg.Duration))
	r := result.Run{Protocol: cfg.Protocols[0], Seed: cfg.Seed, Verdict: result.Verdict{Correct: true}, State: result.StateSteady}
	r.Commands.Offered = uint64(100 * cfg.Duration.Seconds())
	r.Totals.Events = 300_000
	r.Faults = []result.Fault{{At: crash, Unavailable: end - crash}}
	r.Gaps = []result.Gap{{From: crash, Until: end, Kind: result.GapOutage}}
	r.Unavailable, r.LongestOutage, r.UnavailableAtLeast = end-crash, end-crash, end == int64(cfg.Duration)
	r.Elections = []result.Election{{Crash: new(crash), FirstCommit: &end}}
	return &result.File{Runs: []result.Run{r}}, nil
}

func (c *crashRuns) begin(ctx context.Context, t *testing.T, shorten bool) *Row {
	t.Helper()
	scenario := &result.ScenarioRow{Outcome: longestGap, Unable: []string{"", ""}}
	row, err := Begin(ctx, scenario, tableSides(), Options{Jobs: 1, Run: c.run, ShortenRuns: shorten})
	if err != nil {
		t.Fatal(err)
	}
	return row
}

// usualOutage returns 200 to 390 ms, in an order that differs between the sides.
func usualOutage(cfg *bench.Config) time.Duration {
	rng := rand.New(rand.NewPCG(cfg.Seed, uint64(len(cfg.Protocols[0]))))
	return time.Duration(200+10*rng.IntN(20)) * time.Millisecond
}

func TestEqualFailoversNeedEnoughSeeds(t *testing.T) {
	runs := crashRuns{outage: func(cfg *bench.Config) time.Duration {
		if cfg.Protocols[0] != "raft" && cfg.Seed%10 == 9 {
			return 3 * time.Second
		}
		return 200 * time.Millisecond
	}}
	if r := decideTable(t, runs.begin(t.Context(), t, false))[0]; r.Standing == finding.Same || r.Pairs < result.MinElections {
		t.Errorf("one failover in ten is slow, but the standing is %v after %d seeds", r.Standing, r.Pairs)
	}
}

func TestShortRunsKeepTheOutages(t *testing.T) {
	const slowSeed, whole = 20, 6 * time.Second
	withSlowSeed := func(cfg *bench.Config) time.Duration {
		if cfg.Seed == slowSeed {
			return 2 * time.Second
		}
		return usualOutage(cfg)
	}
	outages := func(r *Row) []float64 {
		return lists.Map(r.Comparison.Sides[1].Samples, func(s result.Sample) float64 { return s.Values[longestGap] })
	}
	short, long := crashRuns{outage: withSlowSeed}, crashRuns{outage: withSlowSeed}
	shortRow, longRow := short.begin(t.Context(), t, true), long.begin(t.Context(), t, false)
	decideTable(t, shortRow)
	decideTable(t, longRow)
	if got, want := outages(shortRow), outages(longRow); len(got) != 48 || !slices.Equal(got, want) {
		t.Errorf("short runs have the outages\n%v, and whole ones\n%v", got, want)
	}
	isWhole := func(d time.Duration) bool { return d == whole }
	if n := lists.Count(short.durations, isWhole); n != wholeSeeds+1 {
		t.Errorf("%d runs were whole, want the first %d and the slow one", n, wholeSeeds)
	}
	if last := short.durations[len(short.durations)-1]; last > 2*time.Second {
		t.Errorf("the last run took %v", last)
	}
	offered := lists.Find(shortRow.Comparison.Against[0].Lines, func(l result.Line) bool { return l.Metric == "offered" })
	if offered.B.Count != wholeSeeds || *offered.MeanB != 600 || shortRow.Comparison.WholePairs() != wholeSeeds {
		t.Errorf("the offered commands include short runs: %+v", offered.B)
	}
	if longRow.Comparison.WholePairs() != 0 || lists.Count(long.durations, isWhole) != len(long.durations) {
		t.Errorf("runs were shortened without permission: %v", long.durations)
	}
}

func TestRunsStayWholeIfTheDurationChangesTheOutage(t *testing.T) {
	runs := crashRuns{outage: func(cfg *bench.Config) time.Duration { return usualOutage(cfg) + cfg.Duration/100 }}
	row := runs.begin(t.Context(), t, true)
	if r := decideTable(t, row)[0]; r.Pairs <= wholeSeeds || row.Comparison.WholePairs() != 0 {
		t.Errorf("only %d of %d seeds are whole", row.Comparison.WholePairs(), r.Pairs)
	}
}

func TestInterruptedRowKeepsItsSeeds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	row := (&crashRuns{outage: usualOutage}).begin(ctx, t, true)
	err := Decide([]*Row{row}, 1, func(r *Row) {
		if r.Comparison.Pairs == wholeSeeds {
			cancel()
		}
	})
	if c := row.Comparison; !errors.Is(err, bench.ErrInterrupted) || !c.Interrupted || c.Against[0].Pairs != wholeSeeds {
		t.Errorf("got %v after %d pairs, want an interruption after %d", err, c.Against[0].Pairs, wholeSeeds)
	}
}
