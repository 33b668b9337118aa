package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// looks holds the numbers of seeds after which a simulated row of a table is judged. A row ends only at one of them,
// and each has an equal share of the significance level. The rate of false verdicts therefore holds whatever makes a
// row go on.
var looks = []int{stat.MinPairs, 12, 24, 48, 96, 192, 384}

// tableBudget limits, for each side, the work of all rows of a table after their first look. Its unit is that of [budget].
const tableBudget = 10e6

// Row is a row of a table whose first seeds have run.
type Row struct {
	*result.ScenarioRow

	runner   *runner
	simulate func(seeds int) error // runs further seeds, until the row has that many
}

// Begin runs the seeds of the first look at a simulated row, and sets its comparison. [Decide] adds further seeds.
func Begin(ctx context.Context, row *result.ScenarioRow, sides []Side, o Options) (*Row, error) {
	if err := Check(sides); err != nil {
		return nil, err
	}
	o.Pairs, o.ChooseSeeds = looks[0], false
	r := newRunner(ctx, sides, o)
	r.c.Looks = len(looks)
	err := r.fresh()
	r.finish()
	row.Comparison = r.c
	return &Row{ScenarioRow: row, runner: r, simulate: r.extend}, err
}

// Decide spends the budget of a table on the rows whose outcome has no verdict yet. count is the number of rows that
// ran, including live ones. It calls starting before it adds seeds to a row. Its only error is [bench.ErrInterrupted].
func Decide(rows []*Row, count int, starting func(*Row)) error {
	left := tableBudget * float64(lists.MaxOf(rows, func(r *Row) int { return len(r.Unable) }))
	open := lists.Filter(rows, func(r *Row) bool { return r.isOpen(count) })
	for {
		// A row without enough failovers could not even bound its difference, so the budget does not stop it.
		open = lists.Filter(open, func(r *Row) bool { return LacksFailovers(r.Comparison) || r.nextWork() <= left })
		if len(open) == 0 {
			return nil
		}
		row := slices.MinFunc(open, func(a, b *Row) int {
			return cmp.Or(cmp.Compare(a.Comparison.Pairs, b.Comparison.Pairs), cmp.Compare(a.nextWork(), b.nextWork()))
		})
		starting(row)
		before := row.runner.work
		if err := row.simulate(row.nextLook()); err != nil {
			return err
		}
		left -= row.runner.work - before
		if !row.isOpen(count) {
			open = slices.DeleteFunc(open, func(r *Row) bool { return r == row })
		}
	}
}

// nextLook returns the number of seeds at the next look, or 0 after the last one.
func (r *Row) nextLook() int {
	next := slices.IndexFunc(looks, func(seeds int) bool { return seeds > r.Comparison.Pairs })
	if next < 0 {
		return 0
	}
	return looks[next]
}

// nextWork estimates the work up to the next look.
func (r *Row) nextWork() float64 {
	return r.runner.seedWork * float64(r.nextLook()-r.Comparison.Pairs)
}

// LacksFailovers reports whether a simulated comparison has failovers, but too few to compare their times.
func LacksFailovers(c *result.Comparison) bool { return seedsForFailovers(c, c.Pairs) > c.Pairs }

// isOpen reports whether further seeds could give a side the verdict that it lacks in a table of count rows.
func (r *Row) isOpen(count int) bool {
	if r.nextLook() == 0 {
		return false
	}
	row := *r.ScenarioRow
	row.Comparison = new(*r.Comparison)
	Judge(row.Comparison)
	correctForRows(row.Comparison, count)
	for side := 1; side < len(row.Unable); side++ {
		s := finding.InScenario(&row, side)
		mostRunsFail := 2*s.Pairs < row.Comparison.Pairs // Their work is unknown, and may be large.
		if !mostRunsFail && needsSeeds(&s) {
			return true
		}
	}
	return false
}

// needsSeeds reports whether further seeds could change the standing of a side.
func needsSeeds(s *finding.ScenarioResult) bool {
	switch s.Standing {
	case finding.Undecided:
		lacks := s.Change.Line.Lacks
		return lacks != result.LacksLowerBound && lacks != result.LacksSamples
	case finding.Mixed:
		return s.Wait.Line.Is(stat.CannotTell)
	case finding.Same:
		// The sides may differ only in rare elections, which the spread of a few seeds does not show.
		neitherRecovers := s.Healed == [2]int{s.Pairs, s.Pairs}
		return s.Pairs < result.MinElections && !neitherRecovers && slices.ContainsFunc(s.Row.Comparison.Sides, wasInterrupted)
	}
	return false
}

// wasInterrupted reports whether a run of a side had an outage or a failover.
func wasInterrupted(side result.Side) bool {
	return slices.ContainsFunc(side.Samples, func(s result.Sample) bool { return s.LongestOutage > 0 || s.Caused > 0 })
}
