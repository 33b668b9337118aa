package values

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func ptr[T any](v T) *T { return &v }

// A metric that stands in the registry or here alone would be missing everywhere without
// an error.
func TestRegistryIsComplete(t *testing.T) {
	registered := map[string]bool{}
	for _, m := range measure.Metrics() {
		registered[m.Name] = true
		if ofRuns[m.Name] == nil && ofTrials[m.Name] == nil {
			t.Errorf("%s is in the registry, and nothing says how a result has it", m.Name)
		}
	}
	for _, name := range slices.Concat(slices.Collect(maps.Keys(ofRuns)), slices.Collect(maps.Keys(ofTrials)), slices.Collect(maps.Keys(ofElections))) {
		if !registered[name] {
			t.Errorf("%s is not in the registry", name)
		}
	}
}

// histogram holds a value n times.
func histogram(t *testing.T, value int64, n int64) string {
	t.Helper()
	h := hdrhistogram.New(1, 3600e9, 3)
	if err := h.RecordValues(value, n); err != nil {
		t.Fatal(err)
	}
	text, err := h.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A quantile without a field comes from the histogram, where enough values lie beyond it.
func TestQuantile(t *testing.T) {
	for n, want := range map[int64]bool{0: false, 199: false, 200: true} {
		r := result.Run{Latency: result.Latencies{Response: result.Latency{Count: uint64(n), Min: ptr(int64(7e6)), Max: ptr(int64(7e6)), HDR: histogram(t, 7e6, n)}}}
		if v, known := OfRun(&r, "response.p95"); known != want || known && v != 7e6 {
			t.Errorf("of %d values: %v, %v", n, v, known)
		}
	}
	l := result.Latency{Count: 200, Min: ptr(int64(1)), Max: ptr(int64(1)), HDR: "of another program"}
	if _, known := quantile(&l, .95); known {
		t.Error("an unreadable histogram has a quantile")
	}
}

// Each field of a run has a value of its own here, so that no two metrics can be read
// from the same field, and none is left without a value.
func TestRunsHaveEachMetric(t *testing.T) {
	next := int64(0)
	value := func() int64 { next++; return next * 1001 }
	p := func() *int64 { return ptr(value()) }
	lat := func() result.Latency {
		l := result.Latency{Count: 200, Min: p(), Mean: ptr(float64(value())), P50: p(), P90: p(), P99: p(), P999: p(), P9999: p()}
		l.HDR = histogram(t, value(), 200)
		l.Max = p()
		return l
	}
	f := func() float64 { return float64(value()) }
	u := func() uint64 { return uint64(value()) }
	r := result.Run{
		Commands:   result.Commands{Offered: u(), Acknowledged: u(), Refused: u(), TimedOut: u(), Unknown: u(), Late: u(), Retried: u(), Duplicates: u()},
		Throughput: f(), Goodput: f(), Copying: f(), Instructions: f(), Unavailable: value(), Measured: int64(2 * time.Hour),
		Downtime: &result.Downtime{Total: value()}, Availability: ptr(0.9991),
		Latency:      result.Latencies{Response: lat(), Service: lat(), Commit: lat(), Execution: ptr(lat()), Read: ptr(lat()), Write: ptr(lat())},
		Decisions:    &result.Decisions{Entries: 7, Commands: 16, Fast: 15, Slow: 1},
		Reads:        &result.Kind{Offered: u(), Acknowledged: u(), Throughput: f(), Goodput: f(), Unavailable: value()},
		Writes:       &result.Kind{Offered: u(), Acknowledged: u(), Throughput: f(), Goodput: f(), Unavailable: value()},
		Staleness:    &result.Staleness{Stale: 3, Age: lat()},
		PerOperation: &result.PerOperation{Messages: f(), WireBytes: f(), LogBytes: f(), Fsyncs: f(), Allocs: f(), CPU: f()},
		PerCommit:    result.PerCommit{Messages: f(), Heartbeats: f(), CatchUp: f(), WireBytes: f(), LogBytes: f(), Fsyncs: f(), Allocs: f(), CPU: f()},
		Storage:      &result.Storage{Sync: lat(), Commands: f(), Records: result.Batching{Mean: f()}, Bytes: result.Batching{Mean: f()}},
		Totals: result.Totals{Commits: 10_010_010, Entries: 7, Recoveries: []result.Recovery{ // 1,430,001.4 commands an entry
			{Took: 3001, Bytes: u()}, {Took: 5007, Bytes: u()}, {Took: 7919, Bytes: u()}, {Took: 9001, Bytes: u()},
		}},
	}
	for i := range int64(100) {
		at := i * 1e9
		after := func(base int64) *int64 { return ptr(at + base + i) }
		r.Faults = append(r.Faults, result.Fault{At: at, Unavailable: 5e6 + i})
		r.Elections = append(r.Elections, result.Election{
			Crash: &at, Detected: after(1e6), Elected: after(2e6), Announced: after(3e6), FirstCommit: after(4e6), Rounds: 3 + int(i%2),
		})
	}
	r.Faults = append(r.Faults, result.Fault{At: 7, Unavailable: 1})                              // took no leader away
	r.Elections = append(r.Elections, result.Election{Elected: ptr(int64(9)), Rounds: 100})       // had no fault
	r.Elections = append(r.Elections, result.Election{Elected: ptr(int64(9)), Operation: new(0)}) // was planned
	r.Operations = []result.Operation{doneOperation()}
	r.Histograms, r.Counters = map[string]*result.Latency{}, map[string]uint64{}
	for _, d := range measure.Histograms {
		if !d.Dedicated {
			r.Histograms[d.Name] = ptr(lat())
		}
	}
	for _, d := range measure.Counters {
		if d.Name != "" {
			r.Counters[d.Name] = u()
		}
	}
	r.Groups = &result.Groups{Count: 9, Active: 2, NeedlessElections: 3, Messages: u(), Frames: u(), IdleMessages: u(), IdleBytes: u(), Slowest: result.SlowestGroup{Offered: 1, Mean: float64(u())}}
	r.Totals.Recoveries[0].CatchUp = 987_654_321
	r.Faults[0].GroupRecovery = result.Spread{Count: 3, Min: int64(u()), P50: int64(u()), Max: int64(u())}
	r.Faults[0].QuorumRecovery = p()
	r.TCP = &result.TCP{Segments: 1013, Retransmitted: 17, Congestion: 0.31, SendBuffer: 0.02}
	r.Lag = &result.Lag{LagFigures: result.LagFigures{Max: ptr(value()), End: ptr(value()), AtRisk: value()}}
	r.Preference = &result.Preference{Away: value()}
	r.CrossRegion = &result.CrossRegion{ReplicaBytes: u(), ClientBytes: u()}
	r.Heap = &result.Heap{Live: value(), Growth: value(), Operations: 1009}
	r.NodeUsage = &result.NodeUsage{CPUPerOperation: ptr(f()), PeakRSS: value()}
	r.LostWrites = &result.LostWrites{Leaders: []result.LostAt{{Lost: 4007, Until: 4013}}}
	r.EndState = &result.EndState{Nodes: slices.Concat(
		slices.Repeat([]result.NodeState{{State: result.NodeLeads}}, 4001), slices.Repeat([]result.NodeState{{State: result.NodeSilent}}, 4003))}
	seen := map[float64]string{}
	for _, m := range measure.Metrics() {
		run := r
		switch measure.Needs(m.Name) {
		case capability.RetainedHeap:
			run.Network = config.NetworkSim
		case capability.NodeUsage, capability.LostWrites:
			run.Protocol = smr.ExecName
		case capability.Drills:
			run.Running = &result.Running{NewConnections: &result.NewConnections{Unavailable: 4019}}
		}
		if m.Name == "leader_changes" {
			run.Groups = nil
		}
		v, known := OfRun(&run, m.Name)
		if !known && (strings.HasPrefix(m.Name, "election.") && strings.Contains(m.Name, ".p99") || m.Name == "election.split_votes") {
			continue // of 100 elections, and of no trials
		}
		if !known {
			t.Errorf("%s has no value", m.Name)
		}
		if other := seen[v]; other != "" {
			t.Errorf("%s and %s have the same value", m.Name, other)
		}
		seen[v] = m.Name
	}
	if v, _ := OfRun(&r, "election.rounds"); v != 3.5 {
		t.Errorf("election.rounds = %v", v)
	}
	r.Groups = nil
	if v, _ := OfRun(&r, "needless_elections"); v != .5 { // one in two hours had no fault
		t.Errorf("needless_elections = %v", v)
	}
	for name, want := range map[string]int64{"response.p99": *r.Latency.Response.P99, "recovery": (5007 + 7919) / 2, "election.first_commit": 4e6 + 49, "election.first_commit.p90": 4e6 + 89, "election.unavailable.min": 5e6, "election.detected.max": 1e6 + 99, "commit.max": *r.Latency.Commit.Max} {
		if v, _ := OfRun(&r, name); v != float64(want) {
			t.Errorf("%s = %v, want %d", name, v, want)
		}
	}

	for name, want := range map[string]float64{"fast_path": 15. / 16, "commands/entry": 16. / 7} {
		if v, _ := OfRun(&r, name); v != want {
			t.Errorf("%s = %v, want %v", name, v, want)
		}
	}
	r.Decisions, r.Latency.Execution = nil, nil
	for _, name := range []string{"fast_path", "execution.p50"} {
		if v, known := OfRun(&r, name); known {
			t.Errorf("%s = %v in a run without decisions", name, v)
		}
	}
	if v, _ := OfRun(&r, "commands/entry"); v != 10_010_010./7 {
		t.Errorf("commands/entry = %v in a run without decisions", v)
	}

	r.Error = "failed"
	if _, known := OfRun(&r, "throughput"); known {
		t.Error("a failed run has a throughput")
	}
	if _, known := OfRun(&result.Run{}, "nonsense"); known {
		t.Error("an unknown metric has a value")
	}
	for _, name := range []string{"response.p99", "response.mean", "election.detected", "election.rounds", "messages/commit"} {
		if _, known := OfRun(&result.Run{}, name); known {
			t.Errorf("an empty run has %s", name)
		}
	}
}

func TestTrialsHaveEachMetric(t *testing.T) {
	next := int64(0)
	p := func() *int64 { next++; return ptr(next) }
	phase := func() result.Phase {
		return result.Phase{Mean: ptr(float64(*p())), P50: p(), P90: p(), P99: p(), P999: p(), Max: p(), Quantiles: []*int64{p()}}
	}
	s := result.ElectionSetting{
		Trials: 1, SplitVoteRate: .25, Rounds: result.ElectionRounds{Mean: 1.5},
		Phases: result.ElectionPhases{Detected: phase(), Elected: phase(), Announced: phase(), FirstCommit: phase()},
	}
	seen := map[float64]string{}
	for _, m := range measure.Metrics() {
		f, known := OfSetting(&s, m.Name)
		v, known := f.Value, known && !f.AtLeast
		if ofTrial := strings.HasPrefix(m.Name, "election.") && !strings.HasPrefix(m.Name, "election.unavailable"); known != ofTrial {
			t.Errorf("%s: known %v, want %v", m.Name, known, ofTrial)
		}
		if !known {
			continue
		}
		if other := seen[v]; other != "" {
			t.Errorf("%s and %s have the same value", m.Name, other)
		}
		seen[v] = m.Name
	}
	if v, _ := OfSetting(&s, "election.announced"); v.Value != float64(*s.Phases.Announced.P50) {
		t.Errorf("election.announced = %v, want the median", v)
	}
	for name := range ofTrials {
		if v, known := OfSetting(&result.ElectionSetting{}, name); known {
			t.Errorf("no trials have %s %v", name, v)
		}
	}
}

// Elections that lasted are told from those whose phase never came.
func TestSingleElections(t *testing.T) {
	r := result.Run{Elections: []result.Election{
		{Crash: ptr(int64(100)), Detected: ptr(int64(130)), Rounds: 2},
		{Crash: ptr(int64(200)), Rounds: 1},
		{Detected: ptr(int64(300)), Rounds: 9}, // no fault caused it
	}}
	for metric, want := range map[string]struct {
		values []int64
		never  int
	}{
		"election.detected": {[]int64{30}, 1},
		"election.rounds":   {[]int64{2, 1}, 0},
		"election.elected":  {nil, 2},
	} {
		values, never, known := OfElections(&r, metric)
		if !known || !slices.Equal(values, want.values) || never != want.never {
			t.Errorf("%s: %v, %d never came, known %v; want %v, %d", metric, values, never, known, want.values, want.never)
		}
	}
	for _, metric := range []string{"throughput", "election.detected.p90", "election.unavailable"} {
		if values, never, known := OfElections(&r, metric); known {
			t.Errorf("%s: %v, %d never came; single elections have no such metric here", metric, values, never)
		}
	}
}

// TestNoDataIsNoFigure: where no command was sent nobody knows whether there was service, and
// one election has no 90th percentile.
func TestNoDataIsNoFigure(t *testing.T) {
	at, later := int64(5), int64(7)
	r := &result.Run{Faults: []result.Fault{{Action: "crash", At: at}}, Elections: []result.Election{{Crash: &at, Detected: &later}}}
	for offered, known := range map[uint64]bool{0: false, 1: true} {
		r.Commands.Offered = offered
		for _, m := range []string{"unavailable", "election.unavailable"} {
			if v, ok := OfRun(r, m); ok != known {
				t.Errorf("%d commands: %s is %g, known: %v", offered, m, v, ok)
			}
		}
	}
	if v, known := OfRun(r, "election.detected"); !known || v != 2 {
		t.Errorf("the only election was detected after %g, known: %v", v, known)
	}
	if v, known := OfRun(r, "election.detected.p90"); known {
		t.Errorf("the 90th percentile of one election is %g", v)
	}
}
