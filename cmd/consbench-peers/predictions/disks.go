package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// situation is a run with delayed syncs.
type situation struct {
	name, syncs string
	load        string // a rate, or a number of clients such as "16 clients"
	flags       []string
}

const longTail = "p0=10ms p90=20ms p99=200ms p100=500ms"

var situations = []situation{
	{"no delay (control)", "1us", "20/s", nearby()}, // It shows the time that does not come from a disk.
	{"5 ms", "5ms", "20/s", nearby()},
	{"5 ms", "5ms", "200/s", nearby()},
	{"50 ms", "50ms", "20/s", nearby()},
	{"50 ms", "50ms", "200/s", nearby()},
	{"long tail", longTail, "20/s", nearby()},
	{"long tail", longTail, "200/s", nearby()},
	{"2 ms, leader 50 ms slower", "2ms", "20/s", nearby("--fault=disk slow 50ms leader at 0s")},
	{"2 ms, follower 50 ms slower", "2ms", "20/s", nearby("--fault=disk slow 50ms follower at 0s")},
	{"2 ms, leader stalls for 5 s", "2ms", "20/s", nearby("--fault=disk stall leader at 5s for 5s")},
	{"2 ms, leader stalls for 0.6 s every 3 s", "2ms", "20/s", nearby("--fault=disk stall leader every 3s for 600ms")},
	{"20 ms, 80% reads", "20ms", "100/s", nearby("--read-ratio=80%", "--read-mode=index", "--keys=100")},
	{"20 ms, three regions", "20ms", "100/s", []string{"--topology=wan5", "--replica-regions=us-west-1,us-west-2,us-east-1"}},
	{"50 ms", "50ms", "16 clients", nearby()},
	{"20 ms", "20ms", "64 clients", nearby()},
}

// nearby adds the delay of one data centre to flags. With a delay, the clients of real servers send to the leader, as
// simulated ones do.
func nearby(flags ...string) []string { return append(flags, "--delay=100us") }

// firstSeed is the seed of the first cluster. Both sides use the same seeds, and so draw the same arrivals and syncs.
const firstSeed = 42

// outcome holds the runs of a situation.
type outcome struct {
	situation
	ideal, predicted, adjusted, actual result.File
}

func (o *outcome) run(path string, into *result.File, seed int, flags ...string) error {
	load := "--rate=" + o.load
	if clients, isClosed := strings.CutSuffix(o.load, " clients"); isClosed {
		load = "--clients=" + clients
	}
	common := []string{
		"run", "--duration=30s", "--heartbeat=100ms", "--election-timeout=1s-2s", "--leader=1",
		"--sync-latency", o.syncs, load, fmt.Sprint("--seed=", seed),
	}
	return program.Result(path, "", into, slices.Concat(common, o.flags, flags)...)
}

// realServers returns the flags that start etcd. Probes are writes, and at their default interval they would outnumber
// the commands. The files are in memory, so that the machine's own disk adds nothing to the syncs.
func realServers() []string {
	return []string{"--start=etcd:3", "--probe-interval=1s", "--dir=/dev/shm"}
}

// measure runs a real cluster for each seed, side by side.
func (o *outcome) measure(path string) error {
	files := make([]result.File, clusters)
	errs := make([]error, clusters)
	async.Each(errs, func(i int, _ error) {
		errs[i] = o.run(path, &files[i], firstSeed+i, realServers()...)
	})
	o.actual = files[0]
	o.actual.Runs = lists.FlatMap(files, func(f result.File) []result.Run { return f.Runs })
	return errors.Join(errs...)
}

// overhead returns the flags that add what the control of real etcd takes without a disk, which is about 2.3 ms on a quiet machine.
func (s situation) overhead() []string {
	flags := []string{"--client-delay=500us"}
	if !slices.Contains(s.flags, "--topology=wan5") {
		flags = append(flags, "--delay=500us")
	}
	if fixed, err := time.ParseDuration(s.syncs); err == nil {
		flags = append(flags, fmt.Sprint("--sync-latency=", fixed+300*time.Microsecond))
	}
	return flags
}

// predict simulates the seeds of [outcome.measure].
func (o *outcome) predict(path string) error {
	seeds := fmt.Sprint("--repeat=", clusters)
	return errors.Join(
		o.run(path, &o.ideal, firstSeed, seeds),
		o.run(path, &o.predicted, firstSeed, seeds, "--like=etcd"),
		o.run(path, &o.adjusted, firstSeed, append(o.overhead(), seeds, "--like=etcd")...),
	)
}

