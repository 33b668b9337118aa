package gate

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// fakeNode describes the figures of a program's live runs.
type fakeNode struct {
	outage      time.Duration
	cpu, memory int64
	failed      uint64
}

// evenTimes is the histogram of commands that all take 50ms.
var evenTimes = func() string {
	h := measure.NewHistogram()
	h.RecordN(smr.Time(50*time.Millisecond), 1000)
	return h.Encode()
}()

func (n fakeNode) run(ctx context.Context, c bench.Config) (*result.File, error) {
	file, err := failing(n.failed, 0)(ctx, c)
	r := &file.Runs[0]
	r.Latency.Response = result.Latency{Count: 1000, P50: new(int64(50e6)), P99: new(int64(50e6)), Mean: new(50e6), HDR: evenTimes}
	r.Latency.Read = &result.Latency{Count: 375, P50: new(int64(400e3))}
	r.Latency.Write = &result.Latency{Count: 625, P50: new(int64(51e6))}
	r.WriteOutage = new(result.WriteOutage)
	r.Totals.Commits = 1000
	r.PerCommit.Messages = 4
	r.NodeUsage = &result.NodeUsage{CPUPerOperation: new(float64(n.cpu)), PeakRSS: n.memory}
	r.Lag = &result.Lag{LagFigures: result.LagFigures{Max: new(int64(0))}}
	if len(c.Faults) > 0 {
		r.Faults = []result.Fault{{Action: "crash", Role: "leader"}}
		r.Unavailable = int64(min(n.outage, c.Duration))
		r.UnavailableAtLeast = n.outage > c.Duration
		r.WriteOutage = &result.WriteOutage{Unavailable: r.Unavailable, UnavailableAtLeast: r.UnavailableAtLeast}
	}
	return file, err
}

// programOptions returns the options of gate --against main --exec ./node --budget 1h.
func programOptions() Options {
	o := Options{Against: "main", Exec: "./node", Suite: true, Pairs: 10, Budget: time.Hour}
	o.Protocols = []smr.Protocol{smr.Exec(o.Exec)}
	o.Progress.Stage = func(string) {}
	o.Config = plainRun([]string{smr.ExecName}, "exec", o.Exec, "rate", "200/s", "delay", "25ms", "duration", "500ms")
	return o
}

func TestCrashTimeVariesBetweenPairs(t *testing.T) {
	warmups := map[time.Duration]bool{}
	run := func(ctx context.Context, c bench.Config) (*result.File, error) {
		if len(c.Faults) > 0 {
			warmups[c.Warmup] = true
		}
		return fakeNode{outage: time.Millisecond}.run(ctx, c)
	}
	o := programOptions()
	err := liveLayer{&o}.compareProgramsLive(t.Context(), newLedger(), programs{old: run, now: run})
	if err != nil || len(warmups) < 5 {
		t.Errorf("got the warm-ups %v and the error %v, want five different ones", warmups, err)
	}
}

func TestDefaultLiveGateOfProgram(t *testing.T) {
	const outage, never = 200 * time.Millisecond, time.Hour
	usual := fakeNode{outage, 1, 1, 0}
	outages := []string{"unavailable", "write.unavailable"}
	for _, c := range []struct {
		name     string
		old, now fakeNode
		fails    []string
		skipped  int
	}{
		{"unchanged", usual, usual, nil, 0},
		{"doubled outage", usual, fakeNode{2 * outage, 1, 1, 0}, outages, 1},
		{"long outages", fakeNode{15 * outage, 1, 1, 0}, fakeNode{30 * outage, 1, 1, 0}, outages, 1},
		{"no longer recovers", usual, fakeNode{never, 1, 1, 0}, outages, 1},
		{"never recovered", fakeNode{never, 1, 1, 0}, fakeNode{never, 1, 1, 0}, nil, len(liveFaults)},
		{"doubled CPU time", usual, fakeNode{outage, 2, 1, 0}, []string{"node_cpu/op"}, 2},
		{"doubled memory", usual, fakeNode{outage, 1, 2, 0}, []string{"node_peak_rss"}, 2},
		{"errors", usual, fakeNode{outage, 1, 1, 50}, []string{result.FailedShare}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := programOptions()
			g := newLedger()
			err := liveLayer{&o}.compareProgramsLive(t.Context(), g, programs{old: c.old.run, now: c.now.run})
			open := lists.Filter(g.finish().Rows, func(r result.GateRow) bool { return r.Outcome != stat.Pass.String() })
			metrics := lists.Map(open, func(r result.GateRow) string { return r.Metric })
			if err != nil || !slices.Equal(metrics, c.fails) || g.Inconclusive > 0 || len(g.Skipped) != c.skipped {
				t.Errorf("got %+v, skipped %+v, and the error %v", open, g.Skipped, err)
			}
		})
	}
}

