package advise

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/mencius"
	"github.com/consbench/consbench/raft"
)

func TestMenciusCommitsOutOfOrderIfItCan(t *testing.T) {
	protocols := []smr.Protocol{raft.Protocol, mencius.Protocol}
	for _, c := range []struct {
		given      []string
		outOfOrder bool
		assumed    float64
	}{
		{nil, true, assumedConflicts},
		{[]string{"conflicts", "10%"}, true, 0},
		{[]string{"mix", "ycsb-a", "apply-latency", "1ms"}, false, 0},
	} {
		a := &advisor{advice: &result.Advice{Places: []result.AdvisedPlace{{Nodes: 3}}}}
		a.Protocols, _ = Choose(protocols)
		a.Config = func(settings ...string) (bench.Config, error) {
			return config.NewInput(config.RunSettings).With(c.given...).With(settings...).Config(protocols)
		}
		a.base, _ = a.Config()
		a.assumeConflicts()
		alt, own, err := a.plan(&mencius.Protocol)
		if err != nil {
			t.Fatal(err)
		}
		cfg, err := a.Config(own...)
		if err != nil || cfg.OutOfOrder != c.outOfOrder || alt.AssumedConflicts != c.assumed {
			t.Errorf("%+v: got the settings %v, the assumed conflict rate %v and the error %v", c, own, alt.AssumedConflicts, err)
		}
	}
}

func TestNoteOnRandomArrivals(t *testing.T) {
	run := func(tail float64) *result.AdvisedRun {
		return &result.AdvisedRun{Values: map[string]result.Seeds{"response.p50": {Count: 6, Mean: new(60e6)}, "response.p99": {Count: 6, Mean: &tail}}}
	}
	for tail, want := range map[float64]string{135e6: "", 170e6: "With --arrival poisson, mencius is slower: p50 60ms, p99 170ms."} {
		if got := strings.Join(arrivalCheck{"mencius", run(130e6), run(tail)}.notes(), ""); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
