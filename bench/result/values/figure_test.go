package values

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

func TestMeets(t *testing.T) {
	quantile := func(ns float64) Figure { return Figure{Value: ns, Precision: HistogramPrecision} }
	bound := func(ns float64) Figure { return Figure{Value: ns, AtLeast: true} }
	for _, c := range []struct {
		base, f Figure
		limit   string
		want    bool
	}{
		{f: quantile(2_000_895), limit: "p50<=2ms", want: true}, // the top of the bucket of 2 ms
		{f: quantile(2_003_000), limit: "p50<=2ms"},
		{f: quantile(1_999_000), limit: "p50>=2ms", want: true},
		{f: quantile(1_997_000), limit: "p50>=2ms"},
		{f: Figure{Value: 2_000_001}, limit: "max<=2ms"}, // the maximum is exact
		{f: bound(1), limit: "max<=1h"},
		{f: bound(15e9), limit: "unavailable>=14s", want: true},
		{f: bound(13e9), limit: "unavailable>=14s"},

		{base: quantile(1e6), f: quantile(1_050_500), limit: "p50<=+5%", want: true},
		{base: quantile(1e6), f: quantile(1_052_000), limit: "p50<=+5%"},
		{base: quantile(1e9), f: bound(1), limit: "p50<=+5%"},
		{base: bound(1e9), f: bound(1e9), limit: "p50<=+5%"},
		{base: bound(1e9), f: quantile(1e6), limit: "p50<=+5%", want: true},
		{base: bound(1e6), f: quantile(1e9), limit: "p50>=-5%"},
	} {
		limit, err := stat.ParseThreshold(c.limit)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.f.MeetsAgainst(c.base, limit); got != c.want {
			t.Errorf("%+v against %+v meets %s: %v, want %v", c.f, c.base, c.limit, got, c.want)
		}
	}
}

func TestMedianOfLowerBounds(t *testing.T) {
	for _, c := range []struct {
		of   []Figure
		want Figure
	}{
		{[]Figure{{Value: 1}, {Value: 2}, {Value: 9, AtLeast: true}}, Figure{Value: 2}},
		{[]Figure{{Value: 1, AtLeast: true}, {Value: 2}, {Value: 9}}, Figure{Value: 2, AtLeast: true}},
		{[]Figure{{Value: 2, AtLeast: true}, {Value: 2}, {Value: 1}}, Figure{Value: 2}},
		{[]Figure{{Value: 1}, {Value: 3, AtLeast: true}}, Figure{Value: 2, AtLeast: true}},
	} {
		if got := Median(c.of); got != c.want {
			t.Errorf("median of %+v is %+v, want %+v", c.of, got, c.want)
		}
	}
}

func TestLowerBoundsOfRun(t *testing.T) {
	ns := func(v int64) *int64 { return &v }
	r := &result.Run{
		Commands: result.Commands{Offered: 100}, Unavailable: 900, UnavailableAtLeast: true,
		Latency: result.Latencies{Response: result.Latency{
			Count: 100, Unanswered: 20, ShortestWait: ns(500), Min: ns(2), Mean: new(150.0), P50: ns(3), P90: ns(700), Max: ns(900),
		}},
		Faults: []result.Fault{{At: 0, Unavailable: 260}, {At: 1000, Unavailable: 900, UnavailableAtLeast: true}},
		Elections: []result.Election{
			{Crash: ns(0), Detected: ns(200), Elected: ns(250), Announced: ns(251), FirstCommit: ns(254), Rounds: 1},
			{Crash: ns(1000), Detected: ns(1100), Until: ns(3000), Rounds: 3},
		},
	}
	for metric, want := range map[string]Figure{
		"response.min": {Value: 2}, "response.p50": {Value: 3, Precision: HistogramPrecision},
		"response.p90":  {Value: 700, AtLeast: true, Precision: HistogramPrecision},
		"response.mean": {Value: 150, AtLeast: true}, "response.max": {Value: 900, AtLeast: true},
		"unavailable":           {Value: 900, AtLeast: true},
		"election.detected.max": {Value: 200}, "election.first_commit": {Value: 254},
		"election.first_commit.max": {Value: 2000, AtLeast: true}, "election.first_commit.mean": {Value: 1127, AtLeast: true},
		"election.unavailable.max": {Value: 900, AtLeast: true}, "election.rounds": {Value: 2, AtLeast: true},
	} {
		if got, known := Of(r, metric); !known || got != want {
			t.Errorf("%s is %+v (known: %v), want %+v", metric, got, known, want)
		}
	}
}

