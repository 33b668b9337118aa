package advise

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// measuredAs returns a run with the given times in milliseconds. A negative time is a lower bound.
func measuredAs(median, p99, outage float64) result.AdvisedRun {
	r := result.AdvisedRun{Values: map[string]result.Seeds{}}
	for metric, ms := range map[string]float64{"response.p50": median, "response.p99": p99, "downtime": outage} {
		ns := max(ms, -ms) * 1e6
		r.Values[metric] = result.Seeds{Count: seeds, Low: ns, Median: ns, High: ns, AtLeast: ms < 0}
	}
	return r
}

func TestChooseProtocol(t *testing.T) {
	fast, mild := measuredAs(80, 200, 0), measuredAs(150, 1000, 100)
	cases := []struct {
		usual, crash result.AdvisedRun
		assumed      float64
		want         result.AdvisedVerdict
	}{
		{measuredAs(120, 100, 0), mild, 0, result.HigherMedian},
		{measuredAs(-50, -100, 0), mild, 0, result.HigherMedian},
		{measuredAs(50, 230, 0), mild, 0, result.HigherTail},
		{measuredAs(95, 210, 0), mild, 0, result.Similar},
		{fast, measuredAs(150, 1000, 2000), 0, result.LongerOutage},
		{fast, measuredAs(150, 1000, -100), 0, result.LongerOutage},
		{fast, measuredAs(200, 1000, 100), 0, result.SlowerAfterCrash},
		{measuredAs(10, 20, 0), mild, .02, result.BetterIfAssumed},
		{measuredAs(100, 150, 0), mild, 0, result.Better},
		{fast, mild, 0, result.Recommended},
	}
	a := &result.Advice{
		Places:   []result.AdvisedPlace{{AdvisedRun: measuredAs(100, 200, 0)}},
		Failures: []result.AdvisedCase{{}, {Leader: true, AdvisedRun: measuredAs(150, 1500, 1500)}},
	}
	for _, c := range cases {
		c.usual.Versus = []result.Line{{Metric: "response.p50", Verdict: "better"}, {Metric: "response.p99", Verdict: "better"}}
		a.Alternatives = append(a.Alternatives, result.AdvisedAlternative{AdvisedRun: c.usual, Crash: c.crash, AssumedConflicts: c.assumed})
	}
	chooser := advisor{advice: a}
	chooser.chooseProtocol()
	for i, c := range cases {
		if got := a.Alternatives[i].Verdict; got != c.want {
			t.Errorf("case %d: the verdict is %s, want %s", i, got, c.want)
		}
	}
	best := a.Recommended()
	best.Versus[0].Verdict = "cannot tell"
	if chooser.chooseProtocol(); best.Verdict != result.Similar {
		t.Errorf("with a gain that is not significant, the verdict is %s, want %s", best.Verdict, result.Similar)
	}
}

func TestOverloadedCandidatesLose(t *testing.T) {
	steady, overloaded, crash := measuredAs(100, 200, 0), measuredAs(50, 60, 0), measuredAs(150, 1000, 100)
	overloaded.Overloaded = true // its runs were too short for the latency to grow
	if got := verdict(&result.AdvisedAlternative{AdvisedRun: overloaded, Crash: crash}, &steady, &crash); got != result.FallsBehind {
		t.Errorf("an overloaded alternative has the verdict %s", got)
	}
	if got := verdict(&result.AdvisedAlternative{AdvisedRun: steady, Crash: crash}, &overloaded, &crash); got != result.Better {
		t.Errorf("the only protocol that keeps up has the verdict %s", got)
	}
	places := []result.AdvisedPlace{{Nodes: 3, AdvisedRun: overloaded}, {Nodes: 3, AdvisedRun: steady}, {Nodes: 5, AdvisedRun: overloaded}}
	a := advisor{advice: &result.Advice{Places: places}}
	if a.choosePlace(); a.advice.Place != 1 {
		t.Errorf("chose the overloaded place %d", a.advice.Place)
	}
}

