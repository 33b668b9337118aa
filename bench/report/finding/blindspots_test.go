package finding

import (
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

func TestLoadDoesNotHideAnOutageFromALimit(t *testing.T) {
	const second = int64(1e9)
	cfg := config.Config{Phases: []string{"steady 100/s for 4s", "pause for 3s", "steady 100/s for 5s"}}
	failingUntil := func(until int64) result.Run {
		gap := result.Gap{From: until - second, Until: until, Kind: result.GapUnscheduled}
		return result.Run{Gaps: []result.Gap{gap}, Commands: result.Commands{Errors: 100}}
	}
	writesWait := func(length int64) result.Run {
		return result.Run{Running: new(result.Running), Writes: &result.Kind{Offered: 1, Unavailable: length}}
	}
	silentHost := func(wait int64) result.Run {
		r := writesWait(second)
		r.Running.SilentHostWait = wait
		return r
	}
	blocked := writesWait(second)
	blocked.Running.SilentHostBlocks = true
	cutOff := result.Run{Measured: 10 * second, Faults: []result.Fault{{Until: new(3 * second), CutOff: []string{"a"}}}}
	cutOff.Latency.Commit.Count = 1
	for name, test := range map[string]struct {
		run     result.Run
		limit   string
		doubted bool
	}{
		"errors until the pause":     {failingUntil(4 * second), "unavailable<=2s", true},
		"errors that end before it":  {failingUntil(3 * second), "unavailable<=2s", false},
		"writes wait for longer":     {writesWait(3 * second), "unavailable<=2s", true},
		"writes meet the limit too":  {writesWait(second), "unavailable<=2s", false},
		"a long connect_timeout":     {silentHost(10 * second), "write.unavailable<=5s", true},
		"no connect_timeout":         {blocked, "write.unavailable<=1h", true},
		"a short one":                {silentHost(2 * second), "write.unavailable<=5s", false},
		"an idle region is cut off":  {cutOff, "unavailable<=2s", true},
		"a limit of that region":     {cutOff, "downtime@a<=2s", true},
		"a limit of another region":  {cutOff, "downtime@b<=2s", false},
		"a limit of the reads alone": {writesWait(3 * second), "read.unavailable<=2s", false},
	} {
		limit, err := stat.ParseLimit(test.limit)
		if err != nil {
			t.Fatal(err)
		}
		observed, _ := values.OfRun(&test.run, limit.Metric.Name)
		if reason := (metLimit{limit, &cfg, &test.run, observed}).hiddenOutage(); (reason != "") != test.doubted {
			t.Errorf("%s: the doubt is %q", name, reason)
		}
	}
}

func TestHungRequestsMakeThresholdsInconclusive(t *testing.T) {
	const second = int64(1e9)
	for _, test := range []struct {
		hung      result.HungRequests
		threshold string
		isMet     bool
	}{
		{result.HungRequests{Excess: second, Unanswered: true}, "unavailable<=1h", false},
		{result.HungRequests{Excess: 8 * second}, "unavailable<=10s", false},
		{result.HungRequests{Excess: 6 * second}, "unavailable<=10s", true},
	} {
		limit, err := stat.ParseLimit(test.threshold)
		if err != nil {
			t.Fatal(err)
		}
		run := result.Run{Running: &result.Running{HungRequests: &test.hung}}
		met := metLimit{limit, new(config.Config), &run, float64(3 * second)}
		row, _ := result.WarnHungRequests.Explain()
		if isMet := !met.mayBeFlatteredBy(row) || met.holdsDespite(Finding{Code: row.Code}); isMet != test.isMet {
			t.Errorf("with %+v, %s is met: %t", test.hung, test.threshold, isMet)
		}
	}
}
