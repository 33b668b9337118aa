package sweep_test

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
)

// searchCurve searches a fake live cluster whose throughput is curve(clients). spoil may change or fail a probe.
func searchCurve(t *testing.T, curve func(float64) float64, spoil func(int, *result.Run) error) (*result.Capacity, error) {
	base := bench.Defaults()
	base.Network, base.Saturate, base.Faults = bench.NetworkTCP, true, []string{"crash leader at 1s"}
	o := sweep.Options{Run: func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
		if len(cfg.Faults) > 0 {
			t.Errorf("a probe has the faults %q", cfg.Faults)
		}
		if err := cfg.Validate(protocols); err != nil {
			return nil, err
		}
		run := result.Run{Throughput: curve(float64(cfg.Clients)), Verdict: result.Verdict{Correct: true}}
		run.Limit = &result.Bottleneck{Resource: result.ResourceCPU}
		run.Latency.Response.Mean = new(1e9 * float64(cfg.Clients) / run.Throughput)
		var err error
		if spoil != nil {
			err = spoil(cfg.Clients, &run)
		}
		return &result.File{Runs: []result.Run{run}}, err
	}}
	found, err := sweep.FindCapacities(t.Context(), o, []string{"raft"}, []bench.Config{base})
	if err != nil {
		return nil, err
	}
	return found[0], nil
}

// levelsAt returns a curve that stops growing at knee clients.
func levelsAt(knee float64) func(float64) float64 {
	return func(clients float64) float64 { return 1e4 * min(clients, knee) }
}

func TestCapacitySearch(t *testing.T) {
	failFrom := func(limit int, err error) func(int, *result.Run) error {
		return func(clients int, _ *result.Run) error {
			if clients >= limit {
				return err
			}
			return nil
		}
	}
	busyGenerator := func(_ int, r *result.Run) error {
		r.Limit.Resource = result.ResourceGenerator
		return nil
	}
	crowdOut := func(at int) func(int, *result.Run) error {
		return func(clients int, r *result.Run) error {
			if clients == at {
				r.Limit.Users = &result.CPUUsers{Own: 0.3, Others: 0.7}
			}
			return nil
		}
	}
	touched := 0
	coldMemory := func(clients int, r *result.Run) error {
		if clients > max(touched, 16) {
			touched, r.Throughput = clients, 1e4
		}
		return nil
	}
	for name, test := range map[string]struct {
		curve   func(float64) float64
		spoil   func(int, *result.Run) error
		clients int
		atLeast string
	}{
		"one client":      {curve: levelsAt(1), clients: 1},
		"on a step":       {curve: levelsAt(256), clients: 256},
		"between steps":   {curve: levelsAt(100), clients: 128},
		"collapse":        {curve: func(n float64) float64 { return 1e4 * min(n, 128*math.Pow(128/n, 2)) }, clients: 128},
		"false plateau":   {curve: func(n float64) float64 { return max(levelsAt(4)(n), levelsAt(1024)(n)/4) }, clients: 1024},
		"no limit":        {levelsAt(1e9), nil, 1 << 20, "--clients 4,194,304 is not possible"},
		"memory":          {levelsAt(1e9), failFrom(1000, &machine.MemoryError{}), 256, "more memory"},
		"late failure":    {levelsAt(64), failFrom(1000, errors.New("stalled")), 64, ""},
		"instant failure": {levelsAt(64), failFrom(1, errors.New("stalled")), 1, "stalled"},
		"cold memory":     {levelsAt(256), coldMemory, 256, ""},
		"long queue":      {func(n float64) float64 { return 1000 * math.Cbrt(n) }, nil, 4096, "--timeout"},
		"load generator":  {levelsAt(64), busyGenerator, 64, "load generator"},
		"crowded peak":    {levelsAt(64), crowdOut(64), 64, "other programs"},
		"crowded plateau": {levelsAt(64), crowdOut(256), 64, "other programs"},
		"crowded start":   {levelsAt(64), crowdOut(1), 64, ""},
	} {
		got, err := searchCurve(t, test.curve, test.spoil)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		rightBound := got.IsLowerBound() == (test.atLeast != "") && strings.Contains(got.AtLeast, test.atLeast)
		if got.Clients != test.clients || !rightBound {
			t.Errorf("%s: got %+v, want %d clients and the bound %q", name, got, test.clients, test.atLeast)
		}
	}
}

