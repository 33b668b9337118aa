package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// quorumLoss is a fault that takes the quorum away for 4 s, once in each period.
type quorumLoss struct {
	action, packets string
	period          time.Duration
	repeats         int // in each cluster
	clusters        int // side by side
}

var quorumLosses = []quorumLoss{
	{"crash all", "none", 7 * time.Second, 24, 1}, // The start of a server needs much CPU time.
	{"isolate all", "none", 8 * time.Second, 10, clusters},
	{"isolate all", "cubic", 10 * time.Second, 8, clusters},
}

// predictedRuns is the number of seeds of a prediction.
const predictedRuns = 30

func (l quorumLoss) run(path string, into *result.File, flags ...string) error {
	common := []string{
		"run", "--rate=100/s", "--heartbeat=100ms", "--election-timeout=1s-2s", "--packets=" + l.packets,
		fmt.Sprintf("--fault=%s every %v for 4s", l.action, l.period),
		fmt.Sprint("--duration=", time.Duration(l.repeats+1)*l.period),
	}
	return program.Result(path, "", into, slices.Concat(common, flags)...)
}

// measure simulates the fault with and without the model of etcd, and applies it to real servers.
func (l quorumLoss) measure(path string) (*outcome, error) {
	o := new(outcome)
	seeds := fmt.Sprint("--repeat=", predictedRuns)
	if err := errors.Join(l.run(path, &o.ideal, seeds), l.run(path, &o.predicted, seeds, "--like=etcd")); err != nil {
		return nil, err
	}
	files := make([]result.File, l.clusters)
	errs := make([]error, l.clusters)
	async.Each(errs, func(i int, _ error) {
		errs[i] = l.run(path, &files[i], "--start=etcd:3", "--dir=/dev/shm", fmt.Sprint("--seed=", firstSeed+i))
	})
	o.actual = files[0]
	o.actual.Runs = lists.FlatMap(files, func(f result.File) []result.Run { return f.Runs })
	return o, errors.Join(errs...)
}

// recoveries returns the sorted times from the end of each fault to the next acknowledgement. A recovery whose end was
// not observed is infinitely long.
func recoveries(f *result.File) (times []float64) {
	for _, fault := range lists.FlatMap(f.Runs, func(r result.Run) []result.Fault { return r.Faults }) {
		if fault.QuorumRecovery == nil || fault.QuorumRecoveryAtLeast {
			times = append(times, math.Inf(1))
		} else {
			times = append(times, float64(*fault.QuorumRecovery))
		}
	}
	slices.Sort(times)
	return times
}

// measureQuorums takes the quorum away from real etcd and from its model.
func measureQuorums(path string) ([]doc.Section, error) {
	t := &doc.Table{Columns: []doc.Column{
		{Name: "fault"}, {Name: "--packets", Words: true}, {Name: "without --like"}, {Name: "predicted"}, {Name: "real etcd"},
		{Name: "error"}, {Name: "95% confidence interval of real etcd"}, {Name: "real faults"},
	}}
	median := func(f *result.File) float64 {
		m, _, _ := stat.Median(recoveries(f), stat.DefaultConfidence)
		return m
	}
	var all []*outcome
	for _, l := range quorumLosses {
		o, err := l.measure(path)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
		times := recoveries(&o.actual)
		actual, low, high := stat.Median(times, stat.DefaultConfidence)
		predicted := median(&o.predicted)
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(l.action), doc.Words(l.packets), milliseconds(median(&o.ideal)), milliseconds(predicted), milliseconds(actual),
			relativeError(predicted, actual), doc.Words(fmt.Sprintf("%.0f-%.0f ms", low/1e6, high/1e6)), doc.Words(fmt.Sprint(len(times))),
		})
	}
	return []doc.Section{
		{Title: "Median time from the end of the fault to the next acknowledgement", Blocks: []doc.Block{t, warningsOf(all...)}},
		content.MeasuredOn(&all[0].actual.Environment, nil),
	}, nil
}
