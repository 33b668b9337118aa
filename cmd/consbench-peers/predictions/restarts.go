package main

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// restartFigures are the rows of the table of restarts.
var restartFigures = []struct{ name, metric string }{
	{"time at risk", "at_risk"},
	{"longest restart", "operation.duration"},
	{"longest catch-up, from the new start", "operation.catch_up"},
	{"longest pause for clients", "operation.pause"},
	{"median response time", "response.p50"},
	{"longest response time", "response.max"},
}

// measureRestarts restarts all nodes in turn, in real etcd and in its model.
func measureRestarts(path string) ([]doc.Section, error) {
	o := &outcome{situation: situation{syncs: "2ms", load: "200/s", flags: nearby("--fault=restart all in turn at 2s for 3s")}}
	if err := o.run(path, &o.predicted, firstSeed, fmt.Sprint("--repeat=", clusters), "--like=etcd"); err != nil {
		return nil, err
	}
	// The runs are sequential, because the start of a server needs much CPU time.
	if err := o.run(path, &o.actual, firstSeed, append(realServers(), fmt.Sprint("--repeat=", clusters))...); err != nil {
		return nil, err
	}
	for _, r := range lists.Pointers(o.actual.Runs) {
		if op := lists.Find(r.Operations, func(op result.Operation) bool { return op.Status != result.OperationDone }); op != nil {
			return nil, fmt.Errorf("%s did not complete in real etcd: %s", op.Name(), op.Reason)
		}
	}
	t := &doc.Table{Columns: []doc.Column{{}, {Name: "predicted"}, {Name: "real etcd"}, {Name: "each real run"}}}
	for _, figure := range restartFigures {
		predicted, actual := medianOf(&o.predicted, figure.metric), medianOf(&o.actual, figure.metric)
		each := lists.Map(lists.Pointers(o.actual.Runs), func(r *result.Run) string {
			f, known := values.Of(r, figure.metric)
			if !known {
				return "unknown"
			}
			return doc.Bound(milliseconds(f.Value).Text, f.AtLeast)
		})
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(figure.name), milliseconds(predicted), milliseconds(actual), doc.Words(doc.And(each)),
		})
	}
	return []doc.Section{
		{Title: "Three restarts of 3 s each", Blocks: []doc.Block{t, warningsOf(o)}},
		content.MeasuredOn(&o.actual.Environment, nil),
	}, nil
}