// Older files have no bounds for abandoned trials, so the time limit of a trial provides them.
func TestLowerBoundsOfOlderTrials(t *testing.T) {
	p := result.Phase{P50: new(int64(100)), Quantiles: make([]*int64, 101)}
	for i := range 80 {
		p.Quantiles[i] = p.P50
	}
	s := &result.ElectionSetting{Config: result.ElectionConfig{GiveUp: 600}, Trials: 100, Unfinished: 21, Phases: result.ElectionPhases{Elected: p}}
	for metric, want := range map[string]Figure{
		"election.elected": {Value: 100}, "election.elected.min": {Value: 100}, "election.elected.mean": {Value: 200, AtLeast: true},
		"election.elected.p90": {Value: 600, AtLeast: true}, "election.elected.max": {Value: 600, AtLeast: true},
	} {
		if got, known := OfSetting(s, metric); !known || got != want {
			t.Errorf("%s is %+v (known: %v), want %+v", metric, got, known, want)
		}
	}
	if f, known := OfSetting(s, "election.elected.p99"); known {
		t.Errorf("100 trials have a p99 of %+v", f)
	}
}

func TestRedefined(t *testing.T) {
	answered := &result.Run{Commands: result.Commands{Offered: 10, Acknowledged: 10}}
	unanswered := &result.Run{Commands: result.Commands{Offered: 10, Acknowledged: 9, Unknown: 1}}
	faulty := &result.Run{Faults: []result.Fault{{Action: "crash"}}}
	groups := &result.Run{Groups: &result.Groups{Loops: 1}}
	regions := &result.Run{Regions: make([]result.Region, 2)}
	both := &result.Run{Groups: groups.Groups, Regions: regions.Regions}
	lossy := &result.Run{PerCommit: result.PerCommit{CatchUp: 0.1}}
	for _, c := range []struct {
		r           *result.Run
		definitions int
		metric      string
		want        bool
	}{
		{answered, 2, "response.p99", false},
		{unanswered, 2, "response.p99", true},
		{answered, 0, "response.p99", true},
		{answered, 2, "unavailable", true},
		{unanswered, 2, "messages/commit", false},
		{faulty, 3, "messages/commit", true},
		{faulty, 3, "log_bytes/commit", false},
		{faulty, measure.Definitions, "messages/commit", false},
		{faulty, 5, "response.p99@before", true},
		{faulty, 5, "throughput@before", false},
		{faulty, 5, "response.p99", false},
		{answered, 5, "response.p99@phase1", false},
		{unanswered, 7, "response.p99@phase1", true},
		{unanswered, 7, "write.throughput", false},
		{groups, 4, "unavailable", false},
		{regions, 12, "unavailable", true},
		{both, 4, "unavailable", true},
		{both, 4, "operation.pause", true},
		{both, 4, "response.p99", false},
		{both, measure.Definitions, "unavailable", false},
		{answered, 6, "commands/sync", true},
		{answered, 6, "records/sync", false},
		{answered, measure.Definitions, "commands/sync", false},
		{lossy, 3, "wire_bytes/commit", true},
		{unanswered, measure.Definitions, "response.p99", false},
	} {
		if got := Redefined(c.r, c.definitions, c.metric); got != c.want {
			t.Errorf("%s in version %d with %+v: redefined is %v", c.metric, c.definitions, c.r.Commands, got)
		}
	}
}

func TestOutageOfAFailoverTimedAfterItsFault(t *testing.T) {
	r := &result.Run{
		Commands: result.Commands{Offered: 1}, Faults: []result.Fault{{At: 10, Unavailable: 7}},
		Elections: []result.Election{{Crash: new(int64(50)), Fault: new(0)}, {Crash: new(int64(90)), Fault: new(0)}},
	}
	if got := OfFailovers(r, "election.unavailable"); len(got) != 1 || got[0].Value != 7 {
		t.Errorf("outages %+v, want one of 7", got)
	}
}

// One of 1,903 commands got a quick error, and counts with the longest response time.
func TestPercentilesBelowUnansweredCommandsAreOrdinary(t *testing.T) {
	longest := new(int64(190e6))
	l := &result.Latency{Count: 1903, Unanswered: 1, RankedLast: 1, ShortestWait: longest, P99: longest, Max: longest}
	for rankedLast, want := range map[uint64]bool{1: false, 19: false, 20: true} {
		l.RankedLast = rankedLast
		p99, _ := OfLatency(l, "p99")
		if highest, _ := OfLatency(l, "max"); p99.AtLeast != want || !highest.AtLeast {
			t.Errorf("if %d commands rank last, p99 is %+v and the maximum %+v", rankedLast, p99, highest)
		}
	}
}
