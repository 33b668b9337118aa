package gate

import (
	"context"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestReversedThresholds(t *testing.T) {
	const fails, useless = "fails a build that has not changed", "limits only improvements"
	for threshold, want := range map[string][]string{
		"throughput<=-10%":   {fails, "write 'throughput>=-10%'"},
		"throughput>=+10%":   {fails, "write 'throughput>=-10%'"},
		"throughput>=+150%":  {fails, "write 'throughput>=-60%'"},
		"throughput<=+10%":   {useless, "write 'throughput>=-10%'"},
		"p99<=-5%":           {fails, "write 'response.p99<=+5%'"},
		"p99>=+5%":           {fails, "write 'response.p99<=+5%'"},
		"p99>=2ms":           {useless, "write 'response.p99<=2ms'"},
		"commands/sync<=-5%": {fails, "write 'commands/sync<=+5%'"},
		"throughput>=-10%":   nil,
		"p99<=+0%":           nil,
		"p99<=2ms":           nil,
		"commands/sync>=-5%": nil,
	} {
		got := strings.Join(thresholdWarnings(mustParse(threshold), nil), "\n")
		if want == nil && got != "" {
			t.Errorf("%s: %s", threshold, got)
		}
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s: %q lacks %q", threshold, got, part)
			}
		}
	}
}

func TestReplacedLimits(t *testing.T) {
	checks := []*check{
		{run: runID{layer: result.LayerExact}, metric: measure.Lookup("response.p99")},
		{run: runID{layer: result.LayerMeasured}, metric: measure.Lookup("cpu/commit")},
	}
	got := thresholdWarnings(mustParse("p99<=+5%", "p99<=2ms", "cpu/commit<=+5%"), checks)
	if len(got) != 1 || !strings.HasSuffix(got[0], "replaces the default limit of response.p99.") {
		t.Errorf("simulated runs: %q", got)
	}

	o := Options{Thresholds: mustParse("p99<=+5%")}
	o.Config.Network = bench.NetworkInproc
	g := newLedger()
	g.add(&check{outcome: outcomeFail}) // so that nothing runs
	err := liveLayer{&o}.compareLive(context.Background(), g, nil, nil, Defaults(), o.Budget)
	if err != nil || len(g.Warnings) != 1 || !strings.Contains(g.Warnings[0], "all default limits: throughput>=-3%") {
		t.Errorf("live runs: %q, %v", g.Warnings, err)
	}
}