func TestCrowdedRunAfterTheSearchIsALowerBound(t *testing.T) {
	found := &result.Capacity{Clients: 64}
	for others, isBound := range map[float64]bool{0.1: false, 0.7: true} {
		limit := &result.Bottleneck{Users: &result.CPUUsers{Own: 0.9 - others, Others: others}}
		run := result.Run{Capacity: found, Limit: limit}
		run.ExpectSaturation()
		if got := run.Capacity; got.IsLowerBound() != isBound || found.IsLowerBound() {
			t.Errorf("if other programs use %g of the CPUs, %+v becomes %+v", others, found, got)
		}
	}
}

func TestIncorrectProbeEndsTheSearch(t *testing.T) {
	for _, at := range []int{1, 4096, 128} { // the first probe, the confirmation and the refinement
		_, err := searchCurve(t, levelsAt(256), func(clients int, r *result.Run) error {
			if clients == at {
				r.Verdict = result.Verdict{Checks: []result.Check{{Name: "agreement"}}}
			}
			return nil
		})
		if probe, ok := errors.AsType[*sweep.IncorrectProbe](err); !ok || probe.Config.Clients != at {
			t.Errorf("an incorrect probe with %d clients gave the error %v", at, err)
		}
	}
}

// drawLimited returns a simulation in which one resource is scarce, and its capacity if that has a closed form.
func drawLimited(rng *rand.Rand, protocol string, scarce result.Resource) (cfg bench.Config, capacity float64) {
	between := func(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }
	cfg = bench.Defaults()
	cfg.Protocols, cfg.Saturate, cfg.Seed = []string{protocol}, true, rng.Uint64N(1000)
	cfg.Nodes, cfg.Size = 3+2*rng.IntN(2), int(between(64, 2048))
	cfg.Delay = time.Duration(between(100, 2000)) * time.Microsecond
	cfg.Jitter = cfg.Delay / 5 * time.Duration(rng.IntN(2))
	model := *cost.Builtin(cost.Recommended)
	switch scarce {
	case result.ResourceLink:
		cfg.Size = int(between(4096, 16384)) // The closed form leaves out the headers.
		cfg.Bandwidth = int64(between(2e6, 30e6))
		capacity = float64(cfg.Bandwidth) / float64(cfg.Size)
		switch protocol {
		case "mencius", "epaxos": // Each replica sends its share of the commands.
			capacity *= float64(cfg.Nodes)
		case "paxos": // Its links can be idle between its phases, so the formula is only an upper bound.
			capacity = 0
		}
	case result.ResourceApply:
		cfg.ApplyLatency = time.Duration(between(20, 1000)) * time.Microsecond
		capacity = 1 / cfg.ApplyLatency.Seconds()
	case result.ResourceInterface:
		model.Bandwidth = int64(between(5e3, 50e3)) * int64(cfg.Size)
		cfg.Cost, cfg.CostModel = "drawn", &model
	case result.ResourceCPU:
		model.Propose, model.Send = between(30e3, 200e3), between(2e3, 50e3)
		cfg.Cost, cfg.CostModel = "drawn", &model
	}
	return cfg, capacity
}

func throughputOf(t *testing.T, cfg bench.Config) float64 {
	t.Helper()
	file, err := carryOut(t.Context(), cfg, nil)
	if err == nil {
		err = file.Runs[0].Err()
	}
	if err != nil {
		t.Fatal(err)
	}
	return file.Runs[0].Throughput
}
