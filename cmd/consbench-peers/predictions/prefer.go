package main

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// simulatedSeeds is enough for each follower to succeed the leader in some seed.
const simulatedSeeds = 20

// absenceFigures are the rows of the table of a preferred leader.
var absenceFigures = []struct {
	name string
	of   func(*result.Run) float64
}{
	{"median before the crash", metricOf("response.p50@" + measure.Before)},
	{"median with the other leader", medianElsewhere},
	{"median after the return", metricOf("response.p50@" + measure.After)},
	{"pause of the return", metricOf("operation.pause")},
	{"leader away", metricOf("leader.away")},
}

// metricOf returns a function that reads a metric, or NaN unless the run has measured it.
func metricOf(metric string) func(*result.Run) float64 {
	return func(r *result.Run) float64 { return exactly(values.Of(r, metric)) }
}

func medianElsewhere(r *result.Run) float64 {
	return exactly(values.OfLatency(r.Preference.Elsewhere, "p50"))
}

func exactly(f values.Figure, known bool) float64 {
	if !known || f.AtLeast {
		return math.NaN()
	}
	return f.Value
}

// successor returns the only node besides the preferred node 1 that led in a run, or 0 if there were several or none.
func successor(r *result.Run) uint32 {
	others := lists.Filter(r.Series, func(i result.Interval) bool { return i.Leader > 1 })
	leaders := lists.Distinct(others, func(i result.Interval) uint32 { return i.Leader })
	if len(leaders) != 1 {
		return 0
	}
	return leaders[0]
}

// measurePreference crashes a preferred leader, in real etcd and in its model. Each real run is shown beside the first
// simulated one with the same successor.
func measurePreference(path string) ([]doc.Section, error) {
	p := placements[0]
	args := p.command("run", "--client-regions=all", "--rate=100/s", "--duration=26s",
		"--fault=crash leader at 6s for 5s; prefer region "+p.regions[0]+" every 5s")
	o := new(outcome)
	simulated := []string{"--like=etcd", fmt.Sprint("--repeat=", simulatedSeeds)}
	if err := program.Result(path, "", &o.predicted, slices.Concat(args, simulated)...); err != nil {
		return nil, err
	}
	started := append(realServers(), fmt.Sprint("--repeat=", clusters))
	if err := program.Result(path, "", &o.actual, slices.Concat(args, started)...); err != nil {
		return nil, err
	}
	t := &doc.Table{Columns: []doc.Column{
		{Name: "run and successor"}, {Name: "figure", Words: true}, {Name: "predicted"}, {Name: "real etcd"}, {Name: "difference"},
	}}
	for i, actual := range lists.Pointers(o.actual.Runs) {
		id := successor(actual)
		predicted := lists.Find(o.predicted.Runs, func(r result.Run) bool { return successor(&r) == id })
		if id == 0 || predicted == nil {
			return nil, fmt.Errorf("no simulated run had the same successor as run %d of real etcd", i+1)
		}
		if len(actual.Operations) != 1 || actual.OperationsNotDone() > 0 {
			return nil, fmt.Errorf("run %d of real etcd must have one completed transfer, but has %+v", i+1, actual.Operations)
		}
		name := fmt.Sprintf("%d, %s", i+1, p.regions[id-1])
		for _, figure := range absenceFigures {
			want, got := figure.of(predicted), figure.of(actual)
			t.Rows = append(t.Rows, []doc.Cell{
				doc.Words(name), doc.Words(figure.name), milliseconds(want), milliseconds(got), difference(want, got),
			})
			name = ""
		}
	}
	return []doc.Section{
		{Title: "A crash and the return of the leader", Blocks: []doc.Block{t, warningsOf(o)}},
		content.MeasuredOn(&o.actual.Environment, nil),
	}, nil
}
