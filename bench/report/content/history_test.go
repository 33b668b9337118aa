package content_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/historyreport"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/result/trend"
	"github.com/consbench/consbench/bench/result/values"
)

// kept returns a list of stored results. The figures are invented.
func kept() []store.Entry {
	at := time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)
	head := func(name, network string, throughput float64, p99 float64, verdict string) store.Head {
		return store.Head{Protocol: name, Network: network, Nodes: 3, Seed: 42, Throughput: throughput, P99: new(contenttest.Millis(p99)), Unavailable: contenttest.Millis(p99 * 2), Verdict: verdict}
	}
	id := func(b byte) string { return strings.Repeat(string(rune(b)), 64) }
	return []store.Entry{
		{ID: id('a'), Path: "runs/20260304T050607Z-raft+paxos-sim-aaaaaaaaaaaa.json", Kind: store.Run, Started: at, Revision: "0123456789abcdef", Runs: []store.Head{
			head("raft", "sim", 32_141, 2.27, "CORRECT"), head("paxos", "sim", 16_777.4, 4.27, "CORRECT"),
		}, About: "--duration 20s --fault 'crash leader every 5s for 1s' --seed 7 --clients 1024 --size 4KiB"},
		{ID: id('b'), Path: "b.json", Kind: store.Run, Started: at.Add(time.Hour), Revision: "89abcdef", Modified: true, Runs: []store.Head{
			head("multipaxos", "inproc", 3_412_345.6, 0.8, "CORRECT"),
		}},
		{ID: id('c'), Path: "broken/c.json", Kind: store.Run, Started: at.Add(2 * time.Hour), Runs: []store.Head{
			head("raft", "tcp", 1, 1, "INCORRECT"), head("raft", "tcp", 1, 1, "FAILED"), head("raft", "tcp", 100, 1, "INTERRUPTED"),
		}},
		{ID: id('d'), Path: "elections/figure16.json", Kind: store.Elections, Started: at.Add(3 * time.Hour), About: "raft, settings: 9, trials: 90000"},
		{ID: id('e'), Path: "g\x1b[2Jate.json", Kind: store.Gate, Started: at.Add(4 * time.Hour), Verdict: "FAIL", About: "against a-very-long-name-of-a-branch/with-parts\x07-and-more"},
		{ID: id('f'), Path: "x.json", Kind: store.Run, Started: at.Add(5 * time.Hour), Revision: "\x1b[31m", Runs: []store.Head{
			head("ra\x1b]0;title\x07ft-with-a-name-that-is-far-too-long-for-any-table", "sim\n", 5, 1, "CORRECT"),
		}},
		{ID: id('9'), Path: "seeds.json", Kind: store.Run, Started: at.Add(6 * time.Hour), Runs: []store.Head{
			head("raft", "sim", 300, 3, "CORRECT"), head("raft", "sim", 100, 5, "CORRECT"), head("raft", "sim", 1, 1, "INCORRECT"), head("raft", "sim", 200, 4, "CORRECT"), head("paxos", "sim", 7, 7, "CORRECT"),
		}, About: "scenario \x1b[31mred"},
	}
}

// followed returns trend series with changes of each kind.
func followed() []trend.Series {
	var results []trend.Result
	add := func(n int, simulated bool, of func(i int) map[string]float64) {
		for i := range n {
			byMetric := of(i)
			results = append(results, trend.Result{
				ID: fmt.Sprintf("%08x", i), Revision: fmt.Sprintf("%07x%033d", (i/2+1)*0x123457, 0), Modified: i%5 == 4,
				Started: time.Date(2026, 1, 1+i, 0, 0, 0, 0, time.UTC), Run: map[bool]string{true: "raft/3/sim", false: "ra\x1bft/3/inproc"}[simulated], Seed: 42,
				Fingerprint: "0123456789abcdef", Settings: map[bool]string{true: "--duration 20s --fault 'crash leader every 5s for 1s' --clients 1024 --size 4KiB"}[simulated], Machine: "Example CPU @ 2.50GHz, 2 CPUs, GOMAXPROCS 2, linux/amd64, 8 GiB", Arch: "amd64", Virtual: simulated,
				Value: func(m string) (values.Figure, bool) { v, ok := byMetric[m]; return values.Figure{Value: v}, ok },
			})
		}
	}
	noise := func(i int) float64 { return 1 + float64(i*7919%11-5)/500 }
	add(14, true, func(i int) map[string]float64 {
		v := map[string]float64{"throughput": 32_141, "response.p99": 2_270_000, "messages/commit": 4.02}
		if i > 5 {
			v["throughput"], v["messages/commit"] = 33_000, 4.020001
		}
		if i > 9 {
			v["response.p99"] = 2_300_001
		}
		return v
	})
	add(90, false, func(i int) map[string]float64 {
		v := map[string]float64{"throughput": 3.4e6 * noise(i), "allocs/commit": 0}
		if i >= 60 {
			v["throughput"] *= .9
		}
		if i > 80 {
			v["response.p99"] = 1e6
		}
		return v
	})
	add(1, true, func(int) map[string]float64 { return nil })
	var metrics []measure.Metric
	for _, m := range measure.Metrics() {
		if measure.IsKey(m.Name) {
			metrics = append(metrics, m)
		}
	}
	return trend.Follow(results, metrics, nil)
}

func histories(t testing.TB) map[string]*doc.Document {
	a, b := kept()[0], kept()[5]
	a.Environment = result.Environment{Version: "v1", Go: "go1.26", CPU: "x", CPUs: 2, Arch: "amd64", OS: "linux"}
	b.Environment = result.Environment{Version: "v2\x1b", Go: "go1.26", CPU: "y\x07", CPUs: 4, Arch: "amd64", OS: "linux"}
	return map[string]*doc.Document{"history": historyreport.History(kept()), "origins": historyreport.WithOrigins(&a, &b, &doc.Document{}), "trends": historyreport.Trends(followed())}
}

func TestGoldenHistory(t *testing.T) {
	for _, width := range []int{80, 120} {
		for name, d := range histories(t) {
			contenttest.Golden(t, fmt.Sprintf("%s-%d.txt", name, width), contenttest.Show(t, d, term.Options{Width: width}))
		}
	}
}

// TestHistorySeeds checks that the row for an even number of seeds shows the mean of the middle two.
// Runs without a p99 are ignored for that column.
func TestHistorySeeds(t *testing.T) {
	e := store.Entry{ID: strings.Repeat("a", 64), Kind: store.Run}
	for i, p99 := range []*int64{new(contenttest.Millis(8)), nil, new(contenttest.Millis(2)), new(contenttest.Millis(4)), nil, new(contenttest.Millis(6))} {
		e.Runs = append(e.Runs, store.Head{Protocol: "raft", Network: "sim", Nodes: 3, Verdict: "CORRECT",
			Throughput: []float64{600, 100, 500, 200, 400, 300}[i], Unavailable: contenttest.Millis(float64(10 * (i + 1))), P99: p99})
	}
	row := historyreport.History([]store.Entry{e}).Sections[0].Blocks[0].(*doc.Table).Rows[0]
	if name, rate, p99, outage := row[3].Text, row[4].Value, row[5].Value, row[6].Value; name != "raft/3/sim ×6" || rate != 350 || p99 != 5e6 || outage != 35e6 {
		t.Errorf("%s: %g/s, p99 %g, unavailable %g; want the means of the middle two", name, rate, p99, outage)
	}
}
