//go:build !js

package cmd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// runTable runs the rows, and builds the report. An interruption keeps the runs that have finished.
func (k *comparing) runTable(ctx context.Context, ex *execution, c *invocation, sides []compare.Side, rows []*plannedRow) (*outcome, error) {
	started := time.Now()
	stopped := "" // why no further row runs
	var sequential []*compare.Row
	rerun := c.commandLine("compare", c.RunFlags(), c.CommandFlags())
	for i, row := range rows {
		if stopped != "" {
			row.skip(stopped)
		}
		if row.canRun() {
			if unsized := compare.UnsizedPrograms(ctx, row.sides, row.call.protocols); unsized != nil {
				*row = *k.planRow(c, row.source, unsized)
			}
		}
		if !row.canRun() {
			continue
		}
		ex.progress.prefix = fmt.Sprintf("scenario %d of %d, ", i+1, len(rows))
		interim := experimentSaver(ex, row.sides[0].Config.Network, func(soFar *result.Comparison) any {
			table := compare.Table(sides, interimRows(rows, row, soFar), started)
			table.Interrupted, table.Rerun = true, rerun
			return table
		})
		begun, err := row.begin(ctx, ex, interim)
		if err != nil && ctx.Err() != nil { // The search of --clients max was interrupted.
			stopped = interruptedRow
			row.skip(stopped)
			continue
		}
		if err != nil {
			return nil, err
		}
		if begun != nil {
			sequential = append(sequential, begun)
		}
		switch file := row.Comparison; {
		case slices.ContainsFunc(file.Sides, leftUnhealthy):
			stopped = "an earlier run left the cluster unhealthy"
		case file.Interrupted:
			stopped = interruptedRow
			if measuredNothing(file) {
				row.Comparison = nil
				row.skip(stopped)
			}
		}
	}
	if stopped == "" {
		ran := lists.Count(rows, func(r *plannedRow) bool { return r.Comparison != nil })
		starting := func(r *compare.Row) { ex.progress.prefix = r.Scenario + " is inconclusive, " }
		if compare.Decide(sequential, ran, starting) != nil {
			stopped = interruptedRow
		}
	}
	for _, row := range rows {
		row.completeCommand()
	}
	table := compare.Table(sides, lists.Map(rows, func(r *plannedRow) result.ScenarioRow { return r.ScenarioRow }), started)
	table.Interrupted = stopped == interruptedRow
	return k.judgedOutcome(table, rerun, ex.status()), nil
}

// interimRows returns copies of the rows of an unfinished table, in which the current row has the comparison soFar.
func interimRows(rows []*plannedRow, current *plannedRow, soFar *result.Comparison) []result.ScenarioRow {
	return lists.Map(rows, func(row *plannedRow) result.ScenarioRow {
		copied := plannedRow{ScenarioRow: row.ScenarioRow}
		copied.Unable = slices.Clone(row.Unable)
		switch {
		case row == current:
			copied.Comparison = soFar
		case row.Comparison != nil:
			copied.Comparison = new(*row.Comparison)
			compare.Judge(copied.Comparison) // The table changes the verdicts, so the copy needs its own.
		default:
			copied.skip(interruptedRow)
		}
		return copied.ScenarioRow
	})
}

// begin sets the comparison of a row. If the table chooses the number of its seeds, only the first ones have run, and
// the result is not nil.
func (row *plannedRow) begin(
	ctx context.Context, ex *execution, interim func(func() *result.Comparison),
) (begun *compare.Row, _ error) {
	k, c := &row.options, &row.call
	options, err := k.start(ctx, ex, c, row.sides)
	if err != nil {
		return nil, err
	}
	options.Interim = interim
	// A scenario's repeat count is a number of seeds that the user has chosen.
	if options.ChooseSeeds && k.repeat <= 1 && row.sides[0].Config.Network == bench.NetworkSim {
		options.ShortenRuns = compare.IsAboutFailovers(row.Outcome) && !setsDuration(c, c.args)
		begun, err = compare.Begin(ctx, &row.ScenarioRow, row.sides, options)
	} else {
		row.Comparison, err = compare.Run(ctx, row.sides, options)
	}
	if row.Comparison == nil {
		return nil, failed(err)
	}
	k.annotate(ex, c, row.sides, row.Comparison)
	return begun, nil
}

// completeCommand turns the command of a row into an ordinary comparison of the same seeds.
func (row *plannedRow) completeCommand() {
	c := row.Comparison
	if c == nil {
		return
	}
	c.Rerun = slices.DeleteFunc(c.Rerun, func(part string) bool { return strings.HasPrefix(part, "--scenarios ") })
	if c.Looks == 0 {
		return
	}
	c.Rerun = append(c.Rerun, "--pairs "+strconv.Itoa(c.Pairs))
	if compare.LacksFailovers(c) && len(c.Metrics) == 0 { // The usual metrics would add seeds.
		c.Rerun = append(c.Rerun, "--metrics "+config.Quote(row.Outcome))
	}
}

// interruptedRow is the reason for the rows that an interruption left out.
const interruptedRow = "the comparison was interrupted"

func leftUnhealthy(s result.Side) bool {
	return slices.ContainsFunc(s.Samples, func(s result.Sample) bool { return s.Unhealthy != "" })
}