// measureDisks runs all situations. Nothing passes from a real run to its prediction.
func measureDisks(path string) ([]doc.Section, error) {
	all := lists.Map(situations, func(s situation) *outcome { return &outcome{situation: s} })
	for _, o := range all {
		if err := errors.Join(o.predict(path), o.measure(path)); err != nil {
			return nil, err
		}
	}
	return []doc.Section{
		{Title: "Response times on slow disks", Blocks: []doc.Block{diskTable(all), warningsOf(all...)}},
		{Title: "Throughput of closed loops", Blocks: []doc.Block{closedLoopTable(all)}},
		content.MeasuredOn(&all[0].actual.Environment, nil),
	}, nil
}

// warningsOf counts the serious warnings of the real runs.
func warningsOf(all ...*outcome) doc.Facts {
	var counter result.WarningCounter
	runs := 0
	for _, o := range all {
		runs += len(o.actual.Runs)
		for _, run := range o.actual.Runs {
			counter.Add("etcd", run.CodedWarnings())
		}
	}
	var warnings []string
	for _, w := range lists.Filter(counter.Counts(), result.CountedWarning.Serious) {
		warnings = append(warnings, fmt.Sprintf("%s in %d of %d runs", w.Code, w.Runs, runs))
	}
	return doc.Labeled("Warnings", slices.Compact(warnings)...) // Several warnings can share a code.
}

// medianOf returns the median of a metric over the runs of a file, or NaN unless all of them have measured it.
func medianOf(f *result.File, metric string) float64 {
	var all []float64
	for _, run := range lists.Pointers(f.Runs) {
		figure, known := values.Of(run, metric)
		if !known || figure.AtLeast {
			return math.NaN()
		}
		all = append(all, figure.Value)
	}
	return stat.Summarize(all).Median
}

// errorCells returns the prediction of a metric, its real value and the error. That is marked if it exceeds both a share of
// the real value and a number of nanoseconds.
func (o *outcome) errorCells(metric string, share, least float64) []doc.Cell {
	predicted, actual := medianOf(&o.predicted, metric), medianOf(&o.actual, metric)
	cell := relativeError(predicted, actual)
	if math.Abs(predicted-actual) > max(share*actual, least) {
		cell.Tone = doc.Doubt
	}
	return []doc.Cell{milliseconds(predicted), milliseconds(actual), cell}
}

func relativeError(predicted, actual float64) doc.Cell {
	return doc.Words(fmt.Sprintf("%+.0f%%", 100*(predicted/actual-1)))
}

func closedLoopTable(all []*outcome) *doc.Table {
	t := &doc.Table{Columns: []doc.Column{{Name: "syncs"}, {Name: "load"}, {Name: "predicted"}, {Name: "real"}, {Name: "error"}}}
	rate := func(v float64) doc.Cell { return doc.Words(doc.Number(v) + "/s") }
	for _, o := range all {
		if strings.HasSuffix(o.load, " clients") {
			predicted, actual := medianOf(&o.predicted, "throughput"), medianOf(&o.actual, "throughput")
			t.Rows = append(t.Rows, []doc.Cell{
				doc.Words(o.name), doc.Words(o.load), rate(predicted), rate(actual), relativeError(predicted, actual),
			})
		}
	}
	return t
}

// elections says in how many runs of a file the leader changed. It is blank without faults, because real
// servers are then not asked for their leader.
func elections(f *result.File) doc.Cell {
	if len(f.Runs[0].Faults) == 0 {
		return doc.Cell{}
	}
	changed := lists.Count(f.Runs, func(r result.Run) bool {
		led := lists.Filter(r.Series, func(i result.Interval) bool { return i.Leader != 0 })
		return len(lists.Distinct(led, func(i result.Interval) uint32 { return i.Leader })) > 1
	})
	switch changed {
	case 0:
		return doc.Words("no")
	case len(f.Runs):
		return doc.Words("yes")
	}
	return doc.Words(fmt.Sprintf("%d of %d", changed, len(f.Runs)))
}

func diskTable(all []*outcome) *doc.Table {
	t := &doc.Table{Columns: []doc.Column{
		{Name: "syncs"}, {Name: "load"}, {Name: "p50 without --like"},
		{Name: "p50 predicted"}, {Name: "real"}, {Name: "error"}, {Name: "with overhead"},
		{Name: "p90 predicted"}, {Name: "real"}, {Name: "error"},
		{Name: "election predicted"}, {Name: "real"},
	}}
	for _, o := range all {
		t.Rows = append(t.Rows, slices.Concat(
			[]doc.Cell{doc.Words(o.name), doc.Words(o.load), milliseconds(medianOf(&o.ideal, "response.p50"))},
			o.errorCells("response.p50", 0.25, 2e6),
			[]doc.Cell{relativeError(medianOf(&o.adjusted, "response.p50"), medianOf(&o.actual, "response.p50"))},
			o.errorCells("response.p90", 0.5, 0),
			[]doc.Cell{elections(&o.predicted), elections(&o.actual)},
		))
	}
	return t
}