func TestFiveReplicasMayShareRegions(t *testing.T) {
	for median, want := range map[float64]int{3: 5, 150: 3} {
		places := []result.AdvisedPlace{
			{Nodes: 3, AdvisedRun: measuredAs(3, 5, 0)},
			{Nodes: 5, AdvisedRun: measuredAs(median, 2*median, 0)},
		}
		a := advisor{advice: &result.Advice{Regions: 3, Places: places}}
		a.choosePlace()
		if got := places[a.advice.Place].Nodes; got != want {
			t.Errorf("with a median of %g ms for five replicas, chose %d, want %d", median, got, want)
		}
	}
}

func TestMedianThatIsHigherByChanceExcludesNothing(t *testing.T) {
	for judgement, want := range map[string]result.AdvisedVerdict{"worse": result.HigherMedian, "cannot tell": result.Better} {
		alt := result.AdvisedAlternative{AdvisedRun: measuredAs(120, 130, 0), Crash: measuredAs(150, 1000, 100)}
		alt.Versus = []result.Line{{Metric: median, Verdict: judgement}, {Metric: tail, Verdict: "better"}}
		if got := verdict(&alt, new(measuredAs(100, 200, 0)), new(measuredAs(150, 1500, 1500))); got != want {
			t.Errorf("with a median that is judged %q, the verdict is %s, want %s", judgement, got, want)
		}
	}
}

// A long outage in a minority of the seeds leaves the median unchanged, but must count.
func TestVerdictUsesMeanOutage(t *testing.T) {
	alt := result.AdvisedAlternative{AdvisedRun: measuredAs(50, 100, 0), Crash: measuredAs(150, 1000, 100)}
	alt.Versus = []result.Line{{Metric: "response.p50", Verdict: "better"}}
	alt.Crash.Values["downtime"] = result.Seeds{Count: seeds, Low: 1e8, Median: 1e8, High: 9e9, Mean: new(3e9)}
	if got := verdict(&alt, new(measuredAs(100, 200, 0)), new(measuredAs(150, 1500, 1500))); got != result.LongerOutage {
		t.Errorf("the verdict is %s, want %s", got, result.LongerOutage)
	}
}

// The leader's longest outage grows with the number of seeds, so it cannot be the only limit.
func TestSignificantlyLongerOutageLoses(t *testing.T) {
	crash := measuredAs(150, 1500, 1500)
	crash.Values["downtime"] = result.Seeds{Count: 100, Low: 1e9, Median: 1.5e9, High: 4e9, Mean: new(1.5e9)}
	for outage, want := range map[string]result.AdvisedVerdict{"worse": result.LongerOutage, "cannot tell": result.Better} {
		alt := result.AdvisedAlternative{AdvisedRun: measuredAs(50, 100, 0), Crash: measuredAs(150, 1000, 3000)}
		alt.Versus = []result.Line{{Metric: "response.p50", Verdict: "better"}}
		alt.Crash.Versus = []result.Line{{Metric: "downtime", Verdict: outage}}
		if got := verdict(&alt, new(measuredAs(100, 200, 0)), &crash); got != want {
			t.Errorf("with an outage that is judged %q, the verdict is %s, want %s", outage, got, want)
		}
	}
}

// A cluster without a leader answers most clients at once, while those of the crashed replica wait.
func TestOutageIsThatOfTheWorstServedClients(t *testing.T) {
	alt := result.AdvisedAlternative{AdvisedRun: measuredAs(50, 100, 0), Crash: measuredAs(150, 1000, 3000)}
	alt.Versus = []result.Line{{Metric: "response.p50", Verdict: "better"}}
	crash := measuredAs(150, 1500, 1500)
	crash.Values["unavailable"] = crash.Values["downtime"]
	alt.Crash.Values["unavailable"] = result.Seeds{Count: seeds, Low: 7e7, Median: 7e7, High: 7e7}
	if got := verdict(&alt, new(measuredAs(100, 200, 0)), &crash); got != result.LongerOutage {
		t.Errorf("the verdict is %s, want %s", got, result.LongerOutage)
	}
}