// The median of all commands lies among the writes, and reads are answered throughout a failover.
func TestLiveGateJudgesReadsAndWritesSeparately(t *testing.T) {
	slowReads := func(median time.Duration) func(*result.Run) {
		return func(r *result.Run) { r.Latency.Read.P50 = new(int64(median)) }
	}
	for name, c := range map[string]struct {
		change func(*result.Run)
		allow  []string
		fails  []string
	}{
		"slower reads":         {change: slowReads(27 * time.Millisecond), fails: []string{"read.p50"}},
		"reads that stay fast": {change: slowReads(time.Millisecond)},
		"allowed for reads":    {change: slowReads(3 * time.Millisecond), allow: []string{"read.p50<=+60%"}},
		"allowed for all":      {change: slowReads(3 * time.Millisecond), allow: []string{"response.p50<=+60%"}},
		"longer outage of writes": {
			change: func(r *result.Run) { r.WriteOutage.Unavailable *= 3 }, fails: []string{"write.unavailable"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			node := fakeNode{outage: 200 * time.Millisecond}
			changed := func(ctx context.Context, cfg bench.Config) (*result.File, error) {
				file, err := node.run(ctx, cfg)
				c.change(&file.Runs[0])
				return file, err
			}
			o := programOptions()
			o.Allow = mustParse(c.allow...)
			g := newLedger()
			err := liveLayer{&o}.compareProgramsLive(t.Context(), g, programs{old: node.run, now: changed})
			open := lists.Filter(g.finish().Rows, func(r result.GateRow) bool { return r.Outcome != stat.Pass.String() })
			if metrics := lists.Map(open, func(r result.GateRow) string { return r.Metric }); err != nil || !slices.Equal(metrics, c.fails) {
				t.Errorf("got %+v and the error %v", open, err)
			}
		})
	}
}

func TestFailedCommandsAfterALiveFault(t *testing.T) {
	usual := fakeNode{outage: 200 * time.Millisecond}
	for _, f := range liveFaults {
		for node, fails := range map[fakeNode]bool{
			{outage: usual.outage, failed: 350}:          true,
			{outage: usual.outage * 14 / 10, failed: 80}: false, // The longer outage explains them.
		} {
			now := func(ctx context.Context, c bench.Config) (*result.File, error) {
				if strings.HasPrefix(strings.Join(c.Faults, ""), f.fault) {
					return node.run(ctx, c)
				}
				return usual.run(ctx, c)
			}
			// A threshold for simulated runs must not remove any live run.
			o := programOptions()
			o.Thresholds = mustParse("response.max<=+5%")
			g := newLedger()
			err := liveLayer{&o}.compareProgramsLive(t.Context(), g, programs{old: usual.run, now: now})
			failed := lists.Filter(g.checks, (*check).isRegression)
			found := len(failed) == 1 && failed[0].run.workload == f.workload && failed[0].metric == failedAfterFault
			if err != nil || found != fails || g.finish().Rows[0].Metric != "response.p50" {
				t.Errorf("%s, %+v: got %+v and the error %v", f.fault, node, g.Rows, err)
			}
		}
	}
}
