package finding

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// TestAdviceHidesNoLoss checks that each significant loss of the recommended option is either marked in the
// table or listed as hidden, and that a percentile without enough samples keeps its row.
func TestAdviceHidesNoLoss(t *testing.T) {
	aspects := []Aspect{
		{Metric: "read.p50"}, {Metric: "read.p99"}, {Metric: "write.p50"}, {Metric: "write.p99"},
		{Metric: "write.p50", Region: "oslo"}, {Metric: "write.p99", Region: "oslo"},
		{Metric: "unavailable", Crash: true}, {Metric: "response.p99", Crash: true},
	}
	for _, loss := range aspects {
		for winner := 1; winner <= mostOptions; winner++ {
			a := &result.Advice{Protocol: "led", Reads: &result.AdvisedReads{Share: .5}, Timers: make([]result.AdvisedTimers, 1)}
			for i := range mostOptions + 1 {
				p := result.AdvisedPlace{Nodes: 3, Crash: new(result.AdvisedRun)}
				for _, of := range aspects {
					l := result.Line{Metric: of.Metric, Region: of.Region, Verdict: "cannot tell", Lacks: result.LacksSamples}
					if of == loss && i == winner {
						l.Verdict, l.Lacks = "better", ""
					}
					if of.Crash {
						p.Crash.Versus = append(p.Crash.Versus, l)
					} else {
						p.Versus = append(p.Versus, l)
					}
				}
				a.Places = append(a.Places, p)
			}
			f := Advise(a)
			hasRow := slices.ContainsFunc(f.Rows, func(r Row) bool { return AspectOf(r) == loss })
			if regionTail := loss.Region != "" && loss.Metric == "write.p99"; hasRow == regionTail {
				t.Errorf("%+v: the table has a row for it: %v", loss, hasRow)
			}
			want := []AdviceLoss{{loss, winner, !hasRow || winner >= len(f.Sides)}}
			if !slices.Equal(f.Losses, want) {
				t.Errorf("the losses are %+v, want %+v", f.Losses, want)
			}
		}
	}
}

func TestFasterFailoversNeedSeparateIntervals(t *testing.T) {
	// The failover times are spread evenly over one second.
	trials := func(from int64) (s result.ElectionSetting) {
		o := &s.Phases.FirstCommit
		for percent := range int64(101) {
			o.Quantiles = append(o.Quantiles, new((from+10*percent)*1e6))
		}
		s.Trials, o.P50, o.P90, o.P99 = 1000, o.Quantiles[50], o.Quantiles[90], o.Quantiles[99]
		return s
	}
	for rival, want := range map[int64][]int{1100: nil, 1000: nil, 940: {90, 99}, 800: {50, 90, 99}} {
		var got []int
		for _, f := range fasterFailovers(&result.Advice{
			Rival: new(result.AdvisedRival), Timers: make([]result.AdvisedTimers, 1),
			Outages: &result.Elections{Settings: []result.ElectionSetting{trials(1000), trials(rival)}},
		}) {
			got = append(got, f.Percent)
		}
		if !slices.Equal(got, want) {
			t.Errorf("a rival that starts at %dms instead of 1000ms is faster in the percentiles %v, want %v", rival, got, want)
		}
	}
}

func TestRivalWithTheFiguresOfTheMainProtocolIsNoOption(t *testing.T) {
	for flag, want := range map[string]int{"--protocol multipaxos": 2, "--protocol raft,multipaxos": 1} {
		a := &result.Advice{Protocol: "raft", Places: make([]result.AdvisedPlace, 1), Timers: make([]result.AdvisedTimers, 1)}
		a.Rival = &result.AdvisedRival{Names: [2]string{"raft", "multipaxos"}}
		a.Rival.Response[1].More = []string{"consbench", "run", flag}
		if got := len(ShownOptions(a)); got != want {
			t.Errorf("%s: got %d options, want %d", flag, got, want)
		}
	}
}
