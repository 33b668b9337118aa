package main

import (
	"context"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/result"
)

// TestMeasure changes the throughput of Paxos over TCP in programs that run on a simulated clock.
func TestMeasure(t *testing.T) {
	for _, c := range []struct {
		factor, noise float64
		row, problem  string
	}{
		{0.98, 0.005, `0\.98 .* pass`, ""},
		{0.90, 0.005, `0\.90 .* fail`, "1 of 13 rows missed the limit"},
		{1.00, 0.900, `inconclusive`, "1 of 13 rows are inconclusive"},
	} {
		var now time.Time
		rng := rand.New(rand.NewPCG(1, 2))
		program := func(factor float64) gate.Program {
			return func(_ context.Context, cfg bench.Config) (*result.File, error) {
				now = now.Add(time.Second)
				run := result.Run{Protocol: cfg.Protocols[0], Measured: int64(cfg.Duration), Throughput: 1e6 + rng.Float64()}
				run.Verdict.Correct = true
				run.Commands.Acknowledged = 1
				if run.Protocol == "paxos" && cfg.Network == bench.NetworkTCP {
					run.Throughput *= factor * (1 + c.noise*(2*rng.Float64()-1))
				}
				return &result.File{Runs: []result.Run{run}}, nil
			}
		}
		trial := gate.Trial{Old: program(1), New: program(c.factor), Now: func() time.Time { return now }}
		var out strings.Builder
		err := measure(t.Context(), &out, trial, workloads(), 20*time.Minute)
		if (err == nil) != (c.problem == "") || err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("factor %v: got the error %v, want %q", c.factor, err, c.problem)
		}
		want := regexp.MustCompile(`\npaxos/3/tcp .*` + c.row + `\n(?s:.*)epaxos/3/tcp .* pass\n4096 groups/inproc .* pass\n.*\nclient/http .* pass`)
		if !want.MatchString(out.String()) {
			t.Errorf("factor %v: the output does not match %s:\n%s", c.factor, want, &out)
		}
	}
}

func TestSelectWorkloads(t *testing.T) {
	for text, want := range map[string]int{"": 17, "client": 1, "cpu": 4, "cpu/gate": 1, "raft/tcp": 1, "groups": 2, "inproc": 6, "zab": 0} {
		selected, err := selectWorkloads(text)
		count := len(selected.live) + len(selected.simulated)
		if count != want || (err != nil) != (want == 0) {
			t.Errorf("%q selects %d workloads with the error %v, want %d", text, count, err, want)
		}
	}
}
