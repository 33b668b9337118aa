package gate

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// selfTest injects each [Flaw] and checks that the gate fails, and checks that the gate does not
// fail without a flaw.
func selfTest(ctx context.Context, o *Options, g *ledger) error {
	const stage = "running the self-test in simulation"
	o.Progress.Stage(stage)
	limited, cancel := preparation(ctx, o.Budget)
	defer cancel()
	file, err := o.Run(limited, o.Simulated, o.Protocols, o.Progress.Run)
	if err != nil {
		return whyStopped(limited, stage, err)
	}
	s := &Source{Name: "self-test", File: file, Config: o.Simulated}
	if err := s.Usable(); err != nil {
		return err
	}
	record := func(t result.GateTest, checks []*check, expected string) {
		for _, c := range checks {
			// The leak also allocates, which must not count as detecting it.
			shows := c.metric.Name == expected || t.Row == nil && expected != heapGrowth
			if c.failed() && shows {
				t.Row = new(c.row())
			}
		}
		t.Caught = (t.Flaw == "") == (t.Row == nil)
		g.Tests = append(g.Tests, t)
	}
	for _, c := range []struct {
		flaw         Flaw
		what, metric string
	}{
		{None, "", ""}, {Chatty, "one more message", "messages/commit"}, {Wasteful, "one more allocation", "allocs/commit"},
		{Leaky, "a memory leak", heapGrowth},
	} {
		fresh, err := Repeat(limited, s, o.Run, c.flaw.With(o.Protocols), o.Progress.Run)
		if err != nil {
			return whyStopped(limited, stage, err)
		}
		checks, _ := s.compare(fresh, nil)
		record(result.GateTest{Layer: result.LayerExact, Flaw: c.what}, checks, c.metric)
	}
	if o.Config.Network != bench.NetworkSim {
		deadline := time.Now().Add(o.Budget)
		for i, c := range []struct {
			flaw Flaw
			what string
		}{{None, ""}, {Slow, workload.FormatDuration(Burn) + " more"}} {
			checks, err := liveLayer{o}.measure(ctx, g, Trial{
				Source: "self-test", Config: o.Config, Old: inProcess(o, None), New: inProcess(o, c.flaw), Thresholds: Defaults(),
				Pairs: o.Pairs, Deadline: time.Now().Add(time.Until(deadline) / time.Duration(2-i)), Progress: o.Progress.Pair,
			})
			if err != nil {
				return err
			}
			record(result.GateTest{Layer: result.LayerMeasured, Flaw: c.what}, checks, "throughput")
		}
	}
	g.Verdict = result.GateCaught
	if slices.ContainsFunc(g.Tests, func(t result.GateTest) bool { return !t.Caught }) {
		g.Verdict = result.GateMissed
		return errors.New("--self-test: on this machine, the gate missed an injected regression or raised a false alarm")
	}
	return nil
}

// inProcess returns a [Program] that runs the protocols with a flaw in this process.
func inProcess(o *Options, flaw Flaw) Program {
	known := flaw.With(o.Protocols)
	return func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		return o.Run(ctx, cfg, known, nil)
	}
}
