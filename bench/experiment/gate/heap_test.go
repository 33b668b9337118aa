package gate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

func TestHeapTellsLeakFromBoundedLog(t *testing.T) {
	c := virtual(time.Second)
	c.Protocols, c.Retain, c.Warmup = []string{"raft"}, 256<<10, 600*time.Millisecond
	run := func(c bench.Config, known []smr.Protocol) *result.File {
		t.Helper()
		file, err := bench.Run(bench.WithHeap(t.Context()), c, known, nil)
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	s := &gate.Source{Name: "baseline.json", File: run(c, protocols), Config: c}
	check := func(name string, fresh *result.File, metric string, wantFailure bool) {
		t.Helper()
		rows, _ := gate.Exact(s, fresh, nil)
		i := slices.IndexFunc(rows, func(r result.GateRow) bool { return r.Metric == metric })
		if i < 0 || (rows[i].Outcome == "fail") != wantFailure {
			t.Errorf("%s: %s is wrong: the heap was %+v and is %+v", name, metric, s.File.Runs[0].Heap, fresh.Runs[0].Heap)
		}
	}
	same := run(c, protocols)
	check("unchanged", same, "heap.live", false)
	check("unchanged", same, "heap.growth", false)
	check("leak", run(c, gate.Leaky.With(protocols)), "heap.growth", true)

	c.Retain, c.Warmup = 4<<20, 2*time.Second
	larger := run(c, protocols)
	check("larger log", larger, "heap.live", true)
	if growth, known := values.OfRun(&larger.Runs[0], "heap.growth"); !known || growth > 1 {
		t.Errorf("a full log grows by %v bytes per operation", growth)
	}
}

func TestHeapIsSkippedOnceWithoutBaseline(t *testing.T) {
	c := virtual(200 * time.Millisecond)
	c.Protocols = []string{"raft", "paxos"}
	s := source(t, c)
	fresh, err := gate.Repeat(t.Context(), s, bench.Options{Heap: true}.Run, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	rows, skipped := gate.Exact(s, fresh, nil)
	if len(skipped) != 1 || skipped[0].Reason != result.SkipNoHeap {
		t.Errorf("skipped: %+v", skipped)
	}
	for _, r := range rows {
		if r.Outcome != "pass" {
			t.Errorf("%s of %s did not pass", r.Metric, r.Run)
		}
	}
}
